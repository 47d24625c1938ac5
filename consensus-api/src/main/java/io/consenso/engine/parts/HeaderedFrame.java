// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.engine.parts;

import io.consenso.Bytes;
import io.consenso.Internal;
import io.consenso.spi.Entry;
import io.consenso.spi.Frame;
import io.consenso.spi.MalformedFrameException;
import java.util.ArrayList;
import java.util.List;

/**
 * The frame format of an engine: the length of the header as a varint, the header, and the payloads of the entries.
 * Neither encoding nor decoding copies the payloads.
 *
 * @param header the encoded message without the payloads
 * @param payloads the concatenated payloads; {@link EntryReader} splits them
 */
@Internal
public record HeaderedFrame(Bytes header, Bytes payloads) {
    private static final int PREFIX_MAX = 5;

    /** Encodes a frame. The header must contain the lengths of the payloads. */
    public static Frame encode(byte[] header, List<Entry> entries) {
        Bytes prefixed = prefixed(header);
        if (entries.isEmpty()) {
            return Frame.of(prefixed);
        }
        List<Bytes> parts = new ArrayList<>(1 + entries.size());
        parts.add(prefixed);
        for (Entry entry : entries) {
            if (!entry.payload().isEmpty()) {
                parts.add(entry.payload());
            }
        }
        return new Frame(parts);
    }

    private static Bytes prefixed(byte[] header) {
        int prefix = 1;
        for (int rest = header.length >>> 7; rest != 0; rest >>>= 7) {
            prefix++;
        }
        byte[] bytes = new byte[prefix + header.length];
        int rest = header.length;
        for (int i = 0; i < prefix; i++) {
            bytes[i] = (byte) (i < prefix - 1 ? (rest & 0x7f) | 0x80 : rest);
            rest >>>= 7;
        }
        System.arraycopy(header, 0, bytes, prefix, header.length);
        return Bytes.wrap(bytes);
    }

    /** Splits a frame into header and payloads. Both share the array of the frame. */
    public static HeaderedFrame decode(Bytes frame) throws MalformedFrameException {
        int start = 0;
        long length = 0;
        byte next;
        do {
            if (start == frame.length() || start == PREFIX_MAX) {
                throw new MalformedFrameException("the length of the header is invalid");
            }
            next = frame.get(start);
            length |= (long) (next & 0x7f) << (7 * start);
            start++;
        } while (next < 0);
        if (length > frame.length() - start) {
            throw new MalformedFrameException(
                    "the header has " + length + " bytes, but the frame only " + frame.length());
        }
        int end = start + (int) length;
        return new HeaderedFrame(frame.slice(start, end), frame.slice(end));
    }
}

// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.engine.parts;

import io.consenso.Bytes;
import io.consenso.Internal;
import io.consenso.internal.LengthPrefixed;
import io.consenso.internal.Varints;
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
 * @hidden
 */
@Internal
@SuppressWarnings("InvalidBlockTag")
public record HeaderedFrame(Bytes header, Bytes payloads) {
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
        byte[] bytes = new byte[Varints.size(header.length) + header.length];
        int prefix = Varints.put(bytes, 0, header.length);
        System.arraycopy(header, 0, bytes, prefix, header.length);
        return Bytes.wrap(bytes);
    }

    /** Splits a frame into header and payloads. Both share the array of the frame. */
    public static HeaderedFrame decode(Bytes frame) throws MalformedFrameException {
        LengthPrefixed reader = new LengthPrefixed(frame);
        try {
            return new HeaderedFrame(reader.next(), reader.rest());
        } catch (MalformedFrameException e) {
            throw new MalformedFrameException("the length of the header is invalid, because " + e.getMessage(), e);
        }
    }
}

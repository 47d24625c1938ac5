// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.transport.netty.internal.tls;

import java.nio.ByteBuffer;
import java.util.Arrays;

/** Encodes values in DER, the format of keys and certificates. The JDK has no public API for that. */
final class Der {
    static final int BOOLEAN = 0x01;
    static final int INTEGER = 0x02;
    static final int BIT_STRING = 0x03;
    static final int OCTET_STRING = 0x04;
    static final int OBJECT_IDENTIFIER = 0x06;
    static final int UTC_TIME = 0x17;
    static final int GENERALIZED_TIME = 0x18;
    private static final int SEQUENCE = 0x30;

    private Der() {}

    static byte[] sequence(byte[]... values) {
        return value(SEQUENCE, values);
    }

    /** Returns a value whose content consists of these parts, and is shorter than 64 KiB. */
    static byte[] value(int tag, byte[]... parts) {
        int length = Arrays.stream(parts).mapToInt(part -> part.length).sum();
        int lengthBytes = length < 0x80 ? 0 : length < 0x100 ? 1 : 2;
        ByteBuffer value = ByteBuffer.allocate(2 + lengthBytes + length).put((byte) tag);
        value.put((byte) (lengthBytes == 0 ? length : 0x80 | lengthBytes));
        for (int i = lengthBytes - 1; i >= 0; i--) {
            value.put((byte) (length >> (8 * i)));
        }
        Arrays.stream(parts).forEach(value::put);
        return value.array();
    }

    /** Returns the first value of a sequence, if that value is shorter than 128 bytes. */
    static byte[] firstValue(byte[] sequence) {
        int start = 2 + (sequence[1] < 0 ? sequence[1] & 0x7f : 0);
        return Arrays.copyOfRange(sequence, start, start + 2 + (sequence[start + 1] & 0x7f));
    }
}

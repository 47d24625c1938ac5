// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.divergence;

import io.consenso.Bytes;
import io.consenso.spi.MalformedFrameException;

/** Reads the fields of a seal, which a {@link SealWriter} has written. */
final class SealReader {
    private final Bytes seal;
    private int at;

    /** What a seal says about one entry: the digest after it, and its first {@linkplain SealedCall calls}. */
    record SealedEntry(long index, int digest, Bytes calls) {}

    SealReader(Bytes seal) {
        this.seal = seal;
    }

    boolean hasMore() {
        return at < seal.length();
    }

    /** Reads the head of a seal: the version of the application that its writer supports. Entries follow. */
    long build() throws MalformedFrameException {
        return varint();
    }

    SealedEntry entry() throws MalformedFrameException {
        return new SealedEntry(varint(), fixed(Integer.BYTES), bytes(fixed(Short.BYTES)));
    }

    /** Reads at most 63 bits. */
    long varint() throws MalformedFrameException {
        long value = 0;
        for (int shift = 0; shift < Long.SIZE - 1; shift += 7) {
            byte next = seal.get(skip(1));
            value |= (next & 0x7fL) << shift;
            if (next >= 0) {
                return value;
            }
        }
        throw new MalformedFrameException("a number of a seal is too long");
    }

    /** Reads a number of at most four bytes. */
    int fixed(int bytes) throws MalformedFrameException {
        int value = 0;
        for (int i = skip(bytes); i < at; i++) {
            value = value << Byte.SIZE | (seal.get(i) & 0xff);
        }
        return value;
    }

    Bytes bytes(long length) throws MalformedFrameException {
        int from = skip(length);
        return seal.slice(from, at);
    }

    private int skip(long bytes) throws MalformedFrameException {
        if (bytes > seal.length() - at) {
            throw new MalformedFrameException("a seal ends too early");
        }
        int from = at;
        at += (int) bytes;
        return from;
    }
}

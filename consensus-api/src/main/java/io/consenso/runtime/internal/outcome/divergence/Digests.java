// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.outcome.divergence;

import com.google.protobuf.ByteString;
import io.consenso.runtime.proto.DigestRun;
import io.consenso.spi.MalformedFrameException;
import java.nio.ByteBuffer;
import java.util.OptionalInt;
import java.util.OptionalLong;

/** The digests of one replica at consecutive entries. Immutable. */
final class Digests {
    static final Digests NONE = new Digests(1, new int[0]);

    private final long first;
    private final int[] values;

    Digests(long first, int... values) {
        this.first = first;
        this.values = values;
    }

    static Digests decode(DigestRun run) throws MalformedFrameException {
        if (run.getDigests().isEmpty()) {
            return NONE;
        } else if (run.getFirstIndex() < 1 || run.getFirstIndex() > Long.MAX_VALUE / 2) {
            throw new MalformedFrameException("digests begin at the invalid entry " + run.getFirstIndex());
        }
        int[] values = new int[run.getDigests().size() / Integer.BYTES];
        run.getDigests().asReadOnlyByteBuffer().asIntBuffer().get(values);
        return new Digests(run.getFirstIndex(), values);
    }

    /** Encodes at most this many of the last digests. */
    DigestRun encode(int countMax) {
        int count = Math.min(countMax, values.length);
        ByteBuffer bytes = ByteBuffer.allocate(count * Integer.BYTES);
        bytes.asIntBuffer().put(values, values.length - count, count);
        return DigestRun.newBuilder()
                .setFirstIndex(last() - count + 1)
                .setDigests(ByteString.copyFrom(bytes))
                .build();
    }

    boolean isEmpty() {
        return values.length == 0;
    }

    long first() {
        return first;
    }

    long last() {
        return first + values.length - 1;
    }

    OptionalInt at(long index) {
        return index < first || index > last() ? OptionalInt.empty() : OptionalInt.of(values[(int) (index - first)]);
    }

    /** Returns the first entry at which both have a digest and these differ. */
    OptionalLong firstDifference(Digests other) {
        for (long index = Math.max(first, other.first); index <= Math.min(last(), other.last()); index++) {
            if (values[(int) (index - first)] != other.values[(int) (index - other.first)]) {
                return OptionalLong.of(index);
            }
        }
        return OptionalLong.empty();
    }
}

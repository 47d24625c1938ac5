// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.internal.state.rows;

import io.consenso.Bytes;
import io.consenso.Codec;

/** Turns an overflow of the stack into an exception. A codec changes no state, so the replica need not halt. */
public record DepthSafeCodec<T>(Codec<T> codec) implements Codec<T> {
    @Override
    public Bytes encode(T value) {
        try {
            return codec.encode(value);
        } catch (StackOverflowError e) {
            throw tooDeep(e);
        }
    }

    @Override
    public T decode(Bytes bytes) {
        try {
            return codec.decode(bytes);
        } catch (StackOverflowError e) {
            throw tooDeep(e);
        }
    }

    private static IllegalArgumentException tooDeep(StackOverflowError cause) {
        return new IllegalArgumentException("the value is nested too deeply", cause);
    }
}

// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.snapshot;

import io.consenso.ReplicatedState;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;

/**
 * A state that is stored only if it writes something. One that writes nothing may be a stub, whose snapshot would replace
 * the log with an empty state.
 */
public final class NonEmptySnapshot implements ReplicatedState.Snapshot {
    private final ReplicatedState.Snapshot state;
    private final IOException ifEmpty;
    private boolean hasWritten;

    /** The state of a closing replica has written nothing, which is no fault. */
    static final class EmptyException extends IOException {
        private static final long serialVersionUID = 1L;
    }

    NonEmptySnapshot(ReplicatedState.Snapshot state, IOException ifEmpty) {
        this.ifEmpty = ifEmpty;
        this.state = state;
    }

    @Override
    public void writeTo(OutputStream target) throws IOException {
        state.writeTo(new FilterOutputStream(target) {
            @Override
            public void write(int value) throws IOException {
                hasWritten = true;
                out.write(value);
            }

            @Override
            public void write(byte[] bytes, int offset, int length) throws IOException {
                hasWritten |= length > 0;
                out.write(bytes, offset, length);
            }
        });
        if (!hasWritten) {
            throw ifEmpty;
        }
    }

    @Override
    public void release() {
        state.release();
    }
}

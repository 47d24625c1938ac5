// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.apply;

import io.consenso.CodecException;
import io.consenso.ConsensusException;
import java.io.IOError;
import java.io.IOException;

/** Distinguishes the errors of a local disk from other exceptions of a state in files. */
final class DiskErrors {
    /** Causes may form a cycle. */
    private static final int CAUSES_MAX = 32;

    private DiskErrors() {}

    /** Throws {@link IOError}, which halts the replica, if an {@link IOException} has caused the exception. */
    static void escalate(Exception thrown) {
        Throwable cause = thrown;
        for (int i = 0; i < CAUSES_MAX && cause != null; i++, cause = cause.getCause()) {
            if (cause instanceof ConsensusException.Rejected || cause instanceof CodecException) {
                return;
            } else if (cause instanceof IOException || cause instanceof IOError) {
                throw new IOError(thrown);
            }
        }
    }
}

// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.internal.disk;

import io.consenso.CodecException;
import io.consenso.ConsensusException;
import io.consenso.DiskState;
import java.io.IOError;
import java.io.IOException;

/**
 * Takes the place of an exception that an {@link IOException} has caused, if the state has no other way to report the errors
 * of its disk. The replica halts.
 */
public final class PresumedDiskError extends IOError {
    private static final long serialVersionUID = 1L;

    /** Causes may form a cycle. */
    private static final int CAUSES_MAX = 32;

    private final Exception thrown;

    public PresumedDiskError(Exception thrown) {
        super(thrown);
        this.thrown = thrown;
    }

    /** Returns whether the state overrides {@link DiskState#diskError}. A wrapper must give the same result. */
    public static boolean isReportedBy(DiskState files) {
        try {
            return files.getClass().getMethod("diskError").getDeclaringClass() != DiskState.class;
        } catch (NoSuchMethodException | NoClassDefFoundError e) {
            // Another method of the class may name a class of an optional library.
            return false;
        }
    }

    /** Returns whether an error of input or output has caused the exception, and not a refusal or a codec. */
    public static boolean isBehind(Throwable thrown) {
        Throwable cause = thrown;
        for (int i = 0; i < CAUSES_MAX && cause != null; i++, cause = cause.getCause()) {
            if (cause instanceof ConsensusException.Rejected || cause instanceof CodecException) {
                return false;
            } else if (cause instanceof IOException || cause instanceof IOError) {
                return true;
            }
        }
        return false;
    }

    public Exception thrown() {
        return thrown;
    }

    @Override
    public String getMessage() {
        return thrown + "; if its cause is bad input and not the disk, override DiskState.diskError()";
    }
}

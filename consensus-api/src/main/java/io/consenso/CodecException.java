// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso;

/** A {@link Codec} cannot convert a value. */
public final class CodecException extends IllegalArgumentException {
    private static final long serialVersionUID = 1L;

    /** Creates the exception for one of a serialization library. The message names only its class, which is equal everywhere. */
    public CodecException(Exception cause) {
        super(cause.getClass().getName(), cause);
    }

    /** Creates the exception with a reason. It can become a part of a rejection, so it must be equal on all replicas. */
    public CodecException(String message) {
        super(message);
    }
}

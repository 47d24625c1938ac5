// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.history.store;

import java.io.IOException;

/** An object of an archive is damaged or missing. Unlike after a failure of the store, trying again does not help. */
public final class ArchiveDamageException extends IOException {
    private static final long serialVersionUID = 1;

    ArchiveDamageException(String message) {
        super(message);
    }
}

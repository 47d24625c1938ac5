// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.files;

import java.io.IOException;

/** The snapshot is damaged, and none of its content was returned. */
public final class DamagedSnapshotException extends IOException {
    private static final long serialVersionUID = 1;

    public DamagedSnapshotException(IOException cause) {
        super(cause.getMessage(), cause);
    }
}

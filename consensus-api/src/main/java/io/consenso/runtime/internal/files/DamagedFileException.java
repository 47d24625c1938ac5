// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.files;

import java.io.IOException;

/** A file of a snapshot is missing, or differs from what the list says. */
final class DamagedFileException extends IOException {
    private static final long serialVersionUID = 1;

    final boolean isMissing;

    private DamagedFileException(ListedFile file, String problem, boolean isMissing) {
        super("the file " + file.name() + " of the snapshot (stored as " + file.key() + ") " + problem);
        this.isMissing = isMissing;
    }

    static DamagedFileException missing(ListedFile file) {
        return new DamagedFileException(file, "is missing", true);
    }

    static DamagedFileException changed(ListedFile file) {
        return new DamagedFileException(file, "has changed", false);
    }
}

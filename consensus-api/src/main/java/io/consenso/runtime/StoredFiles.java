// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime;

import io.consenso.Internal;
import io.consenso.runtime.internal.files.StoredDirectory;
import io.consenso.spi.Storage;
import java.io.IOException;
import java.util.Optional;

/**
 * Checks the stored files of a {@link io.consenso.DiskState} in a storage that no node uses, for tools.
 *
 * @hidden
 */
@Internal
@SuppressWarnings("InvalidBlockTag")
public final class StoredFiles {
    private StoredFiles() {}

    /**
     * Reads the newest snapshot of a group, with its files if it is a directory. Returns the first damage to a file.
     *
     * @throws IOException if the storage's own part of the snapshot is damaged, or a file cannot be read
     */
    public static Optional<String> damage(Storage storage, String group) throws IOException {
        return StoredDirectory.damage(storage, group);
    }
}

// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.internal.state.manifest;

import io.consenso.storage.rocksdb.proto.StateManifest;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;

/**
 * Keeps the manifest in a file beside those of RocksDB. A release without manifests leaves that file out of its own
 * snapshots, so a manifest is never older than its rows. The snapshot has the checksum of the file.
 */
public final class ManifestFile {
    private static final String NAME = "consenso.manifest";

    private ManifestFile() {}

    /** Returns the manifest in a directory, or an empty one if there is none. */
    public static StateManifest read(Path directory) throws IOException {
        try (InputStream in = Files.newInputStream(directory.resolve(NAME))) {
            return StateManifest.parseFrom(in);
        } catch (NoSuchFileException _) {
            return StateManifest.getDefaultInstance();
        }
    }

    public static void write(Path directory, StateManifest manifest) throws IOException {
        Files.write(directory.resolve(NAME), manifest.toByteArray());
    }
}

// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.files;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The stored files that one opening of the state shares with its snapshots. A link is no second copy: if such a file
 * changes, the state may have read wrong data, and only the snapshot of a peer can replace it. Thread-safe.
 */
final class LiveLinks {
    private final Path directory;
    private volatile Set<String> keys;
    private volatile @Nullable String damage;

    LiveLinks(Path directory, Set<String> keys) {
        this.directory = directory;
        this.keys = keys;
    }

    /** Returns the live directory. */
    Path directory() {
        return directory;
    }

    boolean contains(ListedFile file) {
        return keys.contains(file.key());
    }

    /** Records that the state was captured with these files. */
    void captured(FileList list) {
        keys = list.stored().stream()
                .filter(file -> file.kind() == ListedFile.Kind.IMMUTABLE)
                .map(ListedFile::key)
                .collect(Collectors.toSet());
    }

    Optional<String> damage() {
        return Optional.ofNullable(damage);
    }

    void damaged(String cause) {
        damage = cause;
    }

    void requireIntact() throws IOException {
        if (damage != null) {
            throw new IOException("the state is damaged: " + damage);
        }
    }
}

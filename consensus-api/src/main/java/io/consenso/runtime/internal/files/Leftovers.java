// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.files;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Set;

/** Finds out whether the files of earlier snapshots are deleted. Create it before the snapshot that replaces them. */
public final class Leftovers {
    private final DirectoryStore store;
    private final Path root;
    private final List<Path> earlierCaptures;

    public Leftovers(DirectoryStore store) throws IOException {
        this.store = store;
        root = Objects.requireNonNull(store.files().storedFiles().getParent());
        earlierCaptures = named(StateFiles.CAPTURE);
    }

    /** Returns whether only the newest snapshot and the live state have files, also after a power failure. */
    public boolean areGone() throws IOException {
        StateFiles files = store.files();
        Set<String> listed = store.current().map(found -> found.list().keys()).orElse(Set.of());
        List<Path> live = named(StateFiles.LIVE);
        if (earlierCaptures.stream().anyMatch(Files::exists)
                || Files.exists(files.fetch())
                || live.size() != 1
                || StateFiles.children(files.storedFiles()).stream()
                        .anyMatch(file -> !listed.contains(String.valueOf(file.getFileName())))) {
            return false;
        }
        for (Path directory : List.of(files.storedFiles(), live.getFirst(), root)) {
            files.disk().sync(directory);
        }
        return true;
    }

    private List<Path> named(String prefix) throws IOException {
        return StateFiles.children(root).stream()
                .filter(child -> String.valueOf(child.getFileName()).startsWith(prefix))
                .toList();
    }
}

// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.processes.autopilot;

import io.consenso.examples.DirectoryTree;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;

/** A directory for TLS that changes as a mounted secret of Kubernetes does: all files at once, through a link. */
record Secret(Path directory) {
    private static final String DATA = "..data";

    /**
     * Replaces the files.
     *
     * @param own a directory with {@code tls.crt} and {@code tls.key}
     * @param authorities directories whose {@code ca.crt} are joined
     */
    void update(Path own, List<Path> authorities) throws IOException {
        Path next = Files.createTempDirectory(Files.createDirectories(directory), "..");
        StringBuilder bundle = new StringBuilder();
        for (Path authority : authorities) {
            bundle.append(Files.readString(authority.resolve("ca.crt")));
        }
        Files.writeString(next.resolve("ca.crt"), bundle);
        Files.copy(own.resolve("tls.crt"), next.resolve("tls.crt"));
        Files.copy(own.resolve("tls.key"), next.resolve("tls.key"));
        Path data = directory.resolve(DATA);
        Path before = Files.exists(data) ? data.toRealPath() : null;
        Path link = Files.createSymbolicLink(directory.resolve(DATA + "_tmp"), next.getFileName());
        Files.move(link, data, StandardCopyOption.ATOMIC_MOVE);
        if (before != null) {
            DirectoryTree.delete(before);
        } else {
            for (String name : List.of("ca.crt", "tls.crt", "tls.key")) {
                Files.createSymbolicLink(directory.resolve(name), Path.of(DATA, name));
            }
        }
    }
}

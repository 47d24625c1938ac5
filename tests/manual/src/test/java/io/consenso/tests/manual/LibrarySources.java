// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.manual;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** The main sources of the library and its integrations. */
final class LibrarySources {
    private LibrarySources() {}

    /** Returns the paths of the Java files, from the root of the repository. */
    static List<String> files() throws IOException {
        List<String> files = new ArrayList<>();
        try (Stream<Path> top = Files.list(Page.ROOT);
                Stream<Path> integrations = Files.list(Page.ROOT.resolve("integrations"))) {
            Stream<Path> core = top.filter(path -> path.getFileName().toString().startsWith("consensus-"));
            for (Path module : Stream.concat(core, integrations).toList()) {
                Path sources = module.resolve("src/main/java");
                if (Files.isDirectory(sources)) {
                    try (Stream<Path> all = Files.walk(sources)) {
                        all.map(file -> Page.ROOT.relativize(file).toString().replace('\\', '/'))
                                .filter(name -> name.endsWith(".java"))
                                .forEach(files::add);
                    }
                }
            }
        }
        return files;
    }
}

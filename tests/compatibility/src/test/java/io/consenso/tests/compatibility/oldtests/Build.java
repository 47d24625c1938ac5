// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.compatibility.oldtests;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/** A compiled source tree, of a release or of today. A module is named by its directory. */
record Build(Path root) {
    /** Returns the modules that have this file. */
    List<String> modulesWith(String file) throws IOException {
        try (Stream<Path> all = Files.walk(root, 2)) {
            return all.filter(module -> Files.exists(module.resolve(file)))
                    .map(module -> root.relativize(module).toString())
                    .sorted()
                    .toList();
        }
    }

    Path target(String module, String name) {
        return root.resolve(module).resolve("target").resolve(name);
    }

    /** Reads a class path that Maven has written. */
    List<Path> classPath(String module, String file) throws IOException {
        return Arrays.stream(Files.readString(target(module, file)).strip().split(File.pathSeparator, -1))
                .filter(entry -> !entry.isEmpty())
                .map(Path::of)
                .toList();
    }

    /** Returns the module that has built this directory or jar. */
    String moduleOf(Path output) {
        return root.relativize(output.getParent().getParent()).toString();
    }

    static Map<String, ClassFile> classesIn(Path directory) throws IOException {
        Map<String, ClassFile> classes = new TreeMap<>();
        for (Path file : filesIn(directory, ".class")) {
            ClassFile type = ClassReader.read(Files.readAllBytes(file));
            classes.put(type.name(), type);
        }
        return classes;
    }

    /** Leaves out the descriptions of modules and packages. */
    static List<Path> filesIn(Path directory, String suffix) throws IOException {
        List<Path> files = new ArrayList<>();
        if (Files.isDirectory(directory)) {
            try (Stream<Path> all = Files.walk(directory)) {
                all.filter(file -> file.toString().endsWith(suffix)
                                && !file.toString().endsWith("-info" + suffix))
                        .forEach(files::add);
            }
        }
        return files;
    }
}

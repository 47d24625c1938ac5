// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab.benchmark;

import io.consenso.examples.LocalProcess;
import io.consenso.lab.measure.CpuTime;
import io.consenso.tests.processes.cluster.ProcessCluster;
import java.io.File;
import java.io.IOException;
import java.net.JarURLConnection;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.URL;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Gives each system its classes: those of this build, of another build of Consenso, or of the other libraries. The
 * classes of the measurement always come first, so that the same code measures all systems. Therefore they must use only
 * API that the last release has.
 */
final class Builds {
    private static final List<String> PACKAGES = Stream.of(Builds.class, CpuTime.class, ProcessCluster.class)
            .map(type -> type.getPackageName().replace('.', '/'))
            .toList();

    private final Map<String, String> jars = new HashMap<>();
    private final String peers;

    /**
     * @param jars the jars of the lab of other builds, as {@code NAME=PATH}, separated by commas
     * @param peers the class path with the other libraries, or empty
     */
    Builds(String jars, String peers) {
        this.peers = peers;
        for (String jar : jars.isEmpty() ? new String[0] : jars.split(",", -1)) {
            String[] parts = jar.split("=", 2);
            if (parts.length < 2) {
                throw new IllegalArgumentException("'" + jar + "' in the option jars must be NAME=PATH");
            }
            this.jars.put(parts[0], parts[1]);
        }
    }

    /** Throws {@link IllegalArgumentException} if the system is unknown or its classes are missing. */
    void require(String system) {
        for (String entry : classPathOf(system)
                .map(path -> path.split(File.pathSeparator, -1))
                .orElse(new String[0])) {
            if (entry.isEmpty() || !Files.exists(Path.of(entry))) {
                throw new IllegalArgumentException(system + " needs a jar from the option "
                        + (Systems.isPeer(system) ? "peers" : "jars") + ", but there is no file '" + entry + "'");
            }
        }
    }

    private Optional<String> classPathOf(String system) {
        return Systems.isPeer(system)
                ? Optional.of(peers)
                : Systems.buildOf(system).map(build -> jars.getOrDefault(build, ""));
    }

    /** Returns a modifiable command that runs a class for this system. May copy classes into the directory. */
    List<String> command(String system, Class<?> main, List<String> arguments, Path directory) throws IOException {
        List<String> command = new ArrayList<>(LocalProcess.java(main, arguments));
        Optional<String> classPath = classPathOf(system);
        if (classPath.isPresent()) {
            Path classes = directory.resolve("classes");
            for (String name : PACKAGES) {
                copyPackage(name, Files.createDirectories(classes.resolve(name)));
            }
            command.set(command.indexOf("-cp") + 1, classes + File.pathSeparator + classPath.get());
        }
        return command;
    }

    private static void copyPackage(String name, Path target) throws IOException {
        for (URL place : Collections.list(ClassLoader.getSystemResources(name))) {
            if (place.openConnection() instanceof JarURLConnection packed) {
                try (FileSystem jar = FileSystems.newFileSystem(pathOf(packed.getJarFileURL()))) {
                    copyMissing(jar.getPath(name), target);
                }
            } else {
                copyMissing(pathOf(place), target);
            }
        }
    }

    private static Path pathOf(URL file) throws IOException {
        try {
            return Path.of(new URI(file.toString()));
        } catch (URISyntaxException e) {
            throw new IOException(e);
        }
    }

    /** As on the class path, the first class of a name counts. */
    private static void copyMissing(Path source, Path target) throws IOException {
        try (Stream<Path> files = Files.list(source)) {
            for (Path file : files.toList()) {
                Path copy = target.resolve(source.relativize(file).toString());
                if (!Files.exists(copy)) {
                    Files.copy(file, copy);
                }
            }
        }
    }
}

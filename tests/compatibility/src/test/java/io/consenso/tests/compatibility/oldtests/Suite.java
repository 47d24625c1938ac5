// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.compatibility.oldtests;

import java.io.IOException;
import java.lang.reflect.Modifier;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The tests of one module of a release, with today's jars in the place of its libraries.
 *
 * <p>The examples, the lab and the modules in {@code tests} count as its programs, and stay as they were. But a test of the examples that
 * needs only their commands and public classes runs against today's examples.
 *
 * @param replacesExamples whether today's examples take the place of the old ones
 */
record Suite(Build old, String module, boolean replacesExamples) {
    private static final String EXAMPLES = "examples";

    /** Returns the suites of a module. A test runs in the first one that accepts it. */
    static List<Suite> of(Build old, String module) {
        Suite program = new Suite(old, module, false);
        return module.equals(EXAMPLES) ? List.of(new Suite(old, module, true), program) : List.of(program);
    }

    String name() {
        return module.replace('/', '-') + (replacesExamples ? "-of-today" : "");
    }

    /** Returns the classes that Surefire would run. */
    List<ClassFile> tests() throws IOException {
        return Build.classesIn(old.target(module, "test-classes")).values().stream()
                .filter(type -> type.name().matches("[^$]*(Test|Properties)") && !Modifier.isAbstract(type.modifiers()))
                .toList();
    }

    /** @param api the public types of the released libraries, with dots in their names */
    Selection selection(Set<String> api) throws IOException {
        Map<String, ClassFile> kept = new HashMap<>();
        Map<String, ClassFile> replaced = new HashMap<>();
        for (Path entry : oldClassPath()) {
            if (entry.startsWith(old.root())) {
                (isReplaced(entry) ? replaced : kept).putAll(Build.classesIn(entry));
            }
        }
        return new Selection(
                kept,
                replaced,
                type -> type.name().startsWith("io/consenso/examples/")
                        ? Modifier.isPublic(type.modifiers())
                        : api.contains(type.name().replaceAll("[/$]", ".")));
    }

    /** Copies the old internal classes. No selected test runs them, but JUnit loads the types in all signatures. */
    void copyInternalClasses(Selection selection, Path directory) throws IOException {
        for (Path entry : oldClassPath().stream().filter(this::isReplaced).toList()) {
            for (Path file : Build.filesIn(entry, ".class")) {
                String name = entry.relativize(file).toString();
                Path copy = directory.resolve(name);
                if (selection.isInternal(name.replace(".class", "")) && !Files.exists(copy)) {
                    Files.createDirectories(copy.getParent());
                    Files.copy(file, copy);
                }
            }
        }
    }

    private List<Path> oldClassPath() throws IOException {
        return Stream.concat(
                        Stream.of(old.target(module, "test-classes"), old.target(module, "classes")),
                        old.classPath(module, "test-classpath").stream())
                .toList();
    }

    private boolean isReplaced(Path entry) {
        if (!entry.startsWith(old.root()) || !entry.endsWith("classes")) {
            return false;
        }
        String owner = old.moduleOf(entry);
        return owner.equals(EXAMPLES) ? replacesExamples : !owner.matches("(examples|tests)/.*|lab|benchmarks");
    }

    /** Today's jars come first, so that no helper of a test hides one of their classes. */
    List<Path> classPath(Build today, String version) throws IOException {
        Set<Path> entries = new LinkedHashSet<>();
        Map<Path, List<Path>> needs = new LinkedHashMap<>();
        for (Path entry : oldClassPath()) {
            if (isReplaced(entry)) {
                String owner = old.moduleOf(entry).replace("consensus-micrometer", "integrations/micrometer");
                String artifact = owner.replaceAll("^(integrations/|consensus-)?", "consensus-");
                Path jar = today.target(owner, artifact + "-" + version + ".jar");
                if (!Files.exists(jar)) {
                    throw new IOException(jar + " is missing");
                }
                entries.add(jar);
                needs.put(jar, today.classPath(owner, "runtime-classpath"));
            }
        }
        // As in Maven, a module chooses the versions for the modules that it needs.
        List<Path> dependencies = new ArrayList<>();
        needs.forEach((jar, needed) -> {
            if (needs.values().stream().noneMatch(other -> other.contains(jar))) {
                dependencies.addAll(needed);
            }
        });
        dependencies.stream().filter(jar -> jar.startsWith(today.root())).forEach(entries::add);
        oldClassPath().stream().filter(entry -> !isReplaced(entry)).forEach(entries::add);
        entries.addAll(withoutConflicts(dependencies, entries));
        // The starter compiles against this jar of Spring Boot 4, and hides it from its tests.
        entries.removeIf(entry -> entry.toString().contains("spring-boot-health"));
        return List.copyOf(entries);
    }

    /** A program chooses the version of a library. The jars of one group in Maven, such as Netty's, must not be mixed. */
    private static List<Path> withoutConflicts(List<Path> dependencies, Set<Path> chosen) {
        Set<Path> artifacts = chosen.stream().map(jar -> above(jar, 2)).collect(Collectors.toSet());
        Set<Path> groups = dependencies.stream()
                .filter(jar -> !chosen.contains(jar) && artifacts.contains(above(jar, 2)))
                .map(jar -> above(jar, 3))
                .collect(Collectors.toSet());
        return dependencies.stream()
                .filter(jar -> !groups.contains(above(jar, 3)))
                .toList();
    }

    /** In a repository of Maven, a jar lies in GROUP/ARTIFACT/VERSION. */
    private static Path above(Path jar, int levels) {
        return jar.resolve("../".repeat(levels)).normalize();
    }

    /** Returns the sources of the classes that stay as they were. */
    List<Path> keptSources() throws IOException {
        return oldClassPath().stream()
                .filter(entry -> entry.startsWith(old.root()) && !isReplaced(entry))
                .map(entry -> old.root()
                        .resolve(old.moduleOf(entry))
                        .resolve(entry.endsWith("classes") ? "src/main/java" : "src/test/java"))
                .toList();
    }
}

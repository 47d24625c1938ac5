// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab.mutation;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.Constructor;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Creates class loaders that contain a {@link Mutant}. Each loader has its own copy of all classes under {@code
 * io.consenso}. One source file is changed and compiled in memory. Tests and the simulator run unchanged in such a
 * class loader, and the published code needs no switches for this.
 *
 * <p>Needs a JDK. Safe for use by several threads.
 */
public final class MutantLoader {
    private final Path repository;
    private final String sourceRoot;
    private final Compilation compilation = new Compilation();

    /** Creates a loader for the main sources of the modules beside the lab. */
    public MutantLoader() {
        this(Path.of(".."), "src/main/java");
    }

    MutantLoader(Path repository, String sourceRoot) {
        this.repository = repository;
        this.sourceRoot = sourceRoot;
    }

    /**
     * Returns a class loader with this bug. Throws {@link IllegalStateException} if the mutant does not match its
     * source or does not compile.
     *
     * @throws UncheckedIOException if the source cannot be read
     */
    public ClassLoader load(Mutant mutant) {
        return new MutantClassLoader(compilation.compile(mutant.name(), className(mutant), mutatedSource(mutant)));
    }

    /** As {@link #load(Mutant)}, but with all these bugs at once. */
    public ClassLoader load(List<Mutant> mutants) {
        Map<String, String> sources = new TreeMap<>();
        for (Mutant mutant : mutants) {
            Source source = find(mutant);
            sources.put(source.className(), mutant.applyTo(sources.getOrDefault(source.className(), source.text())));
        }
        Map<String, byte[]> classes = new TreeMap<>();
        sources.forEach((className, text) -> classes.putAll(compilation.compile(className, className, text)));
        return new MutantClassLoader(classes);
    }

    /**
     * Returns the source file with this bug. Throws {@link IllegalStateException} if the mutant does not match it.
     *
     * @throws UncheckedIOException if the source cannot be read
     */
    public String mutatedSource(Mutant mutant) {
        return mutant.applyTo(find(mutant).text());
    }

    /** Returns a class loader without a bug, for comparison. */
    public ClassLoader loadUnchanged() {
        return new MutantClassLoader(Map.of());
    }

    /** Returns the qualified name of the class that this mutant changes. */
    String className(Mutant mutant) {
        return find(mutant).className();
    }

    private Source find(Mutant mutant) {
        Path root = repository.resolve(mutant.module()).resolve(sourceRoot);
        try (Stream<Path> sources = Files.walk(root)) {
            List<Path> found =
                    sources.filter(path -> path.endsWith(mutant.fileName())).toList();
            if (found.size() != 1) {
                throw new IllegalStateException(
                        "mutant " + mutant.name() + " needs exactly one " + mutant.file() + ", but found " + found);
            }
            String name = root.relativize(found.getFirst()).toString().replace(File.separatorChar, '.');
            return new Source(name.replaceFirst("\\.java$", ""), Files.readString(found.getFirst()));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private record Source(String className, String text) {}

    /**
     * Creates an instance of the class with the same name in this class loader. The class must have a constructor
     * without arguments, of any visibility. Only types of the JDK are the same in both class loaders, so arguments and
     * results are strings.
     */
    @SuppressWarnings("unchecked") // the class implements the same JDK interface in both class loaders
    public static Function<String, String> namesake(
            ClassLoader classes, Class<? extends Function<String, String>> type) {
        try {
            Constructor<?> constructor =
                    Class.forName(type.getName(), true, classes).getDeclaredConstructor();
            constructor.setAccessible(true);
            return (Function<String, String>) constructor.newInstance();
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("no " + type.getName() + " in a mutated classes", e);
        }
    }
}

// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab.mutation;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.Constructor;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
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
    private final List<Path> sourceRoots;
    private final Compilation compilation = new Compilation();

    private MutantLoader(List<Path> sourceRoots) {
        this.sourceRoots = sourceRoots;
    }

    /** Returns a loader for sources in these directories, such as {@code src/main/java}. */
    public static MutantLoader of(Path... sourceRoots) {
        return new MutantLoader(List.of(sourceRoots));
    }

    /**
     * Returns a class loader with this bug. Throws {@link IllegalStateException} if the mutant does not match its
     * source or does not compile.
     *
     * @throws UncheckedIOException if the source cannot be read
     */
    public ClassLoader load(Mutant mutant) {
        return new MutantClassLoader(
                compilation.compile(mutant.name(), find(mutant.file()).className(), mutatedSource(mutant)));
    }

    /** As {@link #load(Mutant)}, but with all these bugs at once. */
    public ClassLoader load(List<Mutant> mutants) {
        Map<String, String> sources = new TreeMap<>();
        for (Mutant mutant : mutants) {
            Source source = find(mutant.file());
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
        return mutant.applyTo(find(mutant.file()).text());
    }

    /** Returns a class loader without a bug, for comparison. */
    public ClassLoader loadUnchanged() {
        return new MutantClassLoader(Map.of());
    }

    private Source find(String file) {
        for (Path root : sourceRoots) {
            Path named = root.resolve(file);
            if (Files.isDirectory(named.getParent())) {
                try (Stream<Path> below = Files.walk(named.getParent())) {
                    Optional<Path> found = below.filter(path -> path.endsWith(named.getFileName()))
                            .min(Comparator.comparingInt(Path::getNameCount));
                    if (found.isPresent()) {
                        String name = root.relativize(found.get()).toString().replace(File.separatorChar, '.');
                        return new Source(name.replaceFirst("\\.java$", ""), Files.readString(found.get()));
                    }
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
            }
        }
        throw new IllegalStateException("no " + file + " below " + sourceRoots);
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

// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.testkit.simulation;

import io.consenso.Internal;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * A temporary directory that is created at its first use. It is in the directory that the system property {@code
 * consenso.files} names, or else in {@code java.io.tmpdir}. The methods throw {@link UncheckedIOException}.
 *
 * @hidden
 */
@Internal
@SuppressWarnings("InvalidBlockTag")
public final class TemporaryFiles implements AutoCloseable {
    private @Nullable Path root;
    private int paths;

    /** Creates no file yet. */
    public TemporaryFiles() {}

    /** Returns a new path in the directory. It does not exist. */
    public Path newPath() {
        if (root == null) {
            try {
                Path parent = Path.of(System.getProperty("consenso.files", System.getProperty("java.io.tmpdir")));
                root = Files.createTempDirectory(parent, "consenso-testkit-");
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
        return root.resolve(Integer.toString(++paths));
    }

    /** Deletes everything. A later {@link #newPath} creates another directory. */
    @Override
    public void close() {
        if (root != null) {
            delete(root);
            root = null;
        }
    }

    /** Creates a directory with its parents, unless it exists, and returns it. */
    public static Path create(Path directory) {
        try {
            return Files.isDirectory(directory) ? directory : Files.createDirectories(directory);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    static void move(Path from, Path to) {
        try {
            Files.move(from, to);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Copies a file or a whole directory, and returns the copy. Leaves out files that are deleted meanwhile. */
    public static Path copy(Path from, Path to) {
        try {
            Files.copy(from, to, LinkOption.NOFOLLOW_LINKS);
            if (Files.isDirectory(from, LinkOption.NOFOLLOW_LINKS)) {
                try (DirectoryStream<Path> children = Files.newDirectoryStream(from)) {
                    children.forEach(child -> copy(child, to.resolve(child.getFileName())));
                }
            }
            return to;
        } catch (NoSuchFileException _) {
            return to;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Deletes a file or a whole directory, if it exists. */
    public static void delete(Path path) {
        try {
            if (Files.isDirectory(path, LinkOption.NOFOLLOW_LINKS)) {
                try (DirectoryStream<Path> children = Files.newDirectoryStream(path)) {
                    children.forEach(TemporaryFiles::delete);
                }
            }
            Files.deleteIfExists(path);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}

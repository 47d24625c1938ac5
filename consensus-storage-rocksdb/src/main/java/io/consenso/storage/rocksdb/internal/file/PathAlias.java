// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.internal.file;

import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.List;
import java.util.function.Predicate;

/**
 * Another path to a file or a directory, for a call that cannot take the real one. It is a symbolic link in a temporary
 * directory. If none of them serves, a directory is reached through a {@linkplain DescriptorPaths descriptor}.
 */
public final class PathAlias implements Closeable {
    private final Path path;
    private final boolean isLink;

    private PathAlias(Path path, boolean isLink) {
        this.path = path;
        this.isLink = isLink;
    }

    /** Returns an alias whose path passes the test. That is the target itself if possible. */
    public static PathAlias of(Path target, Predicate<Path> isUsable) throws IOException {
        return of(target, isUsable, TemporaryDirectories.candidates());
    }

    static PathAlias of(Path target, Predicate<Path> isUsable, List<Path> places) throws IOException {
        if (isUsable.test(target)) {
            return new PathAlias(target, false);
        }
        IOException failure = new IOException("the path " + target + " needs a short link, but none can be created in "
                + places + "; set java.io.tmpdir to a writable directory with a short path");
        String name = "consenso-" + HexFormat.of().toHexDigits(new SecureRandom().nextInt());
        for (Path place : places) {
            try {
                if (isUsable.test(place.resolve(name))) {
                    return new PathAlias(Files.createSymbolicLink(place.resolve(name), target.toAbsolutePath()), true);
                }
            } catch (IOException | UnsupportedOperationException e) {
                failure.addSuppressed(e);
            }
        }
        return new PathAlias(DescriptorPaths.of(target).filter(isUsable).orElseThrow(() -> failure), false);
    }

    public Path path() {
        return path;
    }

    @Override
    public void close() throws IOException {
        if (isLink) {
            Files.deleteIfExists(path);
        }
    }
}

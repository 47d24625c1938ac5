// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.spi;

import io.consenso.Bytes;
import io.consenso.ForeignText;
import io.consenso.OwnerFiles;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.stream.Stream;

/** Stores each object as a file. Names that begin with a dot are not objects. Reading changes nothing. */
final class DirectoryArchiveStore implements ArchiveStore {
    private static final Duration ABANDONED_AFTER = Duration.ofDays(1);
    private static final int ATTEMPTS_MAX = 20;
    private static final String PARTIAL = ".partial";
    private static final String HISTORIES = "histories";

    private final Path root;

    /** Holds the files that are being written. If it vanishes, so has the volume, although the mount point may remain. */
    private final Path partial;

    private volatile boolean hasWritten;

    DirectoryArchiveStore(Path root) {
        this.root = root.toAbsolutePath();
        partial = this.root.resolve(PARTIAL);
    }

    @Override
    public void put(String key, Bytes content) throws IOException {
        Path target = file(key);
        if (!hasWritten) {
            prepare();
        }
        requireVolume();
        Path temporary = partial.resolve(UUID.randomUUID().toString());
        try {
            try (FileOutputStream out =
                    new FileOutputStream(OwnerFiles.createFile(temporary).toFile())) {
                content.writeTo(out);
                out.getFD().sync();
            }
            move(temporary, target);
        } finally {
            Files.deleteIfExists(temporary);
        }
    }

    private void prepare() throws IOException {
        if (!Files.isDirectory(root) && !Files.isDirectory(parent(root))) {
            throw new IOException("cannot create the archive, because " + parent(root)
                    + " is not a directory; create it, or mount its volume");
        }
        create(partial);
        for (String name : names(partial)) {
            long modified = partial.resolve(name).toFile().lastModified();
            if (modified != 0 && System.currentTimeMillis() - modified > ABANDONED_AFTER.toMillis()) {
                Files.deleteIfExists(partial.resolve(name));
            }
        }
        restrict();
        hasWritten = true;
    }

    /** The directory may also have files of other programs. The archive lists its own folders in {@code histories}. */
    private void restrict() throws IOException {
        Set<String> ours = new HashSet<>(names(root.resolve(HISTORIES)));
        ours.addAll(List.of(HISTORIES, PARTIAL));
        OwnerFiles.restrict(root, ours::contains);
    }

    private void requireVolume() throws IOException {
        if (hasWritten && !Files.isDirectory(partial)) {
            throw new IOException(
                    "the archive " + root + " has vanished; mount its volume again, or create the directory " + partial
                            + " to begin a new archive");
        }
    }

    private static void move(Path temporary, Path target) throws IOException {
        for (int attempt = 1; ; attempt++) {
            try {
                create(parent(target));
                Files.move(temporary, target, StandardCopyOption.ATOMIC_MOVE);
                break;
            } catch (NoSuchFileException e) {
                // A deletion has removed the directory while it was empty.
                if (attempt == ATTEMPTS_MAX) {
                    throw e;
                }
            }
        }
        sync(parent(target));
    }

    private static void create(Path directory) throws IOException {
        if (!Files.isDirectory(directory)) {
            create(parent(directory));
            try {
                OwnerFiles.createDirectory(directory);
            } catch (FileAlreadyExistsException e) {
                if (Files.isRegularFile(directory)) {
                    throw new IOException(directory + " is not a directory", e);
                }
            }
            sync(parent(directory));
        }
    }

    private static void sync(Path directory) throws IOException {
        // Windows cannot sync a directory.
        if (directory.getFileSystem().getSeparator().equals("/")) {
            try (FileChannel channel = FileChannel.open(directory)) {
                channel.force(true);
            }
        }
    }

    @Override
    public Optional<Bytes> get(String key) throws IOException {
        try {
            return Optional.of(Bytes.wrap(Files.readAllBytes(file(key))));
        } catch (NoSuchFileException _) {
            requireVolume();
            return Optional.empty();
        }
    }

    @Override
    public List<String> list(String prefix, String after, int countMax) throws IOException {
        List<String> keys = new ArrayList<>();
        collect(prefix.substring(0, prefix.lastIndexOf('/') + 1), prefix, after, countMax, keys);
        requireVolume();
        return keys;
    }

    /** Opens only the folders that it needs for the result. */
    private void collect(String folder, String prefix, String after, int countMax, List<String> keys)
            throws IOException {
        TreeSet<String> pending = new TreeSet<>();
        for (String name : names(folder.isEmpty() ? root : file(folder.substring(0, folder.length() - 1)))) {
            String key = folder + name;
            if (key.startsWith(prefix) && (key.compareTo(after) > 0 || after.startsWith(key))) {
                pending.add(key);
            }
        }
        while (!pending.isEmpty() && keys.size() < countMax) {
            String key = pending.first();
            pending.remove(key);
            if (key.endsWith("/")) {
                collect(key, prefix, after, countMax, keys);
            } else if (!Files.isRegularFile(root.resolve(key))) {
                // With its slash, a folder may sort after some of its siblings.
                pending.add(key + "/");
            } else if (key.compareTo(after) > 0) {
                keys.add(key);
            }
        }
    }

    private static List<String> names(Path directory) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.map(file -> String.valueOf(file.getFileName()))
                    .filter(DirectoryArchiveStore::isName)
                    .toList();
        } catch (NoSuchFileException | NotDirectoryException _) {
            return List.of();
        } catch (UncheckedIOException e) {
            throw new IOException("cannot list " + directory, e);
        }
    }

    @Override
    public void delete(String key) throws IOException {
        Path path = file(key);
        requireVolume();
        Files.deleteIfExists(path);
        // Only an empty directory is deleted.
        do {
            path = parent(path);
        } while (!path.equals(root)
                && !Files.isSymbolicLink(path)
                && path.toFile().delete());
    }

    private Path file(String key) {
        if (!Stream.of(key.split("/", -1)).allMatch(DirectoryArchiveStore::isName)) {
            throw new IllegalArgumentException(ForeignText.quoted(key) + " is not a key of an archive");
        }
        return root.resolve(key);
    }

    private static boolean isName(String name) {
        return !name.isEmpty()
                && !name.startsWith(".")
                && name.chars().allMatch(code -> code >= ' ' && code <= '~' && code != '\\' && code != ':');
    }

    private static Path parent(Path path) {
        return Objects.requireNonNullElse(path.getParent(), path);
    }

    @Override
    public String toString() {
        return root.toString();
    }
}

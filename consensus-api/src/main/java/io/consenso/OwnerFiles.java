// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.slf4j.Logger;

/**
 * Decides who may access the files that Consenso writes: only their owner. A private directory protects everything below
 * it, which also covers the files that RocksDB and state machines create.
 *
 * <p>In a directory with the setgid bit, the group keeps its rights. That bit is how an administrator shares a directory,
 * and how Kubernetes prepares a volume with an {@code fsGroup}, whose next pod may run as another user. New directories
 * inherit the bit. On a file system without POSIX permissions, files get its defaults.
 *
 * @hidden
 */
@Internal
@SuppressWarnings("InvalidBlockTag")
public final class OwnerFiles {
    private static final Logger LOG = ForeignText.logger(OwnerFiles.class);

    /** Unlike the POSIX view, this attribute has the setgid bit, so a change does not clear that bit. */
    private static final String MODE = "unix:mode";

    private static final int ALL_BITS = 0b111_111_111_111;
    private static final int SETGID = 1 << 10;
    private static final int STICKY = 1 << 9;
    private static final int GROUP = 0b000_111_000;
    private static final int OTHERS = 0b000_000_111;

    private OwnerFiles() {}

    /** Creates a private, empty file. Throws {@link FileAlreadyExistsException} if the name exists. */
    public static Path createFile(Path file) throws IOException {
        return Files.createFile(file, rights(file, "rw-"));
    }

    /** Creates a private directory in an existing one. Throws {@link FileAlreadyExistsException} if the name exists. */
    public static Path createDirectory(Path directory) throws IOException {
        return Files.createDirectory(directory, rights(directory, "rwx"));
    }

    /** Creates a private directory in an existing one, unless another thread or process has done so. */
    public static void createDirectoryIfMissing(Path directory) throws IOException {
        Files.createDirectories(directory, rights(directory, "rwx"));
    }

    private static FileAttribute<?>[] rights(Path path, String ofOwner) throws IOException {
        if (!hasModes(path)) {
            return new FileAttribute<?>[0];
        }
        Path parent = Objects.requireNonNullElse(path.toAbsolutePath().getParent(), path);
        String ofGroup = (mode(parent) & SETGID) != 0 ? ofOwner : "---";
        return new FileAttribute<?>[] {
            PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(ofOwner + ofGroup + "---"))
        };
    }

    /**
     * Makes our entries of a directory private, and follows those that are links. Never fails, because a volume may refuse
     * the change, or an entry may belong to another user.
     *
     * <p>The directory itself changes only if nobody else uses it: all its entries are ours and belong to its owner, and
     * it does not have the sticky bit of {@code /tmp}.
     *
     * @param isOurs tests the name of an entry
     */
    public static void restrict(Path directory, Predicate<String> isOurs) {
        if (!hasModes(directory)) {
            return;
        }
        try (Stream<Path> listing = Files.list(directory)) {
            List<Path> all = listing.toList();
            List<Path> ours = all.stream()
                    .filter(entry -> isOurs.test(String.valueOf(entry.getFileName())))
                    .toList();
            boolean isShared = (mode(directory) & SETGID) != 0;
            ours.forEach(entry -> removeRights(entry, isShared));
            if (ours.size() == all.size() && haveOwnerOf(directory, ours)) {
                removeRights(directory, isShared);
            }
        } catch (IOException | UncheckedIOException e) {
            LOG.debug("{} keeps its permissions: {}", directory, e.toString());
        }
    }

    private static boolean haveOwnerOf(Path directory, List<Path> entries) throws IOException {
        Object owner = Files.getAttribute(directory, "unix:uid");
        for (Path entry : entries) {
            if (!owner.equals(Files.getAttribute(entry, "unix:uid"))) {
                return false;
            }
        }
        return true;
    }

    private static void removeRights(Path path, boolean isInSharedDirectory) {
        try {
            int mode = mode(path);
            int removed = isInSharedDirectory || (mode & SETGID) != 0 ? OTHERS : GROUP | OTHERS;
            // The socket of a storage stays open, so that another user can find out whether its process has ended.
            boolean holdsData = Files.isDirectory(path) || Files.isRegularFile(path);
            if (holdsData && (mode & removed) != 0 && (mode & STICKY) == 0) {
                Files.setAttribute(path, MODE, mode & ~removed);
            }
        } catch (IOException e) {
            LOG.debug("{} keeps its permissions: {}", path, e.toString());
        }
    }

    private static boolean hasModes(Path path) {
        return path.getFileSystem().supportedFileAttributeViews().contains("unix");
    }

    private static int mode(Path path) throws IOException {
        return (int) Files.getAttribute(path, MODE) & ALL_BITS;
    }
}

// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.cli;

import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.SecureDirectoryStream;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFileAttributes;
import java.util.List;
import java.util.regex.Pattern;

/**
 * Gives the files that root creates in the directory of a node to the user of that node, who could not use them
 * otherwise. This happens when the command ends, also after a failure or a signal. That user controls the directory, so
 * no link is followed.
 */
final class FileOwnership implements Closeable {
    private static final String ROOT = "root";
    private static final Pattern PARTS =
            Pattern.compile("(STORAGE|MARK)(\\.tmp)?|LOCK|log|snapshots|(damaged|outdated)-\\d+");

    private final Path directory;
    private final PosixFileAttributes node;
    private final Thread atExit = new Thread(this::giveBackAtExit, "consenso-file-ownership");

    private interface Visitor {
        void visit(Path file, PosixFileAttributeView view) throws IOException;
    }

    private FileOwnership(Path directory, PosixFileAttributes node) {
        this.directory = directory;
        this.node = node;
    }

    /**
     * Call this before the first write, and close the result after the last one. The user of the node is the owner of the
     * file {@code STORAGE}, unless that is root or the file is missing; then it is the owner of the directory.
     *
     * @throws IOException if root could not give the files back
     */
    static Closeable keep(Path directory) throws IOException {
        if (!ROOT.equals(System.getProperty("user.name"))
                || !Files.isDirectory(directory)
                || !directory.getFileSystem().supportedFileAttributeViews().contains("posix")) {
            return () -> {};
        }
        for (Path model : List.of(directory.resolve("STORAGE"), directory)) {
            if (Files.exists(model) && !Files.getOwner(model).getName().equals(ROOT)) {
                return keep(directory, Files.readAttributes(model, PosixFileAttributes.class));
            }
        }
        return () -> {};
    }

    private static FileOwnership keep(Path directory, PosixFileAttributes node) throws IOException {
        FileOwnership ownership = new FileOwnership(directory, node);
        ownership.forEach((file, view) -> {
            if (view.readAttributes().isSymbolicLink()) {
                throw ownership.refusal(file + " is a link");
            }
        });
        Runtime.getRuntime().addShutdownHook(ownership.atExit);
        return ownership;
    }

    private IOException refusal(String reason) {
        String user = node.owner().getName();
        return new IOException("root could leave files that user " + user + " cannot use, because " + reason
                + ". Run the command as " + user + ".");
    }

    private void forEach(Visitor visitor) throws IOException {
        try (DirectoryStream<Path> parts = Files.newDirectoryStream(
                directory,
                path -> PARTS.matcher(String.valueOf(path.getFileName())).matches())) {
            if (!(parts instanceof SecureDirectoryStream<Path> secure)) {
                throw refusal("this platform cannot change their owner safely");
            }
            forEach(secure, visitor);
        }
    }

    private static void forEach(SecureDirectoryStream<Path> parent, Visitor visitor) throws IOException {
        for (Path file : parent) {
            Path name = file.getFileName();
            PosixFileAttributeView view =
                    parent.getFileAttributeView(name, PosixFileAttributeView.class, LinkOption.NOFOLLOW_LINKS);
            try {
                if (view.readAttributes().isDirectory()) {
                    try (SecureDirectoryStream<Path> child =
                            parent.newDirectoryStream(name, LinkOption.NOFOLLOW_LINKS)) {
                        forEach(child, visitor);
                    }
                }
                visitor.visit(file, view);
            } catch (NoSuchFileException _) {
                // After a signal, the command still runs and may delete files.
            }
        }
    }

    private void giveBack() throws IOException {
        forEach((_, view) -> {
            PosixFileAttributes found = view.readAttributes();
            if (found.owner().getName().equals(ROOT) && (found.isRegularFile() || found.isDirectory())) {
                view.setGroup(node.group());
                view.setOwner(node.owner());
            }
        });
    }

    private void giveBackAtExit() {
        try {
            giveBack();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void close() throws IOException {
        giveBack();
        try {
            Runtime.getRuntime().removeShutdownHook(atExit);
        } catch (IllegalStateException _) {
            // The process is ending, and the hook runs.
        }
    }
}

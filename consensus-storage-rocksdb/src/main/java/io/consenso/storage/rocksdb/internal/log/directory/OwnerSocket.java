// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.internal.log.directory;

import io.consenso.storage.rocksdb.UnusableStorageException;
import io.consenso.storage.rocksdb.UnusableStorageException.Kind;
import io.consenso.storage.rocksdb.internal.file.PathAlias;
import io.consenso.storage.rocksdb.internal.file.Refusals;
import java.io.Closeable;
import java.io.IOException;
import java.net.BindException;
import java.net.ConnectException;
import java.net.SocketException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;

/**
 * A Unix domain socket {@code OWNER-<number>} in the storage directory. The kernel accepts connections to it until its
 * process closes it or ends. A POSIX file lock already ends when the application closes a file that it has read.
 *
 * <p>Each process first publishes its own socket, then connects to all others. So of two processes that start together,
 * at least one finds the other. If a process has ended, its socket refuses connections, and the file is deleted. Names
 * are random and never reused, so no other process can listen there again.
 *
 * <p>On a network file system, the socket only keeps out processes of the same machine.
 */
public final class OwnerSocket implements Closeable {
    private static final String PREFIX = "OWNER-";

    /** The suffix of a socket that does not listen yet. */
    private static final String UNPUBLISHED = ".new";

    /** The system limits the address of a socket to 104 to 108 bytes. */
    private static final int ADDRESS_BYTES_MAX = 100;

    private final Path file;
    private final ServerSocketChannel channel;

    private enum Probe {
        LISTENS,
        ENDED,
        NOT_PERMITTED
    }

    private interface Call<T> {
        T at(Path address) throws IOException;
    }

    private OwnerSocket(Path file, ServerSocketChannel channel) {
        this.file = file;
        this.channel = channel;
    }

    /** Throws {@link UnusableStorageException} if another socket in the directory accepts connections. */
    public static OwnerSocket open(Path directory) throws IOException {
        String name = PREFIX + HexFormat.of().toHexDigits(new SecureRandom().nextLong());
        return withShortPath(directory, address -> open(directory, address, name));
    }

    /**
     * Throws {@link UnusableStorageException} if a socket in the directory accepts connections. Changes nothing there.
     * Skips a socket that this user may not connect to.
     */
    static void requireNone(Path directory) throws IOException {
        for (Path other : sockets(directory)) {
            if (withShortPath(directory, address -> probe(address.resolve(other))) == Probe.LISTENS) {
                throw inUse(directory, other);
            }
        }
    }

    private static <T> T withShortPath(Path directory, Call<T> call) throws IOException {
        // Only the bind and the connect calls need the alias.
        try (PathAlias alias = PathAlias.of(directory, OwnerSocket::isShort)) {
            return call.at(alias.path());
        }
    }

    private static boolean isShort(Path directory) {
        Path longest = directory.resolve(PREFIX + HexFormat.of().toHexDigits(0L) + UNPUBLISHED);
        return longest.toString().getBytes(StandardCharsets.UTF_8).length <= ADDRESS_BYTES_MAX;
    }

    private static OwnerSocket open(Path directory, Path address, String name) throws IOException {
        ServerSocketChannel channel = ServerSocketChannel.open(StandardProtocolFamily.UNIX);
        OwnerSocket socket = new OwnerSocket(directory.resolve(name), channel);
        try {
            Path unpublished = address.resolve(name + UNPUBLISHED);
            channel.bind(UnixDomainSocketAddress.of(unpublished));
            letEveryUserConnect(unpublished);
            Files.move(unpublished, address.resolve(name), StandardCopyOption.ATOMIC_MOVE);
            socket.refuseOthers(directory, address);
            return socket;
        } catch (SocketException e) {
            socket.close();
            throw new IOException("cannot use a Unix domain socket in " + directory + ": " + e.getMessage(), e);
        } catch (Throwable t) {
            socket.close();
            throw t;
        }
    }

    /** After a kill, another user must be able to learn that this process has ended. No connection is ever read. */
    private static void letEveryUserConnect(Path socket) throws IOException {
        try {
            Files.setPosixFilePermissions(socket, PosixFilePermissions.fromString("rw-rw-rw-"));
        } catch (UnsupportedOperationException | FileSystemException _) {
            // The file system has no permissions, or a process that starts too has deleted the file.
        }
    }

    private void refuseOthers(Path directory, Path address) throws IOException {
        for (Path other : sockets(directory)) {
            if (other.equals(file.getFileName())) {
                continue;
            }
            Probe probe = probe(address.resolve(other));
            if (probe == Probe.LISTENS) {
                throw inUse(directory, other);
            }
            if (probe == Probe.NOT_PERMITTED) {
                throw Refusals.of(
                        Kind.NOT_PERMITTED,
                        directory,
                        "the socket " + other + " belongs to another user; delete it if its process has ended");
            }
            Files.deleteIfExists(directory.resolve(other));
        }
    }

    private static UnusableStorageException inUse(Path directory, Path socket) {
        return Refusals.of(Kind.IN_USE, directory, "another process has it open and listens at " + socket);
    }

    /** Returns the names of all sockets. */
    private static List<Path> sockets(Path directory) throws IOException {
        List<Path> names = new ArrayList<>();
        try (DirectoryStream<Path> sockets = Files.newDirectoryStream(directory, PREFIX + "*")) {
            sockets.forEach(socket -> names.add(directory.relativize(socket)));
        }
        return names;
    }

    private static Probe probe(Path socket) throws IOException {
        if (socket.toString().endsWith(UNPUBLISHED)) {
            return Probe.ENDED;
        }
        try (SocketChannel channel = SocketChannel.open(StandardProtocolFamily.UNIX)) {
            // No thread accepts connections: once their queue is full, a blocking call would wait for ever.
            channel.configureBlocking(false);
            channel.connect(UnixDomainSocketAddress.of(socket));
            return Probe.LISTENS;
        } catch (ConnectException _) {
            return Probe.ENDED;
        } catch (BindException _) {
            // The JDK reports EACCES in this way.
            return Probe.NOT_PERMITTED;
        } catch (SocketException _) {
            // The queue of a process is full, the file was deleted meanwhile, or a copy has made it a regular file.
            return Files.exists(socket) && !Files.isRegularFile(socket) ? Probe.LISTENS : Probe.ENDED;
        }
    }

    @Override
    public void close() throws IOException {
        try (channel) {
            Files.deleteIfExists(file);
        }
    }
}

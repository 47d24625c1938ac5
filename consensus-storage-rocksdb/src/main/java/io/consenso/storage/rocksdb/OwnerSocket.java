// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb;

import io.consenso.storage.rocksdb.UnusableStorageException.Kind;
import java.io.Closeable;
import java.io.IOException;
import java.net.ConnectException;
import java.net.SocketException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.SecureRandom;
import java.util.HexFormat;

/**
 * A Unix domain socket {@code OWNER-<number>} in the storage directory. The kernel accepts connections to it until its
 * process closes it or ends. A POSIX file lock already ends when the application closes a file that it has read.
 *
 * <p>Each process first publishes its own socket, then connects to all others. So of two processes that start together,
 * at least one finds the other. If a process has ended, its socket refuses connections, and the file is deleted. Names
 * are random and never reused, so no other process can listen there again.
 */
final class OwnerSocket implements Closeable {
    private static final String PREFIX = "OWNER-";

    /** The suffix of a socket that does not listen yet. */
    private static final String UNPUBLISHED = ".new";

    /** The system limits the address of a socket to 104 to 108 bytes. */
    private static final int ADDRESS_BYTES_MAX = 100;

    private final Path file;
    private final ServerSocketChannel channel;

    private OwnerSocket(Path file, ServerSocketChannel channel) {
        this.file = file;
        this.channel = channel;
    }

    /** Throws {@link UnusableStorageException} if another socket in the directory accepts connections. */
    static OwnerSocket open(Path directory) throws IOException {
        String name = PREFIX + HexFormat.of().toHexDigits(new SecureRandom().nextLong());
        int length = directory.resolve(name + UNPUBLISHED).toString().getBytes(StandardCharsets.UTF_8).length;
        if (length <= ADDRESS_BYTES_MAX) {
            return open(directory, directory, name);
        }
        // A symbolic link makes the path short enough. Only the bind and the connect calls need it.
        Path temporary = Files.createTempDirectory("consenso");
        Path link = temporary.resolve("d");
        try {
            return open(directory, Files.createSymbolicLink(link, directory), name);
        } finally {
            Files.deleteIfExists(link);
            Files.delete(temporary);
        }
    }

    private static OwnerSocket open(Path directory, Path address, String name) throws IOException {
        ServerSocketChannel channel = ServerSocketChannel.open(StandardProtocolFamily.UNIX);
        OwnerSocket socket = new OwnerSocket(directory.resolve(name), channel);
        try {
            Path unpublished = address.resolve(name + UNPUBLISHED);
            channel.bind(UnixDomainSocketAddress.of(unpublished));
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

    private void refuseOthers(Path directory, Path address) throws IOException {
        try (DirectoryStream<Path> sockets = Files.newDirectoryStream(address, PREFIX + "*")) {
            for (Path other : sockets) {
                if (other.getFileName().equals(file.getFileName())) {
                    continue;
                }
                if (!other.toString().endsWith(UNPUBLISHED) && isListening(other)) {
                    throw new UnusableStorageException(
                            Kind.IN_USE,
                            directory,
                            "another process has it open and listens at " + other.getFileName());
                }
                Files.deleteIfExists(other);
            }
        }
    }

    private static boolean isListening(Path socket) throws IOException {
        try (SocketChannel channel = SocketChannel.open(StandardProtocolFamily.UNIX)) {
            // No thread accepts connections: once their queue is full, a blocking call would wait for ever.
            channel.configureBlocking(false);
            channel.connect(UnixDomainSocketAddress.of(socket));
            return true;
        } catch (ConnectException e) {
            return false;
        } catch (SocketException e) {
            // The file was deleted meanwhile, or a process listens whose queue is full or that belongs to another user.
            return Files.exists(socket);
        }
    }

    @Override
    public void close() throws IOException {
        try (channel) {
            Files.deleteIfExists(file);
        }
    }
}

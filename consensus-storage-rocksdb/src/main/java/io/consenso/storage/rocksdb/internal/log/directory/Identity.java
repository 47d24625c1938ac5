// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.internal.log.directory;

import io.consenso.ForeignText;
import io.consenso.PeerId;
import io.consenso.storage.rocksdb.DurableFiles;
import io.consenso.storage.rocksdb.UnusableStorageException;
import io.consenso.storage.rocksdb.UnusableStorageException.Kind;
import io.consenso.storage.rocksdb.internal.file.Refusals;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.zip.CRC32C;

/**
 * The cluster and the peer that a directory belongs to. Stored as text in the file {@code STORAGE}.
 *
 * @param format the format of the directory
 * @param clusterId the cluster
 * @param self the peer
 * @param storageId a random number, chosen when the directory was created
 * @param incarnation how many times the storage has been opened; 0 until it has been opened completely for the first
 *     time
 */
public record Identity(int format, String clusterId, PeerId self, long storageId, long incarnation) {
    public static final int FORMAT = 2;
    private static final String FILE = "STORAGE";

    /** Creates an identity in the current format. */
    public Identity(String clusterId, PeerId self, long storageId, long incarnation) {
        this(FORMAT, clusterId, self, storageId, incarnation);
    }

    /** Reads the identity. Returns empty if the directory has none. */
    public static Optional<Identity> read(Path directory) throws IOException {
        Path file = path(directory);
        if (Files.notExists(file)) {
            return Optional.empty();
        }
        byte[] content = Files.readAllBytes(file);
        try {
            return Optional.of(parse(directory, new String(content, StandardCharsets.UTF_8)));
        } catch (IllegalArgumentException e) {
            throw Refusals.damaged(
                    directory, "its identity file STORAGE has an invalid value: " + ForeignText.reason(e));
        }
    }

    public static Path path(Path directory) {
        return directory.resolve(FILE);
    }

    public void write(Path directory) throws IOException {
        DurableFiles.replace(path(directory), text().getBytes(StandardCharsets.UTF_8));
    }

    /** Returns the identity with this incarnation, in the current format. */
    public Identity withIncarnation(long number) {
        return new Identity(clusterId, self, storageId, number);
    }

    private String text() {
        String body = "consenso-storage " + format + "\ncluster " + clusterId + "\npeer " + self + "\nstorage "
                + Long.toHexString(storageId) + "\nincarnation " + incarnation + "\n";
        return body + "crc32c " + checksum(body) + "\n";
    }

    private static Identity parse(Path directory, String text) throws UnusableStorageException {
        int end = text.lastIndexOf("crc32c ");
        if (end < 0 || !text.substring(end).equals("crc32c " + checksum(text.substring(0, end)) + "\n")) {
            throw Refusals.damaged(directory, "its identity file STORAGE is damaged (checksum mismatch)");
        }
        List<String> lines = text.lines().toList();
        // The version comes first: a newer format may have other lines.
        int format = Integer.parseInt(field(directory, lines, 0, "consenso-storage"));
        if (format < 1 || format > FORMAT) {
            throw Refusals.of(
                    format < 1 ? Kind.DAMAGED : Kind.TOO_NEW,
                    directory,
                    "expected format version " + FORMAT + ", found " + format);
        }
        return new Identity(
                format,
                field(directory, lines, 1, "cluster"),
                PeerId.of(field(directory, lines, 2, "peer")),
                Long.parseUnsignedLong(field(directory, lines, 3, "storage"), 16),
                Long.parseLong(field(directory, lines, 4, "incarnation")));
    }

    private static String field(Path directory, List<String> lines, int line, String name)
            throws UnusableStorageException {
        if (line >= lines.size() || !lines.get(line).startsWith(name + " ")) {
            throw Refusals.damaged(directory, "its identity file STORAGE has no '" + name + "'");
        }
        return lines.get(line).substring(name.length() + 1);
    }

    private static String checksum(String text) {
        CRC32C crc = new CRC32C();
        crc.update(text.getBytes(StandardCharsets.UTF_8));
        return Long.toHexString(crc.getValue());
    }
}

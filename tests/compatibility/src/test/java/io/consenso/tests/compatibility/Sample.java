// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.compatibility;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import org.tukaani.xz.XZInputStream;

/**
 * An archive that a released build has written with {@code tests/compatibility/write-samples}. It has a directory for
 * each node, and the file {@code expected.txt}.
 *
 * @param release the number of the release, or {@link Releases#NEXT}
 * @param name the program that wrote it, and the engine
 * @param checksum the SHA-256 of the archive when it was written
 */
record Sample(String release, String name, String checksum) {
    static final String SUFFIX = ".tar.xz";

    private static final int BLOCK_BYTES = 512;
    private static final byte[] ZEROS = new byte[1 << 16];

    /** Returns the samples that the lists of checksums name. */
    static List<Sample> all() throws IOException {
        List<Sample> samples = new ArrayList<>();
        List<String> releases = new ArrayList<>(Releases.all());
        releases.add(Releases.NEXT);
        for (String release : releases) {
            for (String line : Files.readAllLines(Releases.directory(release).resolve("SHA256SUMS"))) {
                String[] words = line.split("  ", 2);
                samples.add(new Sample(release, words[1].replace(SUFFIX, ""), words[0]));
            }
        }
        return samples;
    }

    Path archive() {
        return Releases.directory(release).resolve(name + SUFFIX);
    }

    /** Checks that the archive is unchanged, and unpacks it into the directory. */
    void unpack(Path directory) throws IOException, NoSuchAlgorithmException {
        byte[] digest = MessageDigest.getInstance("SHA-256").digest(Files.readAllBytes(archive()));
        assertThat(HexFormat.of().formatHex(digest))
                .withFailMessage("%s is not what the released build wrote; restore it", archive())
                .isEqualTo(checksum);
        try (DataInputStream tar =
                new DataInputStream(new XZInputStream(new BufferedInputStream(Files.newInputStream(archive()))))) {
            String longName = "";
            for (byte[] header = tar.readNBytes(BLOCK_BYTES); header[0] != 0; header = tar.readNBytes(BLOCK_BYTES)) {
                // The fields of a tar header: the name, the length in octal digits, the type, and the target of a link.
                Path path = directory.resolve(longName.isEmpty() ? field(header, 0, 100) : longName);
                longName = "";
                int length = Integer.parseInt(field(header, 124, 12), 8);
                switch (header[156]) {
                    case '5' -> Files.createDirectories(path);
                    case '0' -> copy(tar, length, path);
                    case '1' -> Files.createLink(path, directory.resolve(field(header, 157, 100)));
                    // GNU tar puts a name of more than 100 bytes into an entry before that of its file.
                    case 'L' -> longName = field(tar.readNBytes(length), 0, length);
                    default -> throw new IOException(path + " is no file, hard link or directory");
                }
                tar.skipNBytes(Math.floorMod(-length, BLOCK_BYTES));
            }
        }
    }

    private static String field(byte[] header, int offset, int length) {
        return new String(header, offset, length, UTF_8).trim();
    }

    /** Leaves holes for zeros, which make up most of a journal. */
    private static void copy(DataInputStream in, int length, Path path) throws IOException {
        try (RandomAccessFile file = new RandomAccessFile(path.toFile(), "rw")) {
            file.setLength(length);
            byte[] chunk = new byte[ZEROS.length];
            for (int at = 0; at < length; at += chunk.length) {
                int count = Math.min(chunk.length, length - at);
                in.readFully(chunk, 0, count);
                if (!Arrays.equals(chunk, 0, count, ZEROS, 0, count)) {
                    file.seek(at);
                    file.write(chunk, 0, count);
                }
            }
        }
    }

    @Override
    public String toString() {
        return release + "/" + name;
    }
}

// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package documented.examples.lock;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;

/**
 * A file that checks fencing tokens. It stores the highest token that it has seen and refuses a write with a lower one.
 * The check and the write are one step, under a lock of the operating system. A lease alone cannot guarantee this.
 */
public final class GuardedFile {
    private final Path lines;
    private final Path guard;

    /** Creates the guard of that file, which need not exist yet. */
    public GuardedFile(Path lines) {
        this.lines = lines;
        this.guard = lines.resolveSibling(lines.getFileName() + ".guard");
    }

    /**
     * A line of the file.
     *
     * @param token the token of the lock under which it was written
     * @param writer the id of the process that wrote it
     */
    public record Line(long token, String writer) {
        private static Line parse(String text) {
            String[] words = text.split(" ", -1);
            return new Line(Long.parseLong(words[0]), words[1]);
        }
    }

    // tag::fence[]
    /** Appends a line and returns true. Returns false and writes nothing if a higher token was seen before. */
    boolean append(long token, String writer) throws IOException {
        try (FileChannel channel = open();
                FileLock lock = channel.lock()) {
            if (token < highest(channel)) {
                return false;
            }
            channel.write(ByteBuffer.allocate(Long.BYTES).putLong(0, token), 0);
            Files.writeString(lines, token + " " + writer + "\n", StandardOpenOption.CREATE, StandardOpenOption.APPEND);
            return lock.isValid();
        }
    }
    // end::fence[]

    /** Returns whether no process is in {@link #append} now. A process that was paused there blocks all others. */
    public boolean isFree() throws IOException {
        try (FileChannel channel = open();
                FileLock lock = channel.tryLock()) {
            return lock != null;
        }
    }

    private FileChannel open() throws IOException {
        return FileChannel.open(guard, StandardOpenOption.CREATE, StandardOpenOption.READ, StandardOpenOption.WRITE);
    }

    private static long highest(FileChannel channel) throws IOException {
        ByteBuffer token = ByteBuffer.allocate(Long.BYTES);
        return channel.read(token, 0) == Long.BYTES ? token.getLong(0) : 0;
    }

    /** Returns all complete lines. */
    public List<Line> lines() throws IOException {
        if (!Files.exists(lines)) {
            return List.of();
        }
        String text = Files.readString(lines, StandardCharsets.UTF_8);
        String complete = text.substring(0, text.lastIndexOf('\n') + 1);
        return complete.lines().map(Line::parse).toList();
    }
}

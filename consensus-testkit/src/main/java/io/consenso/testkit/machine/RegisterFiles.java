// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.testkit.machine;

import io.consenso.Bytes;
import io.consenso.Command;
import io.consenso.DiskState;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Keeps registers in two kinds of files, as a database does: a base that never changes, and a journal of the later values.
 * A long journal is replaced by a new base. Equal names do not mean equal files, because each replica counts its own.
 */
final class RegisterFiles implements DiskState {
    private static final String JOURNAL = "journal";
    private static final String BASES = "bases/";
    private static final int JOURNAL_BYTES_MAX = 16 << 10;

    private final RegisterMachine registers;
    private final int directoriesFrom;
    private final Set<String> changed = new TreeSet<>();
    private @Nullable Open open;
    private int base;
    private long journalBytes;

    private record Open(Path live, FileChannel journal) {}

    RegisterFiles(RegisterMachine registers, int directoriesFrom) {
        this.registers = registers;
        this.directoriesFrom = directoriesFrom;
    }

    void changed(String key) {
        changed.add(key);
    }

    @Override
    public void open(Path live) throws IOException {
        changed.clear();
        Path journal = live.resolve(JOURNAL);
        boolean isNew = !Files.exists(journal);
        if (isNew) {
            Files.createDirectory(live.resolve(BASES));
            registers.restore(new ByteArrayInputStream(new byte[Integer.BYTES]));
            base = 0;
        } else {
            List<String> lines = Files.readAllLines(journal);
            base = Integer.parseInt(lines.getFirst());
            registers.restore(new ByteArrayInputStream(Files.readAllBytes(live.resolve(BASES + base))));
            lines.stream().skip(1).forEach(put -> registers.apply(new Command(0, 0, 0, 0, Bytes.ofUtf8(put))));
        }
        open = new Open(live, FileChannel.open(journal, StandardOpenOption.CREATE, StandardOpenOption.APPEND));
        journalBytes = open.journal().size();
        if (isNew) {
            writeBase();
        }
    }

    /** Replaces the files by a base with all registers. */
    void writeBase() throws IOException {
        Open files = Objects.requireNonNull(open);
        ByteArrayOutputStream all = new ByteArrayOutputStream();
        registers.snapshot().writeTo(all);
        Files.deleteIfExists(files.live().resolve(BASES + base));
        Files.write(files.live().resolve(BASES + ++base), all.toByteArray());
        files.journal().truncate(0);
        journalBytes = 0;
        append(Integer.toString(base));
    }

    @Override
    public void entryApplied() throws IOException {
        for (String key : changed) {
            Bytes value = registers.query(RegisterMachine.get(key));
            // A command that changes nothing must not create the register.
            if (!value.isEmpty()) {
                append(RegisterMachine.put(key, value.toUtf8()).toUtf8());
            }
        }
        changed.clear();
        if (journalBytes > JOURNAL_BYTES_MAX) {
            writeBase();
        }
    }

    private void append(String line) throws IOException {
        ByteBuffer bytes = Bytes.ofUtf8(line + "\n").asByteBuffer();
        while (bytes.hasRemaining()) {
            journalBytes += Objects.requireNonNull(open).journal().write(bytes);
        }
    }

    @Override
    public void capture(Path target) throws IOException {
        Path live = Objects.requireNonNull(open).live();
        Files.createDirectory(target);
        Files.createDirectory(target.resolve(BASES));
        Files.createLink(target.resolve(BASES + base), live.resolve(BASES + base));
        Files.copy(live.resolve(JOURNAL), target.resolve(JOURNAL));
    }

    @Override
    public boolean isImmutable(String name) {
        return name.startsWith(BASES);
    }

    @Override
    public int directoriesFrom() {
        return directoriesFrom;
    }

    @Override
    public void close() throws IOException {
        Objects.requireNonNull(open).journal().close();
        open = null;
    }
}

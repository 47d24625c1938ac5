// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.files;

import io.consenso.Bytes;
import io.consenso.Command;
import io.consenso.DiskStateMachine;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A journal in files. Commands are appended to {@code tail}, which becomes an immutable segment when it has four. The
 * command {@code upper} replaces each segment by another file with the same name and length.
 */
final class FileJournal implements DiskStateMachine {
    static final int SEGMENT_COMMANDS = 4;

    private final Hooks hooks;
    private @Nullable Path live;
    private Optional<IOException> error = Optional.empty();

    /** What a test sets and counts for all state machines of a member. */
    static final class Hooks {
        int directoriesFrom = 1;
        boolean linksTail;
        boolean prepares;
        boolean isDiskState = true;
        boolean reportsErrors = true;
        final List<String> calls = new ArrayList<>();
        Step step = (_, _) -> {};
    }

    /** Runs after {@code capture}, and at the beginning of the other calls. */
    interface Step {
        void at(String call, Path directory) throws IOException;
    }

    FileJournal(Hooks hooks) {
        this.hooks = hooks;
    }

    @Override
    public <T> Optional<T> feature(Class<T> type) {
        return hooks.isDiskState ? DiskStateMachine.super.feature(type) : Optional.empty();
    }

    Path live() {
        return Objects.requireNonNull(live, "the state is not open");
    }

    @Override
    public void open(Path directory) throws IOException {
        hooks.step.at("open", directory);
        if (Files.notExists(directory.resolve("tail"))) {
            Files.createFile(directory.resolve("tail"));
            Files.createDirectory(directory.resolve("segments"));
        }
        hooks.calls.add("open");
        live = directory;
    }

    @Override
    public void close() throws IOException {
        hooks.calls.add("close");
        hooks.step.at("close", live());
        live = null;
    }

    @Override
    public void versionRaised(int version) {
        hooks.calls.add("version " + version + (live == null ? " while closed" : ""));
    }

    @Override
    public int directoriesFrom() {
        return hooks.directoriesFrom;
    }

    @Override
    public boolean isImmutable(String name) {
        return name.startsWith("segments/");
    }

    /** Tests damage a file by writing a question mark. */
    @Override
    public boolean isIntact(String name, Path file) throws IOException {
        return !Files.readString(file).startsWith("?");
    }

    @Override
    public boolean prepareCapture() throws IOException {
        if (hooks.prepares) {
            hooks.step.at("prepare", live());
        }
        return hooks.prepares;
    }

    @Override
    public void capture(Path target) throws IOException {
        Files.createDirectories(target.resolve("segments"));
        for (Path segment : segments()) {
            Files.createLink(target.resolve(live().relativize(segment)), segment);
        }
        if (hooks.linksTail) {
            Files.createLink(target.resolve("tail"), live().resolve("tail"));
        } else {
            Files.copy(live().resolve("tail"), target.resolve("tail"));
        }
        hooks.calls.add("capture");
        hooks.step.at("capture", target);
    }

    List<Path> segments() throws IOException {
        try (Stream<Path> files = Files.list(live().resolve("segments"))) {
            return files.sorted().toList();
        }
    }

    @Override
    public Bytes apply(Command command) {
        try {
            hooks.step.at("apply", live());
            append(command.payload().toUtf8());
            return Bytes.ofLong(texts().size());
        } catch (IOException e) {
            error = Optional.of(e);
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public Optional<IOException> diskError() {
        return hooks.reportsErrors ? error : Optional.empty();
    }

    private void append(String text) throws IOException {
        if (text.equals("upper")) {
            for (Path segment : segments()) {
                String content = Files.readString(segment);
                Files.delete(segment);
                Files.writeString(segment, content.toUpperCase(Locale.ROOT));
            }
        }
        Path tail = live().resolve("tail");
        Files.writeString(tail, text + "\n", StandardOpenOption.APPEND);
        if (Files.readAllLines(tail).size() == SEGMENT_COMMANDS) {
            Files.move(tail, live().resolve("segments/" + (1_000 + segments().size())));
            Files.createFile(tail);
        }
    }

    List<String> texts() {
        try {
            List<String> texts = new ArrayList<>();
            for (Path segment : segments()) {
                texts.addAll(Files.readAllLines(segment));
            }
            texts.addAll(Files.readAllLines(live().resolve("tail")));
            return texts;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public Bytes query(Bytes query) {
        return Bytes.ofLong(texts().size());
    }

    @Override
    public Snapshot snapshot() {
        hooks.calls.add("snapshot");
        Bytes all = Bytes.ofUtf8(String.join("\n", texts()));
        Path directory = live();
        return out -> {
            hooks.step.at("write", directory);
            all.writeTo(out);
        };
    }

    @Override
    public void restore(InputStream in) throws IOException {
        hooks.calls.add("restore");
        for (String text : Bytes.wrap(in.readAllBytes()).toUtf8().lines().toList()) {
            append(text);
        }
    }
}

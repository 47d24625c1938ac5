// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.etcd.store;

import com.google.protobuf.Message;
import io.consenso.Bytes;
import io.consenso.Command;
import io.consenso.Effects;
import io.consenso.storage.rocksdb.state.TableView;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** A store without a replica. Its timer fires only when a test says so. */
final class BareStore implements Effects, AutoCloseable {
    static final long TIME_MILLIS = 1_800_000_000_000L;

    private final Path directory;
    private final Queue<Bytes> chores = new ArrayDeque<>();
    private EtcdStore machine = new EtcdStore();
    private long index;

    BareStore(Path directory) throws IOException {
        this.directory = directory;
        machine.attach(this);
        machine.open(Files.createDirectories(directory.resolve("first")));
    }

    EtcdStore machine() {
        return machine;
    }

    /** Continues with a new state machine on the files of a snapshot. */
    void restart() throws IOException {
        Path captured = Files.createTempDirectory(directory, "snapshot").resolve("files");
        machine.capture(captured);
        machine.close();
        machine = new EtcdStore();
        machine.attach(this);
        machine.open(captured);
    }

    Message apply(Message command) {
        return EtcdStore.SCHEMA
                .replies()
                .decode(apply(EtcdStore.SCHEMA.commands().encode(command)));
    }

    private Bytes apply(Bytes command) {
        index++;
        Bytes reply = machine.apply(new Command(index, 0, TIME_MILLIS, 1, command));
        machine.entryApplied();
        return reply;
    }

    void finishChores() {
        while (!chores.isEmpty()) {
            fireTimer();
        }
    }

    void fireTimer() {
        if (!chores.isEmpty()) {
            apply(chores.remove());
        }
    }

    void inspect(Consumer<TableView> check) {
        read(view -> {
            check.accept(view);
            return true;
        });
    }

    boolean read(Predicate<TableView> question) {
        TableView view = machine.view(index);
        try {
            return question.test(view);
        } finally {
            view.release();
        }
    }

    byte[] snapshot() throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        var snapshot = machine.snapshot();
        snapshot.writeTo(bytes);
        snapshot.release();
        return bytes.toByteArray();
    }

    @Override
    public void schedule(String name, long atMillis, Bytes command) {
        chores.clear();
        chores.add(command);
    }

    @Override
    public void scheduleLease(String name, long leaseMillis, Bytes command) {}

    @Override
    public boolean cancel(String name) {
        return true;
    }

    @Override
    public void emit(Bytes event) {}

    @Override
    public void digest(Bytes change) {}

    @Override
    public void close() {
        machine.close();
    }
}

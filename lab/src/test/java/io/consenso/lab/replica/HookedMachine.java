// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab.replica;

import io.consenso.Bytes;
import io.consenso.Command;
import io.consenso.StateMachine;
import io.consenso.testkit.machine.JournalMachine;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/** A journal whose calls a test can observe, delay (by blocking in the simulation) or fail. */
final class HookedMachine implements StateMachine {
    private final JournalMachine journal = new JournalMachine();
    private final Hooks hooks;

    HookedMachine(Hooks hooks) {
        this.hooks = hooks;
    }

    /** Actions before each call. They belong to one member and stay the same when it restarts. */
    static final class Hooks {
        Consumer<Command> apply = command -> {};
        UnaryOperator<Bytes> reply = UnaryOperator.identity();
        Consumer<Bytes> query = query -> {};
        UnaryOperator<Bytes> answer = UnaryOperator.identity();
        Runnable snapshot = () -> {};
        Writing writing = () -> {};
        Runnable restore = () -> {};
        Consumer<Integer> version = version -> {};
        final List<Long> expired = new ArrayList<>();
        Runnable history = () -> {};
        int applies;
        int queries;
        int snapshots;
        int releases;
        int restores;
    }

    /** An action that may throw {@link IOException}, like a full disk. */
    interface Writing {
        void run() throws IOException;
    }

    JournalMachine journal() {
        return journal;
    }

    /** Returns the applied payloads as text, in order. */
    List<String> texts() {
        return journal.commands().stream()
                .map(command -> command.payload().toUtf8())
                .toList();
    }

    @Override
    public Bytes apply(Command command) {
        hooks.applies++;
        hooks.apply.accept(command);
        return hooks.reply.apply(journal.apply(command));
    }

    @Override
    public void versionRaised(int version) {
        hooks.version.accept(version);
    }

    @Override
    public void historyBegan(long timeMillis) {
        hooks.history.run();
    }

    @Override
    public void sessionExpired(long session, long timeMillis) {
        hooks.expired.add(session);
    }

    @Override
    public Bytes query(Bytes query) {
        hooks.queries++;
        hooks.query.accept(query);
        return hooks.answer.apply(journal.query(query));
    }

    @Override
    public Snapshot snapshot() {
        hooks.snapshots++;
        hooks.snapshot.run();
        Snapshot captured = journal.snapshot();
        return new Snapshot() {
            @Override
            public void writeTo(java.io.OutputStream out) throws IOException {
                hooks.writing.run();
                captured.writeTo(out);
            }

            @Override
            public void release() {
                hooks.releases++;
            }
        };
    }

    @Override
    public void restore(InputStream in) throws IOException {
        hooks.restores++;
        hooks.restore.run();
        // Reads single bytes, like a state machine with small records.
        ByteArrayOutputStream content = new ByteArrayOutputStream();
        for (int next = in.read(); next >= 0; next = in.read()) {
            content.write(next);
        }
        journal.restore(new ByteArrayInputStream(content.toByteArray()));
    }
}

// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.playground.internal.style;

import io.consenso.Bytes;
import io.consenso.Command;
import io.consenso.DecidingStateMachine;
import io.consenso.PrimaryStateMachine;
import io.consenso.ReplicatedState;
import io.consenso.ReplicatedState.Snapshot;
import io.consenso.StateMachine;
import io.consenso.examples.playground.internal.run.ProcessContext;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * The requests that a replica has applied, in order. Each shows which process decided or executed it, if only one did.
 */
abstract sealed class RequestList {
    final ProcessContext context;
    final ActionCounts actions;
    private final List<String> entries = new CopyOnWriteArrayList<>();

    private RequestList(ProcessContext context, ActionCounts actions) {
        this.context = context;
        this.actions = actions;
    }

    /** Returns the state machine for the builder of the replica. */
    final ReplicatedState state() {
        return (ReplicatedState) this;
    }

    /** Returns the entries. It is thread-safe. */
    List<String> entries() {
        return List.copyOf(entries);
    }

    final Bytes add(String verb, String request, String entry) {
        actions.count(context, verb, request);
        entries.add(entry);
        return Bytes.ofUtf8(entry);
    }

    final String byMe(String request) {
        return request + " by " + context.self();
    }

    /** Returns all entries for every query. */
    public Bytes query(Bytes query) {
        return Bytes.ofUtf8(String.join("\n", entries));
    }

    public Snapshot snapshot() {
        String captured = String.join("\n", entries);
        return out -> out.write(captured.getBytes(StandardCharsets.UTF_8));
    }

    public void restore(InputStream in) throws IOException {
        String text = new String(in.readAllBytes(), StandardCharsets.UTF_8);
        entries.clear();
        entries.addAll(text.lines().toList());
    }

    /** Every replica executes. */
    static final class Active extends RequestList implements StateMachine {
        Active(ProcessContext context, ActionCounts actions) {
            super(context, actions);
        }

        @Override
        public Bytes apply(Command command) {
            String request = command.payload().toUtf8();
            return add("executes", request, request);
        }
    }

    /**
     * The decision is the name of the process that makes it. Without a leader, each replica would decide differently.
     */
    static final class SemiActive extends RequestList implements DecidingStateMachine {
        SemiActive(ProcessContext context, ActionCounts actions) {
            super(context, actions);
        }

        @Override
        public Bytes decide(Bytes request) {
            actions.count(context, "decides", request.toUtf8());
            return Bytes.ofUtf8(byMe(request.toUtf8()));
        }

        @Override
        public Bytes apply(Command command, Bytes decision) {
            return add("applies", command.payload().toUtf8(), decision.toUtf8());
        }
    }

    /** The update is the new entry. */
    static final class Passive extends RequestList implements PrimaryStateMachine {
        Passive(ProcessContext context, ActionCounts actions) {
            super(context, actions);
        }

        @Override
        public Executed execute(Command command) {
            String request = command.payload().toUtf8();
            actions.count(context, "executes", request);
            Bytes entry = Bytes.ofUtf8(byMe(request));
            return new Executed(entry, entry);
        }

        @Override
        public void applyUpdate(Bytes update) {
            Bytes _ = add("applies", request(update.toUtf8()), update.toUtf8());
        }
    }

    /** Returns the request of an entry. */
    static String request(String entry) {
        return entry.split(" ", 2)[0];
    }
}

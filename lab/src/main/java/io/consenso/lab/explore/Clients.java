// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab.explore;

import io.consenso.Bytes;
import io.consenso.ConsensusException;
import io.consenso.PeerId;
import io.consenso.ReadMode;
import io.consenso.lab.explore.check.History;
import io.consenso.lab.explore.check.LedgerMachine;
import io.consenso.lab.explore.check.Violation;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Writes and reads on every replica, whether it is a member or not, and gives the answers to the ledger. */
final class Clients {
    /** Commands that are acknowledged within this time share the reads that follow them. */
    private static final Duration READ_DELAY = Duration.ofMillis(2);

    private final Group group;
    private final boolean hasLeases;
    private final Consumer<Violation> violations;
    private final Runnable onWritten;
    private final Map<PeerId, User> users = new LinkedHashMap<>();
    private long requests;
    private long mark;
    private boolean isReadDue;

    /** A history, and the highest position that its clients had seen when a request began. */
    private record Asked(History history, long seen) {
        Asked(History history) {
            this(history, history.ledger().seen());
        }
    }

    /** The requests on one replica, or through the remote client. */
    private final class User {
        final PeerId peer;
        int writes;

        long lastWritten;
        long lastRead;

        User(PeerId peer) {
            this.peer = peer;
        }

        boolean isRemote() {
            return peer.equals(RemoteProcess.ID);
        }

        /**
         * Begins a request, and returns what its answer must fit. The remote client stays with the first history. A
         * replica that waits to join may enter that one before it answers.
         */
        Supplier<Asked> ask() {
            Asked first = new Asked(group.firstHistory());
            Asked own = isRemote() ? first : new Asked(group.history(peer));
            return () -> group.disks().isInOldGroup(peer) ? first : own;
        }

        void write() {
            long command = ++requests;
            Supplier<Asked> begun = ask();
            Bytes payload = Bytes.ofLong(command);
            writes++;
            var _ = (isRemote()
                            ? group.remote().call(client -> client.propose(payload))
                            : group.cluster().propose(peer, payload))
                    .whenComplete((bytes, failure) -> {
                        writes--;
                        Asked asked = begun.get();
                        if (failure == null && isOf(asked, bytes)) {
                            asked.history.ledger().written(peer, command, asked.seen, position(bytes));
                            lastWritten = Math.max(lastWritten, command);
                            acknowledged(command);
                        } else if (failure instanceof ConsensusException refusal && !refusal.mayBeApplied()) {
                            asked.history.ledger().refused(command);
                        }
                    });
        }

        void read(ReadMode mode) {
            long request = ++requests;
            Supplier<Asked> begun = ask();

            var _ = (isRemote()
                            ? group.remote().call(client -> client.query(Bytes.EMPTY, mode))
                            : group.cluster().query(peer, Bytes.EMPTY, mode))
                    .whenComplete((bytes, failure) -> {
                        Asked asked = begun.get();
                        if (failure == null && isOf(asked, bytes)) {
                            String name = mode.trustsLease() ? "lease" : "linearizable";
                            asked.history.ledger().read(peer, name, asked.seen, position(bytes));
                            lastRead = Math.max(lastRead, request);
                        }
                    });
        }

        private boolean isOf(Asked asked, Bytes reply) {
            int answered = LedgerMachine.Reply.of(reply).history();
            if (answered != asked.history.number()) {
                violations.accept(
                        new Violation(Violation.Promise.ONE_HISTORY, peer + " has an answer of another history"));
            }
            return answered == asked.history.number();
        }

        boolean isServed() {
            return lastWritten > mark && lastRead > mark;
        }
    }

    /** @param onWritten called when a command is acknowledged that was submitted after the last {@link #mark} */
    Clients(Group group, Subject subject, Consumer<Violation> violations, Runnable onWritten) {
        this.group = group;
        this.hasLeases = subject.hasLeases();
        this.violations = violations;
        this.onWritten = onWritten;
        Script script = subject.script();
        script.nodes().without(script.witnesses()).peers().forEach(peer -> users.put(peer, new User(peer)));
        if (script.has(Step.BackUp.class)) {
            users.put(RemoteProcess.ID, new User(RemoteProcess.ID));
        }
    }

    private static long position(Bytes reply) {
        return LedgerMachine.Reply.of(reply).position();
    }

    /** Writes on each replica on which no command waits. A further one would only queue behind it. */
    void writeEverywhere() {
        for (User user : users.values()) {
            if (user.writes == 0) {
                user.write();
            }
        }
    }

    void readEverywhere() {
        users.values().forEach(this::read);
    }

    private void read(User user) {
        user.read(ReadMode.LINEARIZABLE);
        if (hasLeases) {
            user.read(ReadMode.LEASE);
        }
    }

    /** Only a read that begins after a command can miss it. */
    private void acknowledged(long command) {
        if (!isReadDue) {
            isReadDue = true;
            group.simulation().after(READ_DELAY, () -> {
                isReadDue = false;
                readEverywhere();
            });
        }
        if (command > mark) {
            onWritten.run();
        }
    }

    /** Lets only later requests count for {@link #isServedBy}. */
    void mark() {
        mark = requests;
    }

    /** Returns whether this replica has answered a command and a query that began after the last {@link #mark}. */
    boolean isServedBy(PeerId peer) {
        User user = users.get(peer);
        return user != null && user.isServed();
    }
}

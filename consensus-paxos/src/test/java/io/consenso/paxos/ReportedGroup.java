// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.paxos;

import static io.consenso.paxos.EngineHarness.N1;
import static io.consenso.paxos.EngineHarness.N2;
import static io.consenso.paxos.EngineHarness.N3;
import static io.consenso.paxos.EngineHarness.THREE;

import io.consenso.LogPosition;
import io.consenso.Membership;
import io.consenso.PeerId;
import io.consenso.Role;
import io.consenso.SnapshotMeta;
import io.consenso.engine.EngineFactory;
import io.consenso.engine.Progress;
import io.consenso.engine.Ready;
import io.consenso.paxos.internal.log.HardState;
import io.consenso.paxos.internal.wire.Message;
import io.consenso.spi.Entry;
import io.consenso.spi.Log;
import io.consenso.testkit.engine.EngineObserver;
import io.consenso.testkit.engine.MemoryLog;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SplittableRandom;
import java.util.TreeMap;

/**
 * Simulates a group without engines, to test the checks of {@link PaxosInvariants}. Tests report what replicas do,
 * valid or not. Each replica has a log and a disk.
 */
final class ReportedGroup {
    final PaxosInvariants invariants = new PaxosInvariants(this::disk);
    private final EngineObserver<Message> observer;
    private final Membership membership;
    private final Map<PeerId, Replica> replicas = new TreeMap<>();

    private static final class Replica {
        final MemoryLog disk = new MemoryLog();
        final Deque<Log.Batch> unfinished = new ArrayDeque<>();
        MemoryLog log = new MemoryLog();
        Optional<SnapshotMeta> snapshot = Optional.empty();
        HardState state = HardState.INITIAL;
        Role role = Role.FOLLOWER;
        long chosen;
        long batch;
    }

    /** Creates three replicas that report to new invariants. */
    ReportedGroup() {
        this(THREE, Optional.empty());
    }

    private ReportedGroup(Membership membership, Optional<EngineObserver<Message>> instead) {
        this.membership = membership;
        observer = instead.orElse(invariants);
        membership.voters().forEach(peer -> replicas.put(peer, new Replica()));
        membership.voters().forEach(this::boots);
    }

    static ReportedGroup ofFour() {
        return new ReportedGroup(Membership.of(List.of(N1, N2, N3, PeerId.of("n4"))), Optional.empty());
    }

    /** Returns three replicas that report to this observer. */
    static ReportedGroup to(EngineObserver<Message> observer) {
        return new ReportedGroup(THREE, Optional.of(observer));
    }

    private Replica replica(PeerId peer) {
        return Objects.requireNonNull(replicas.get(peer));
    }

    MemoryLog disk(PeerId peer) {
        return replica(peer).disk;
    }

    static Message.Accepted accepted(long ballot, long first, long last) {
        return new Message.Accepted(ballot, 0, List.of(new Message.Slots(first, last)));
    }

    static Message.Promise promise(long ballot, long chosen, long first, long last, Entry... records) {
        return new Message.Promise(ballot, chosen, first, last, List.of(records), List.of());
    }

    static Log.Batch state(HardState state) {
        return new Log.Batch(Optional.of(state.encode()), OptionalLong.empty(), List.of(), Optional.empty());
    }

    static Log.Batch records(Entry... records) {
        return new Log.Batch(Optional.empty(), OptionalLong.empty(), List.of(records), Optional.empty());
    }

    static Log.Batch truncation(long from) {
        return new Log.Batch(Optional.empty(), OptionalLong.of(from), List.of(), Optional.empty());
    }

    /** Starts or restarts a replica with the log on its disk. */
    void boots(PeerId peer) {
        Replica replica = replica(peer);
        replica.unfinished.clear();
        replica.log = replica.disk.copy();
        replica.state = PaxosReplica.decode(replica.disk.hardState());
        replica.role = Role.FOLLOWER;
        replica.chosen = 0;
        replica.batch = 0;
        observer.booted(
                peer,
                new EngineFactory.Boot(
                        peer,
                        membership,
                        replica.snapshot,
                        replica.disk.hardState(),
                        replica.log,
                        new SplittableRandom(1),
                        1));
    }

    void losesDisk(PeerId peer) {
        observer.diskLost(peer);
        replica(peer).disk.clear();
        replica(peer).snapshot = Optional.empty();
    }

    void snapshot(PeerId peer, long index, long ballot) {
        SnapshotMeta meta = new SnapshotMeta(index, ballot, membership);
        replica(peer).snapshot = Optional.of(meta);
        observer.snapshotTaken(peer, meta, index);
    }

    /** Writes everything that is not yet on disk, in one write. */
    void finishes(PeerId peer) {
        Replica replica = replica(peer);
        replica.unfinished.forEach(replica.disk::apply);
        replica.unfinished.clear();
        observer.persisted(peer, replica.batch);
    }

    /** Prepares a ballot of the proposer and asks these voters for promises. */
    void prepares(PeerId proposer, long ballot, long from, PeerId... voters) {
        Turn turn = turn(proposer).promises(ballot);
        turn.role = Role.CANDIDATE;
        for (PeerId voter : voters) {
            turn.sends(voter, new Message.Prepare(ballot, from));
        }
        turn.done();
    }

    /** Elects the proposer with the promises of these voters. They report no votes. */
    void elects(PeerId proposer, long ballot, PeerId... voters) {
        prepares(proposer, ballot, 1, voters);
        for (PeerId voter : voters) {
            turn(voter)
                    .promises(ballot)
                    .sends(proposer, promise(ballot, 0, 1, Long.MAX_VALUE))
                    .done();
        }
        turn(proposer).leads().done();
    }

    Turn turn(PeerId peer) {
        return new Turn(peer, replica(peer));
    }

    /** The output of a replica in one poll. */
    final class Turn {
        private final PeerId self;
        private final Replica replica;
        private final List<Entry> entries = new ArrayList<>();
        private final List<Ready.Send<Message>> now = new ArrayList<>();
        private final List<Ready.Send<Message>> sends = new ArrayList<>();
        private HardState state;
        private OptionalLong truncateFrom = OptionalLong.empty();
        private Optional<LogPosition> compactTo = Optional.empty();
        private Role role;
        private long shown;
        private long chosen;
        private final List<Progress.ReadGrant> grants = new ArrayList<>();

        private Turn(PeerId self, Replica replica) {
            this.self = self;
            this.replica = replica;
            state = replica.state;
            role = replica.role;
            shown = state.promised();
            chosen = replica.chosen;
        }

        Turn promises(long ballot) {
            state = new HardState(ballot, state.watermark(), state.incarnation());
            return shows(ballot);
        }

        Turn shows(long ballot) {
            shown = ballot;
            return this;
        }

        Turn watermark(long slot) {
            state = new HardState(state.promised(), slot, state.incarnation());
            return this;
        }

        Turn writes(Entry... records) {
            entries.addAll(List.of(records));
            return this;
        }

        Turn truncates(long from) {
            truncateFrom = OptionalLong.of(from);
            return this;
        }

        Turn compacts(long slot, long ballot) {
            compactTo = Optional.of(new LogPosition(slot, ballot));
            return this;
        }

        Turn chosen(long slot) {
            chosen = slot;
            return this;
        }

        Turn leads() {
            role = Role.LEADER;
            return this;
        }

        Turn follows() {
            role = Role.FOLLOWER;
            return this;
        }

        Turn sends(PeerId to, Message message) {
            sends.add(new Ready.Send<>(to, message));
            return this;
        }

        /** Adds a message that is sent before the write. */
        Turn sendsNow(PeerId to, Message message) {
            now.add(new Ready.Send<>(to, message));
            return this;
        }

        Turn grants(long readId, long index) {
            grants.add(new Progress.ReadGrant(readId, index));
            return this;
        }

        /** Reports the poll. Nothing is written or sent yet. */
        void poll() {
            Log.Batch batch = new Log.Batch(
                    state.equals(replica.state) ? Optional.empty() : Optional.of(state.encode()),
                    truncateFrom,
                    entries,
                    compactTo);
            if (!batch.isEmpty()) {
                replica.batch++;
                replica.unfinished.add(batch);
                replica.log.apply(batch);
            }
            replica.state = state;
            replica.role = role;
            replica.chosen = chosen;
            Progress progress = new Progress(
                    role,
                    shown,
                    Optional.empty(),
                    chosen,
                    membership,
                    grants,
                    List.of(),
                    List.of(),
                    Optional.empty(),
                    Optional.empty());
            observer.polled(self, new Ready<>(replica.batch, batch, now, sends, progress, 100), replica.log);
        }

        /** Reports the poll, writes everything to disk, and delivers the messages. */
        void done() {
            poll();
            now.forEach(this::leaves);
            finishes(self);
            sends.forEach(this::leaves);
        }

        private void leaves(Ready.Send<Message> send) {
            observer.leaves(self, send.to(), send.message());
            observer.received(send.to(), self, send.message());
        }
    }
}

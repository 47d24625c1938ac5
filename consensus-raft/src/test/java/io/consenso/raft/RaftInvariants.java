// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.raft;

import io.consenso.Bytes;
import io.consenso.Membership;
import io.consenso.PeerId;
import io.consenso.Role;
import io.consenso.SnapshotMeta;
import io.consenso.engine.EngineFactory;
import io.consenso.engine.Progress;
import io.consenso.engine.Ready;
import io.consenso.spi.Entry;
import io.consenso.spi.Log;
import io.consenso.spi.LogView;
import io.consenso.testkit.engine.EngineObserver;
import io.consenso.testkit.engine.ProtocolInvariants;
import io.consenso.testkit.engine.Violations;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Checks the properties of figure 3.2 and the order of durability after each event. It sees all replicas.
 *
 * <ul>
 *   <li><b>one vote</b>: a server votes for one candidate in a term, across restarts (3.4)
 *   <li><b>term</b>: the term that a server shows never decreases, across restarts
 *   <li><b>leader append-only</b>: a leader never overwrites or deletes entries (3.5)
 *   <li><b>log matching</b>: entries with the same index and term are equal and have equal predecessors, in every log,
 *       committed or not (3.5)
 *   <li><b>leader completeness</b>: a new leader has every entry that was committed in an earlier term (3.6.3). A
 *       leader whose votes arrive late may lack entries of later terms
 *   <li><b>state machine safety</b>: the term of a committed entry never changes, and a majority of disks has the entry
 *       with this term
 *   <li><b>newest members</b>: a server uses the newest members in its log, committed or not (4.1)
 *   <li><b>counting</b>: a leader moves the commit index only to an entry of its own term (3.6.2)
 *   <li><b>durability</b>: the vote, term, entries or snapshot that a message reports are on disk when the message is
 *       sent
 * </ul>
 *
 * {@link io.consenso.testkit.engine.EngineInvariants} checks the invariants of all engines.
 */
final class RaftInvariants implements EngineObserver<Message> {
    private final Function<PeerId, ? extends Log> durable;
    private final Violations violations = new Violations();
    private final Map<PeerId, Server> servers = new HashMap<>();
    private final Map<String, PeerId> votes = new HashMap<>();
    private final Map<Place, Content> entries = new HashMap<>();
    private final Map<Long, NavigableMap<Long, Long>> elections = new HashMap<>();
    private final NavigableMap<Long, Long> committed = new TreeMap<>();
    private final Map<Long, Long> committedIn = new HashMap<>();
    private long startedAt;

    private record Place(long index, long term, boolean isOfWitness) {}

    private record Content(Entry.Kind kind, Bytes payload, long termBefore) {}

    /** The observed state of a server. */
    private static final class Server {
        long termShown;
        long snapshotIndex;
        long lostTo;
        Optional<Progress> before = Optional.empty();

        boolean ledIn(long term) {
            return before.filter(progress -> progress.role() == Role.LEADER && progress.epoch() == term)
                    .isPresent();
        }
    }

    /**
     * Creates the checks. {@code durable} returns the log, with hard state, that certainly survives a power failure of
     * a replica.
     */
    RaftInvariants(Function<PeerId, ? extends Log> durable) {
        this.durable = durable;
    }

    Violations violations() {
        return violations;
    }

    @Override
    public void booted(PeerId self, EngineFactory.Boot boot) {
        long snapshot = boot.snapshot().map(SnapshotMeta::index).orElse(0L);
        if (!servers.containsKey(self)) {
            startedAt = Math.max(startedAt, snapshot);
        }
        Server server = server(self);
        server.before = Optional.empty();
        server.snapshotIndex = snapshot;
    }

    @Override
    public void snapshotTaken(PeerId self, SnapshotMeta meta, long compactTo) {
        hasSnapshot(self, meta);
    }

    @Override
    public void snapshotInstalled(PeerId self, SnapshotMeta meta) {
        hasSnapshot(self, meta);
    }

    private void hasSnapshot(PeerId self, SnapshotMeta meta) {
        Server server = server(self);
        server.snapshotIndex = Math.max(server.snapshotIndex, meta.index());
        Long term = committed.get(meta.index());
        violations.check(
                term == null || term == meta.epoch(),
                "state machine safety",
                () -> self + " has a snapshot of " + meta.position() + ", committed there is term " + term);
    }

    /** Forgets the promises of the replica. It may vote again when the other replicas have admitted it. */
    @Override
    public void diskLost(PeerId self) {
        Server server = server(self);
        server.termShown = 0;
        server.lostTo = Math.max(server.lostTo, durable.apply(self).lastIndex());
        votes.keySet().removeIf(key -> key.startsWith(self + " "));
    }

    @Override
    public void polled(PeerId self, Ready<Message> ready, LogView log) {
        Server server = server(self);
        Progress progress = ready.progress();
        ready.persist().entries().forEach(entry -> checkMatching(self, entry, log));
        ready.persist().entries().forEach(entry -> checkMembership(self, entry, progress));
        if (progress.role() == Role.LEADER) {
            if (server.ledIn(progress.epoch())) {
                checkLeading(self, server, ready, log);
            } else {
                checkElected(self, progress, log);
            }
        }
        long known = server.before.map(Progress::commitIndex).orElse(0L);
        for (long index = Math.max(known, log.floor().index()) + 1; index <= progress.commitIndex(); index++) {
            commits(self, progress, index, log);
        }
        server.before = Optional.of(progress);
    }

    private void checkMembership(PeerId self, Entry entry, Progress progress) {
        violations.check(
                entry.kind() != Entry.Kind.MEMBERSHIP
                        || entry.index() <= progress.membership().index(),
                "newest members",
                () -> self + " writes " + entry + " and uses the members of "
                        + progress.membership().index());
    }

    private void checkMatching(PeerId self, Entry entry, LogView log) {
        OptionalLong before = log.epochAt(entry.index() - 1);
        if (before.isPresent()) {
            Content seen = new Content(entry.kind(), entry.payload(), before.getAsLong());
            Place place = new Place(entry.index(), entry.epoch(), entry.kind() == Entry.Kind.OMITTED);
            Content other = entries.putIfAbsent(place, seen);
            violations.check(
                    other == null || other.equals(seen),
                    "log matching",
                    () -> "at " + entry.index() + "." + entry.epoch() + " " + self + " has " + seen
                            + ", elsewhere it is " + other);
        }
    }

    private void checkLeading(PeerId self, Server server, Ready<Message> ready, LogView log) {
        long term = ready.progress().epoch();
        violations.check(
                ready.persist().truncateFrom().isEmpty()
                        && ready.persist().entries().stream().allMatch(entry -> entry.epoch() == term),
                "leader append-only",
                () -> self + " leads in term " + term + " and writes " + ready.persist());
        long commit = ready.progress().commitIndex();
        boolean moved = commit > server.before.map(Progress::commitIndex).orElse(0L);
        violations.check(
                !moved || log.epochAt(commit).equals(OptionalLong.of(term)),
                "counting",
                () -> self + " leads in term " + term + " and moves the commit index to " + commit + " of term "
                        + log.epochAt(commit));
    }

    private void checkElected(PeerId self, Progress progress, LogView log) {
        long term = progress.epoch();
        violations.check(
                hardState(self).equals(new HardState(term, Optional.of(self))),
                "durability",
                () -> self + " leads in term " + term + ", on its disk is " + hardState(self));
        committed
                .tailMap(log.floor().index(), false)
                .forEach((index, epoch) -> violations.check(
                        committedIn.getOrDefault(index, 0L) >= term
                                || log.epochAt(index).equals(OptionalLong.of(epoch)),
                        "leader completeness",
                        () -> self + " leads in term " + term + " without the committed " + index + "." + epoch
                                + ", it has " + log.epochAt(index)));
        if (committedIn.getOrDefault(committedTo(), 0L) > term) {
            // A later leader has already committed entries. Its log cannot be compared with theirs.
            return;
        }
        NavigableMap<Long, Long> suffix = new TreeMap<>();
        for (long index = Math.max(committedTo(), log.floor().index()) + 1; index <= log.lastIndex(); index++) {
            suffix.put(index, log.epochAt(index).orElseThrow());
        }
        elections.put(term, suffix);
    }

    private void commits(PeerId self, Progress progress, long index, LogView log) {
        long term = log.epochAt(index).orElse(-1);
        Long known = committed.get(index);
        if (known == null && index > startedAt) {
            // The leader counts by the membership of the last poll, because it changes the members after it commits.
            Membership membership =
                    server(self).before.map(Progress::membership).orElse(progress.membership());
            Set<PeerId> holders = membership.members().keySet().stream()
                    .filter(member -> holds(member, index, term))
                    .collect(Collectors.toSet());
            violations.check(
                    ProtocolInvariants.isMajority(membership, holders),
                    "state machine safety",
                    () -> self + " commits " + index + "." + term + ", which is on the disks of " + holders);
            committed.put(index, term);
            committedIn.put(index, progress.epoch());
        }
        violations.check(
                known == null || known == term,
                "state machine safety",
                () -> self + " commits " + index + "." + term + ", before it was of term " + known);
    }

    private boolean holds(PeerId voter, long index, long term) {
        Log disk = durable.apply(voter);
        Server server = server(voter);
        return Math.max(
                                server.lostTo,
                                Math.max(server.snapshotIndex, disk.floor().index()))
                        >= index
                || disk.epochAt(index).equals(OptionalLong.of(term));
    }

    @Override
    public void leaves(PeerId from, PeerId to, Message message) {
        Server server = server(from);
        HardState disk = hardState(from);
        violations.check(
                disk.term() >= message.term(),
                "durability",
                () -> message + " leaves " + from + ", on its disk is " + disk);
        violations.check(
                message.term() >= server.termShown,
                "term",
                () -> message + " leaves " + from + ", which was in term " + server.termShown);
        server.termShown = Math.max(server.termShown, message.term());
        if (message instanceof Message.ElectionRequest && !(message instanceof Message.RequestPreVote)) {
            votes(from, from, message, disk);
        } else if (message instanceof Message.VoteReply reply && reply.granted()) {
            votes(from, to, message, disk);
        } else if (message instanceof Message.AppendAccepted accepted) {
            checkAccepted(from, to, accepted);
        } else if (message instanceof Message.SnapshotInstalled installed) {
            checkDurable(from, installed.index(), message);
        }
    }

    private void votes(PeerId voter, PeerId candidate, Message message, HardState disk) {
        violations.check(
                disk.term() > message.term() || disk.vote().equals(Optional.of(candidate)),
                "durability",
                () -> message + " leaves " + voter + ", on its disk is " + disk);
        PeerId other = votes.putIfAbsent(voter + " in term " + message.term(), candidate);
        violations.check(
                other == null || other.equals(candidate),
                "one vote",
                () -> voter + " votes for " + candidate + " in term " + message.term() + " after " + other);
    }

    private void checkAccepted(PeerId from, PeerId leader, Message.AppendAccepted accepted) {
        if (hardState(from).term() > accepted.term()) {
            // One write may contain both the entry and its replacement by a later leader.
            return;
        }
        checkDurable(from, accepted.match(), accepted);
        OptionalLong there = durable.apply(from).epochAt(accepted.match());
        OptionalLong promised = termInLogOfLeader(accepted.term(), accepted.match());
        violations.check(
                there.isEmpty() || promised.isEmpty() || there.equals(promised),
                "durability",
                () -> accepted + " leaves " + from + ", on its disk is term " + there + " there, in the log of "
                        + leader + " " + promised);
    }

    /** Returns the term of the entry at this index in the log of that term's leader, if it is known. */
    private OptionalLong termInLogOfLeader(long term, long index) {
        NavigableMap<Long, Long> elected = elections.get(term);
        if (elected == null || elected.isEmpty()) {
            return OptionalLong.empty();
        }
        if (index > elected.lastKey()) {
            return OptionalLong.of(term);
        }
        Long epoch = index < elected.firstKey() ? committed.get(index) : elected.get(index);
        return epoch == null ? OptionalLong.empty() : OptionalLong.of(epoch);
    }

    private void checkDurable(PeerId from, long index, Message message) {
        long snapshot = server(from).snapshotIndex;
        violations.check(
                Math.max(durable.apply(from).lastIndex(), snapshot) >= index,
                "durability",
                () -> message + " leaves " + from + ", on its disk are entries to "
                        + durable.apply(from).lastIndex() + " and a snapshot to " + snapshot);
    }

    private HardState hardState(PeerId self) {
        return durable.apply(self).hardState().map(HardState::decode).orElse(HardState.INITIAL);
    }

    private long committedTo() {
        return Math.max(startedAt, committed.isEmpty() ? 0 : committed.lastKey());
    }

    private Server server(PeerId self) {
        return servers.computeIfAbsent(self, _ -> new Server());
    }
}

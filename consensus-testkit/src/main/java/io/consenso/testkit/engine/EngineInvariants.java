// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.testkit.engine;

import io.consenso.Membership;
import io.consenso.PeerId;
import io.consenso.Role;
import io.consenso.SnapshotMeta;
import io.consenso.engine.Engine;
import io.consenso.engine.EngineFactory;
import io.consenso.engine.Progress;
import io.consenso.engine.Ready;
import io.consenso.spi.Entry;
import io.consenso.spi.Log;
import io.consenso.spi.LogView;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiPredicate;
import java.util.function.Function;

/**
 * Checks the invariants of consensus at each poll of an engine. It observes all replicas of a group and their disks.
 *
 * <ul>
 *   <li><b>agreement</b>: all replicas report the same kind and payload as committed at an index, also after restarts
 *   <li><b>quorum</b>: when an index is first reported as committed, a quorum of the voters has the entry or a
 *       snapshot on disk; during a change of the members, a quorum of the old or of the new voters
 *   <li><b>data</b>: when an index is first reported as committed, a replica that is no witness has its commands on disk
 *   <li><b>no hole</b>: the log contains all committed entries that are not compacted
 *   <li><b>order</b>: compacted &lt;= snapshot &lt;= committed &lt;= last
 *   <li><b>validity</b>: committed commands were proposed, and more often than they were refused
 *   <li><b>one leader</b>: only one replica leads an epoch, and only between two of its restarts
 *   <li><b>monotony</b>: epoch and commit index of a replica do not decrease before it restarts. After a restart its
 *       epoch is not below one that it has led, and its commit index may start at the snapshot.
 *   <li><b>reads</b>: each read is granted at most once, at or above the highest index that was committed when it was
 *       requested
 *   <li><b>membership</b>: a replica uses a membership that is committed or in its log, and all replicas and snapshots
 *       agree on the membership at each committed index
 *   <li><b>polls</b>: batch numbers increase by one, and a poll without new inputs returns nothing
 *   <li><b>rest</b>: an engine without work does not request ticks all the time
 * </ul>
 *
 * <p>A violation is an {@link AssertionError} that names the invariant; see {@link Violations}.
 *
 * @param <M> the engines' messages
 */
public final class EngineInvariants<M> implements EngineObserver<M> {
    private static final int IDLE_POLLS_MAX = 50;

    private final Function<PeerId, ? extends Log> durable;
    private final Violations violations = new Violations();
    private final Map<PeerId, ObservedReplica> observedReplicas = new LinkedHashMap<>();
    private final NavigableMap<Long, Entry> committed = new TreeMap<>();
    private final Map<Long, String> leaders = new HashMap<>();
    private final ProposalCounts tally = new ProposalCounts();
    private final CommittedMemberships memberships = new CommittedMemberships();
    private BiPredicate<Membership, Set<PeerId>> quorum = ProtocolInvariants.<M>none()::isQuorum;
    private long startedAt;
    private long committedMax;

    /** Creates the invariants, given the log of each replica that certainly survives a power failure. */
    public EngineInvariants(Function<PeerId, ? extends Log> durable) {
        this.durable = durable;
    }

    /** Sets which replicas choose an entry by storing it. Default: any majority of the voters. */
    public EngineInvariants<M> quorum(BiPredicate<Membership, Set<PeerId>> isQuorum) {
        quorum = isQuorum;
        return this;
    }

    /** Returns the violations. */
    public Violations violations() {
        return violations;
    }

    /** Returns the highest index that any replica has reported as committed. */
    public long committedTo() {
        return Math.max(startedAt, committedMax);
    }

    /** Returns the members of the group at a committed index. */
    public Membership membershipAt(long index) {
        return memberships
                .at(index)
                .orElseThrow(() -> new IllegalStateException("no membership at " + index + ": " + memberships));
    }

    /** Returns the committed entries up to this index, including compacted ones. */
    public List<Entry> committed(long toInclusive) {
        return List.copyOf(committed.headMap(toInclusive, true).values());
    }

    @Override
    public void booted(PeerId self, EngineFactory.Boot boot) {
        ObservedReplica before = observedReplicas.get(self);
        ObservedReplica observed = new ObservedReplica(self, before, boot);
        observedReplicas.put(self, observed);
        memberships.started(observed.membership);
        if (before == null) {
            startedAt = Math.max(startedAt, observed.snapshotIndex);
            // Entries that were on disk before the first start count as proposed.
            boot.log()
                    .entries(boot.log().firstIndex(), Long.MAX_VALUE, Long.MAX_VALUE)
                    .forEach(tally::foundOnDisk);
        }
    }

    @Override
    public void ticked(PeerId self, long nowNanos) {
        ObservedReplica observed = observed(self);
        observed.now = nowNanos;
        observed.hasInput = true;
    }

    @Override
    public void received(PeerId self, PeerId from, M message) {
        isTold(self);
    }

    @Override
    public void proposed(PeerId self, List<Engine.Proposal> proposals) {
        ObservedReplica observed = isTold(self);
        for (Engine.Proposal proposal : proposals) {
            observed.proposals.put(proposal.id(), proposal.payload());
            tally.proposed(proposal.payload());
        }
    }

    @Override
    public void readAsked(PeerId self, long readId) {
        ObservedReplica observed = isTold(self);
        observed.reads.put(readId, committedTo());
    }

    @Override
    public void forgotten(PeerId self, PeerId peer) {
        isTold(self);
    }

    @Override
    public void disconnected(PeerId self, PeerId peer) {
        isTold(self);
    }

    @Override
    public void persisted(PeerId self, long batch) {
        isTold(self);
    }

    private ObservedReplica isTold(PeerId self) {
        ObservedReplica observed = observed(self);
        observed.hasInput = true;
        observed.idlePolls = 0;
        return observed;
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
        ObservedReplica observed = isTold(self);
        observed.snapshotIndex = Math.max(observed.snapshotIndex, meta.index());
        if (meta.index() > committedTo()) {
            throw violated(
                    "agreement",
                    observed + " has a snapshot of " + meta.index() + ", committed anywhere is " + committedTo());
        }
        if (!Optional.of(meta.membership()).equals(memberships.at(meta.index()))) {
            throw violated(
                    "membership",
                    observed + " has a snapshot with " + meta.membership() + " at " + meta.index() + ", known are "
                            + memberships);
        }
    }

    @Override
    public void diskLost(PeerId self) {
        ObservedReplica observed = observedReplicas.get(self);
        if (observed != null) {
            observed.lostTo = Math.max(observed.lostTo, durable.apply(self).lastIndex());
            observed.epochLed = 0;
        }
    }

    @Override
    public void polled(PeerId self, Ready<M> ready, LogView log) {
        ObservedReplica observed = observed(self);
        Progress progress = ready.progress();
        checkPoll(observed, ready);
        checkMonotony(observed, progress);
        checkCommitted(observed, progress, log);
        checkOrder(observed, progress, log);
        checkLeader(observed, progress);
        checkAnswers(observed, progress);
        if (!memberships.isRight(self, progress, log)) {
            throw violated(
                    "membership",
                    observed + " uses " + progress.membership() + " of "
                            + progress.membership().index() + ", committed are " + memberships);
        }
        observed.membership = progress.membership();
        checkRest(observed, ready);
    }

    private void checkPoll(ObservedReplica observed, Ready<M> ready) {
        boolean writes = !ready.persist().isEmpty();
        if (ready.batch() != observed.batch + (writes ? 1 : 0)) {
            throw violated("polls", observed + " numbers its batch " + ready.batch() + " after " + observed.batch);
        }
        if (!observed.hasInput && !isSilent(ready)) {
            throw violated("polls", observed + " had no input since the last poll, and returns " + ready);
        }
        observed.batch = ready.batch();
        observed.hasInput = false;
    }

    private static boolean isSilent(Ready<?> ready) {
        return ready.persist().isEmpty()
                && ready.sendNow().isEmpty()
                && ready.sendAfterPersist().isEmpty()
                && !ready.progress().hasAnswers();
    }

    private void checkMonotony(ObservedReplica observed, Progress progress) {
        if (progress.epoch() < Math.max(observed.epoch, observed.epochLed)) {
            throw violated(
                    "monotony",
                    observed + " falls to epoch " + progress.epoch() + " from " + observed.epoch + ", led in "
                            + observed.epochLed);
        }
        if (progress.commitIndex() < observed.commit) {
            throw violated(
                    "monotony",
                    observed + " falls to commit index " + progress.commitIndex() + " from " + observed.commit);
        }
        observed.epoch = progress.epoch();
    }

    private void checkCommitted(ObservedReplica observed, Progress progress, LogView log) {
        if (log.floor().index() > committedTo()) {
            throw violated(
                    "agreement",
                    observed + " compacted to " + log.floor().index() + ", committed anywhere is " + committedTo());
        }
        long next = Math.max(observed.commit, log.floor().index()) + 1;
        if (next <= progress.commitIndex()) {
            for (Entry entry : log.entries(next, progress.commitIndex() + 1, Long.MAX_VALUE)) {
                checkNoHole(observed, entry.index() == next, next);
                commits(observed, entry);
                next++;
            }
            checkNoHole(observed, next > progress.commitIndex(), next);
        }
        observed.commit = progress.commitIndex();
    }

    private void checkNoHole(ObservedReplica observed, boolean isThere, long index) {
        if (!isThere) {
            throw violated("no hole", observed + " reports " + index + " committed, its log lacks it");
        }
    }

    private void commits(ObservedReplica observed, Entry stored) {
        Entry entry = stored.kind() == Entry.Kind.OMITTED ? withCommands(observed, stored) : stored;
        // A replica can learn several changes at once. The members before the entry decide, not those that it knew.
        Membership membership = memberships.at(entry.index() - 1).orElse(observed.membership);
        memberships.committed(entry);
        Entry known = committed.get(entry.index());
        if (known != null) {
            if (!isSame(known, entry)) {
                throw violated("agreement", observed + " reports " + entry + " committed, before it was " + known);
            }
            return;
        }
        if (entry.index() <= startedAt) {
            return;
        }
        Set<PeerId> holders = new TreeSet<>();
        for (PeerId voter : membership.members().keySet()) {
            if (holds(voter, entry)) {
                holders.add(voter);
            }
        }
        if (!quorum.test(membership, holders)) {
            throw violated(
                    "quorum", observed + " commits " + entry + " of " + membership + ", on disk it is on " + holders);
        }
        committed.put(entry.index(), entry);
        committedMax = Math.max(committedMax, entry.index());
        if (!tally.committed(entry)) {
            throw violated("validity", observed + " commits " + entry + ", which was not proposed or was refused");
        }
    }

    /** Returns the entry that a witness has stored without commands. */
    private Entry withCommands(ObservedReplica observed, Entry omitted) {
        Optional<Entry> full = Optional.ofNullable(committed.get(omitted.index()))
                .or(() -> observedReplicas.keySet().stream()
                        .flatMap(peer -> durable.apply(peer).entries(omitted.index(), omitted.index() + 1, 1).stream())
                        .filter(entry -> entry.epoch() >= omitted.epoch() && entry.kind() != Entry.Kind.OMITTED)
                        .findFirst());
        if (full.isEmpty() && omitted.index() > startedAt) {
            throw violated("data", observed + " commits " + omitted + ", no disk has its commands");
        }
        return full.orElse(omitted);
    }

    private boolean holds(PeerId voter, Entry entry) {
        ObservedReplica observed = observedReplicas.get(voter);
        long covered = observed == null ? 0 : Math.max(observed.snapshotIndex, observed.lostTo);
        Log disk = durable.apply(voter);
        if (Math.max(covered, disk.floor().index()) >= entry.index()) {
            return true;
        }
        try {
            List<Entry> there = disk.entries(entry.index(), entry.index() + 1, 1);
            return !there.isEmpty() && isSame(there.getFirst(), entry);
        } catch (UncheckedIOException _) {
            // The entry was damaged after it was written.
            return true;
        }
    }

    private static boolean isSame(Entry one, Entry other) {
        return one.forWitness().kind() == other.forWitness().kind()
                && (one.kind() != other.kind() || one.payload().equals(other.payload()));
    }

    private void checkOrder(ObservedReplica observed, Progress progress, LogView log) {
        long floor = log.floor().index();
        if (floor > observed.snapshotIndex
                || observed.snapshotIndex > progress.commitIndex()
                || progress.commitIndex() > log.lastIndex()) {
            throw violated(
                    "order",
                    observed + ": compacted " + floor + ", snapshot " + observed.snapshotIndex + ", committed "
                            + progress.commitIndex() + ", last " + log.lastIndex());
        }
        Progress.Fetch fetch = progress.fetch().orElse(null);
        if (fetch != null && fetch.meta().index() > committedTo()) {
            throw violated("agreement", observed + " wants " + fetch + ", committed anywhere is " + committedTo());
        }
    }

    private void checkLeader(ObservedReplica observed, Progress progress) {
        if (progress.role() == Role.LEADER) {
            observed.epochLed = progress.epoch();
            String leader = leaders.putIfAbsent(progress.epoch(), observed.name());
            if (leader != null && !leader.equals(observed.name())) {
                throw violated(
                        "one leader",
                        observed.name() + " leads in epoch " + progress.epoch() + ", and so did " + leader);
            }
        }
    }

    private void checkAnswers(ObservedReplica observed, Progress progress) {
        for (long id : progress.refused()) {
            var payload = observed.proposals.remove(id);
            if (payload == null) {
                throw violated("validity", observed + " refuses " + id + ", which is not open");
            }
            if (!tally.refused(payload)) {
                throw violated("validity", observed + " refuses " + id + ", which is committed: " + payload);
            }
        }
        for (long id : progress.readsRefused()) {
            observed.reads.remove(id);
        }
        for (Progress.ReadGrant grant : progress.reads()) {
            Long atLeast = observed.reads.remove(grant.readId());
            if (atLeast == null) {
                throw violated("reads", observed + " grants " + grant + ", which is not open");
            }
            if (grant.atIndex() < atLeast || grant.atIndex() > committedTo()) {
                throw violated(
                        "reads",
                        observed + " grants " + grant + "; committed when asked was " + atLeast + ", now "
                                + committedTo());
            }
        }
    }

    private void checkRest(ObservedReplica observed, Ready<M> ready) {
        observed.idlePolls = isSilent(ready) && ready.wakeAtNanos() <= observed.now ? observed.idlePolls + 1 : 0;
        if (observed.idlePolls > IDLE_POLLS_MAX) {
            throw violated(
                    "rest",
                    observed + " asks at " + observed.now + " to be woken at " + ready.wakeAtNanos()
                            + " over and over and does nothing");
        }
    }

    private ObservedReplica observed(PeerId self) {
        ObservedReplica observed = observedReplicas.get(self);
        if (observed == null) {
            throw new IllegalStateException(self + " was not seen to boot");
        }
        return observed;
    }

    private AssertionError violated(String invariant, String seen) {
        return violations.record(invariant, seen + System.lineSeparator() + describe());
    }

    private String describe() {
        List<String> lines = new ArrayList<>();
        for (ObservedReplica observed : observedReplicas.values()) {
            lines.add("  " + observed + ", on disk to "
                    + durable.apply(observed.self).lastIndex());
        }
        return String.join(System.lineSeparator(), lines);
    }
}

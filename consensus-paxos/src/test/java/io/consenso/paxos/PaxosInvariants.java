// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.paxos;

import io.consenso.Membership;
import io.consenso.PeerId;
import io.consenso.Role;
import io.consenso.SnapshotMeta;
import io.consenso.engine.EngineFactory;
import io.consenso.engine.Progress;
import io.consenso.engine.Ready;
import io.consenso.paxos.internal.log.HardState;
import io.consenso.paxos.internal.wire.Ballot;
import io.consenso.paxos.internal.wire.Message;
import io.consenso.spi.Entry;
import io.consenso.spi.Log;
import io.consenso.spi.LogView;
import io.consenso.testkit.engine.EngineObserver;
import io.consenso.testkit.engine.Violations;
import java.io.UncheckedIOException;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.IntUnaryOperator;
import java.util.function.Predicate;

/**
 * Checks the invariants of Multi-Paxos and the order of durability after each event. It sees all replicas. A
 * <i>vote</i> is a record on an acceptor's disk. A value is <i>chosen</i> when a phase 2 quorum has voted for it under
 * one ballot, not necessarily at the same time.
 *
 * <ul>
 *   <li><b>one choice</b>: at most one value is chosen in a slot
 *   <li><b>promise</b>: the promised ballot of an acceptor never decreases, across restarts, and is at least the ballot
 *       of each of its records
 *   <li><b>acceptance</b>: no acceptor votes, or reports a vote, below its promise; it may store only chosen values
 *       there
 *   <li><b>one value</b>: all records and messages with the same slot and ballot have the same value
 *   <li><b>one owner</b>: a ballot is used only by the member whose number and life it contains, and only since one
 *       start of its engine
 *   <li><b>chosen value</b>: if a value is chosen in a slot, proposals of higher ballots in this slot have the same
 *       value
 *   <li><b>learning</b>: a value is chosen before any replica treats it as chosen, reports it as chosen, compacts it or
 *       covers it by a snapshot; a leader whose own proposal lost sends no watermark that covers it
 *   <li><b>order</b>: compacted &lt;= snapshot &lt;= chosen; none of them decreases; the stored watermark covers only
 *       records of chosen values
 *   <li><b>durability</b>: the promise, votes or slots that a message reports are on disk when the message is sent
 *   <li><b>proposal</b>: a leader has completed phase 1 and knows the log as far as any replica that promised; above
 *       that, it proposes the value with the highest ballot that a phase 1 quorum reported
 *   <li><b>evidence</b>: a promise reports every vote in its range below its ballot, with the vote's highest ballot,
 *       and its pieces leave no gap
 *   <li><b>votes kept</b>: only compaction deletes a record, and the ballot of a record never decreases, across
 *       restarts
 *   <li><b>members</b>: all replicas report the same members for a slot, and new voters decide only alpha slots after
 *       they were chosen
 * </ul>
 *
 * <p>It does not check leases. {@link io.consenso.testkit.engine.EngineInvariants} checks the
 * invariants of all engines.
 */
final class PaxosInvariants implements EngineObserver<Message> {
    private final Function<PeerId, ? extends Log> durable;
    private final Violations violations = new Violations();
    private final SlotLedger ledger = new SlotLedger(violations);
    private final AcceptorInvariants acceptors = new AcceptorInvariants(violations, ledger);
    private final BallotOwners owners = new BallotOwners();
    private final Map<PeerId, PaxosReplica> replicas = new HashMap<>();
    private IntUnaryOperator q1 = voters -> voters / 2 + 1;
    private IntUnaryOperator q2 = voters -> voters % 2 == 0 && voters >= 4 ? voters / 2 : voters / 2 + 1;
    private SlotVoters voters = new SlotVoters(PaxosOptions.defaults().slotsMax());
    private long learnedTo;
    private long startedAt;

    /**
     * Creates the checks. {@code durable} returns the log, with hard state, that certainly survives a power failure of
     * a replica.
     */
    PaxosInvariants(Function<PeerId, ? extends Log> durable) {
        this.durable = durable;
    }

    /**
     * Sets the sizes of phase 1 and phase 2 quorums as functions of the number of voters. Default: a majority in phase
     * 1; in phase 2 also a majority, or half of an even number.
     */
    PaxosInvariants quorums(IntUnaryOperator q1OfN, IntUnaryOperator q2OfN) {
        q1 = q1OfN;
        q2 = q2OfN;
        count();
        return this;
    }

    /** Sets after how many slots new voters decide. */
    PaxosInvariants alpha(int slots) {
        voters = new SlotVoters(slots);
        return this;
    }

    Violations violations() {
        return violations;
    }

    @Override
    public void booted(PeerId self, EngineFactory.Boot boot) {
        boolean isFirst = !replicas.containsKey(self);
        PaxosReplica replica = replica(self);
        reports(self, boot.snapshot().map(SnapshotMeta::membership).orElse(boot.initial()));
        if (isFirst) {
            startedAt =
                    Math.max(startedAt, boot.snapshot().map(SnapshotMeta::index).orElse(0L));
            ledger.startsAt(startedAt);
            found(self, boot.log());
        } else {
            acceptors.checkRestart(replica, boot);
        }
        replica.boots(boot, durable.apply(self));
        replica.recordsOnDisk.forEach((slot, ballot) -> ledger.votes(self, slot, ballot));
    }

    /** Records the votes that were in the log before the checks began. */
    private void found(PeerId self, LogView log) {
        try {
            log.entries(log.firstIndex(), Long.MAX_VALUE, Long.MAX_VALUE).forEach(entry -> ledger.writes(self, entry));
        } catch (UncheckedIOException _) {
            // The record is damaged. Another replica may still have it.
            return;
        }
    }

    private void reports(PeerId self, Membership membership) {
        if (membership.index() == 0 && !membership.contains(self)) {
            // A replica with a new storage is not one of the founding members, even if its name is.
            return;
        }
        int before = voters.all().size();
        Optional<String> contradiction = voters.add(membership);
        violations.check(
                contradiction.isEmpty(),
                "members",
                () -> self + " reports " + membership + " of slot " + membership.index() + "; " + contradiction.get());
        if (voters.all().size() > before) {
            count();
        }
    }

    private void count() {
        voters.all().forEach((first, there) -> ledger.counts(first, there, q2.applyAsInt(there.size())));
    }

    @Override
    public void received(PeerId self, PeerId from, Message message) {
        PaxosReplica replica = replica(self);
        if (message instanceof Message.Prepare prepare) {
            replica.isAsked(from, prepare);
        } else if (message instanceof Message.Promise promise) {
            Candidacy candidacy = replica.candidacies.get(promise.ballot());
            if (candidacy != null) {
                candidacy.receives(from, promise);
            }
        }
    }

    @Override
    public void forgotten(PeerId self, PeerId peer) {
        replica(self).candidacies.values().forEach(candidacy -> candidacy.forgets(peer));
    }

    @Override
    public void persisted(PeerId self, long batch) {
        replica(self).finishes(batch).forEach(entry -> ledger.votes(self, entry.index(), entry.epoch()));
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
        PaxosReplica replica = replica(self);
        violations.check(
                meta.index() <= Math.max(learnedTo, startedAt),
                "learning",
                () -> replica + " has a snapshot of " + meta.index() + ", chosen is known to " + learnedTo);
        ledger.proposed(meta.index(), meta.epoch())
                .ifPresent(entry -> learns(self, entry, " has a snapshot that ends with "));
        replica.snapshot = Math.max(replica.snapshot, meta.index());
    }

    /** Forgets the promise and the votes of the replica. It may vote again when the other replicas have admitted it. */
    @Override
    public void diskLost(PeerId self) {
        replica(self).losesDisk();
        ledger.loses(self, Math.max(learnedTo, startedAt));
    }

    @Override
    public void polled(PeerId self, Ready<Message> ready, LogView log) {
        PaxosReplica replica = replica(self);
        Progress progress = ready.progress();
        if (!progress.membership().equals(replica.reported)) {
            reports(self, progress.membership());
        }
        replica.reported = progress.membership();
        long promisedBefore = replica.written.promised();
        ready.sendNow().forEach(send -> prepares(replica, send));
        ready.sendAfterPersist().forEach(send -> prepares(replica, send));
        if (progress.role() == Role.LEADER && replica.leads != progress.epoch()) {
            leads(replica, progress);
        }
        ready.persist().entries().forEach(entry -> proposes(replica, entry));
        acceptors.checkWrite(replica, ready, log);
        ready.sendNow().forEach(send -> sends(replica, send, ready, log, promisedBefore));
        ready.sendAfterPersist().forEach(send -> sends(replica, send, ready, log, promisedBefore));
        if (!ready.persist().isEmpty()) {
            replica.writes(ready.batch(), ready.persist());
        }
        checkOrder(replica, progress, log);
        learns(replica, progress.commitIndex(), log);
        acceptors.checkWatermark(replica, ready, log);
        boolean compacted = log.floor().index() > replica.floor;
        replica.polled(progress.commitIndex(), log.floor().index());
        if (compacted) {
            prune(progress.membership());
        }
    }

    // Ballots and proposals.

    private void prepares(PaxosReplica replica, Ready.Send<Message> send) {
        if (send.message() instanceof Message.Prepare prepare) {
            replica.candidacy(prepare.ballot()).asks(send.to(), prepare.from());
        }
    }

    /** Call this when another replica can know the ballot. A ballot that a crash kept from the disk was never used. */
    private void uses(PaxosReplica replica, long ballot, Object how) {
        Optional<String> other = owners.uses(replica.self, replica.boot, ballot);
        violations.check(
                other.isEmpty(),
                "one owner",
                () -> replica + " since start " + replica.boot + " says " + how + "; the ballot is used by "
                        + other.get());
    }

    private void leads(PaxosReplica replica, Progress progress) {
        long ballot = progress.epoch();
        replica.leads = ballot;
        violations.check(
                replica.candidacy(ballot)
                        .isWon(
                                isElected(replica, progress.commitIndex() + 1),
                                Math.max(replica.chosen, progress.commitIndex())),
                "proposal",
                () -> replica + " leads under " + Ballot.toString(ballot) + " and knows the log to "
                        + progress.commitIndex() + " after "
                        + replica.candidacy(ballot).describe(0));
        HardState disk = hardState(replica.self);
        violations.check(
                disk.promised() >= ballot,
                "durability",
                () -> replica + " leads under " + Ballot.toString(ballot) + ", on its disk is " + disk);
        uses(replica, ballot, "that it leads");
    }

    /** Checks only the first proposal in a slot. The invariant "one value" covers its repetitions. */
    private void proposes(PaxosReplica replica, Entry entry) {
        Candidacy candidacy = replica.candidacies.get(entry.epoch());
        if (candidacy == null || !candidacy.isFresh(entry.index())) {
            return;
        }
        candidacy.proposes(entry.index());
        Long ballot = replica.records.get(entry.index());
        Entry own = ballot == null || ballot >= entry.epoch()
                ? null
                : ledger.proposed(entry.index(), ballot).orElse(null);
        violations.check(
                entry.index() > replica.chosen && candidacy.allows(entry, own, isElected(replica, entry.index())),
                "proposal",
                () -> replica + " proposes " + SlotLedger.show(entry) + " after " + candidacy.describe(entry.index())
                        + ", itself " + own);
    }

    /** Returns whether peers elect the replica for a slot, together with itself. */
    private Predicate<Set<PeerId>> isElected(PaxosReplica replica, long slot) {
        return peers -> {
            Set<PeerId> all = new TreeSet<>(peers);
            all.add(replica.self);
            return voters.isQuorum(slot, all, q1);
        };
    }

    // What replicas send.

    private void sends(
            PaxosReplica replica, Ready.Send<Message> send, Ready<Message> ready, LogView log, long promisedBefore) {
        Message message = send.message();
        if (message instanceof Message.FromLeader fromLeader) {
            if (message instanceof Message.Accept accept) {
                accept.entries().forEach(entry -> sends(replica, accept, entry));
            }
            tells(replica, fromLeader, ready.progress());
        } else if (message instanceof Message.Promise promise) {
            acceptors.checkPromise(replica, send.to(), promise, ready, log);
        } else if (message instanceof Message.Accepted accepted) {
            violations.check(
                    accepted.ballot() >= promisedBefore,
                    "acceptance",
                    () -> replica + " says " + accepted + " after it promised " + Ballot.toString(promisedBefore));
        } else if (message instanceof Message.LearnReply reply) {
            tells(replica, reply);
        } else if (message instanceof Message.ReadProbeReply reply) {
            violations.check(
                    reply.last() >= replica.lastOnDisk,
                    "durability",
                    () -> replica + " says " + reply + ", its disk held slot " + replica.lastOnDisk);
        }
    }

    private void sends(PaxosReplica replica, Message.Accept accept, Entry entry) {
        violations.check(
                entry.epoch() == accept.ballot(), "one value", () -> replica + " says " + accept + " with " + entry);
        replica.candidacy(accept.ballot());
        proposes(replica, entry);
        ledger.says(replica.self, entry);
    }

    /** A replica that holds the leader's proposal treats it as chosen when the watermark covers it. */
    private void tells(PaxosReplica replica, Message.FromLeader message, Progress progress) {
        violations.check(
                message.watermark() <= progress.commitIndex(),
                "learning",
                () -> replica + " says " + message + ", and knows the log to " + progress.commitIndex());
        for (long slot : replica.candidacy(message.ballot()).tells(message.watermark())) {
            ledger.proposed(slot, message.ballot())
                    .ifPresent(entry -> learns(
                            replica.self, entry, " reports watermark " + message.watermark() + " and proposed "));
        }
    }

    private void tells(PaxosReplica replica, Message.LearnReply reply) {
        for (Entry entry : reply.entries()) {
            ledger.says(replica.self, entry);
            learns(replica.self, entry, " reports as chosen ");
        }
        for (Message.Run run : reply.same()) {
            for (long slot = run.first(); slot <= run.last(); slot++) {
                ledger.proposed(slot, run.ballot())
                        .ifPresent(entry -> learns(replica.self, entry, " reports as chosen, without the value, "));
            }
        }
    }

    // What is chosen.

    private void learns(PaxosReplica replica, long chosen, LogView log) {
        long next = Math.max(replica.chosen, log.floor().index()) + 1;
        if (next <= chosen) {
            for (Entry entry : log.entries(next, chosen + 1, Long.MAX_VALUE)) {
                if (entry.index() != next) {
                    break;
                }
                learns(replica.self, entry, " takes for chosen ");
                next++;
            }
            long hole = next;
            violations.check(
                    hole > chosen, "learning", () -> replica + " takes " + chosen + " for chosen and lacks " + hole);
        }
        learnedTo = Math.max(learnedTo, chosen);
    }

    private void learns(PeerId self, Entry entry, String how) {
        ledger.learns(self, entry, how);
    }

    private void checkOrder(PaxosReplica replica, Progress progress, LogView log) {
        long floor = log.floor().index();
        long chosen = progress.commitIndex();
        violations.check(
                floor <= replica.snapshot && replica.snapshot <= chosen,
                "order",
                () -> replica + ": compacted " + floor + ", chosen " + chosen);
        violations.check(
                floor >= replica.floor && chosen >= replica.chosen,
                "order",
                () -> replica + ", compacted " + replica.floor + ", falls to " + floor + " and " + chosen);
        violations.check(
                progress.epoch() == replica.written.promised(),
                "promise",
                () -> replica + " shows " + Ballot.toString(progress.epoch()));
    }

    private void prune(Membership members) {
        long floor = Long.MAX_VALUE;
        for (PeerId peer : members.members().keySet()) {
            floor = Math.min(floor, replica(peer).floor);
        }
        ledger.prune(floor);
    }

    // What leaves.

    @Override
    public void leaves(PeerId from, PeerId to, Message message) {
        PaxosReplica replica = replica(from);
        if (message instanceof Message.FromLeader fromLeader) {
            uses(replica, fromLeader.ballot(), fromLeader);
        } else if (message instanceof Message.Prepare prepare) {
            HardState disk = checkPromised(replica, prepare);
            uses(replica, prepare.ballot(), prepare);
            violations.check(
                    Ballot.of(Ballot.round(prepare.ballot()), Ballot.member(prepare.ballot()), disk.incarnation())
                            == prepare.ballot(),
                    "one owner",
                    () -> prepare + " leaves " + replica + ", on its disk is " + disk);
        } else if (message instanceof Message.Promise promise) {
            checkPromised(replica, promise);
        } else if (message instanceof Message.Accepted accepted) {
            HardState disk = checkPromised(replica, accepted);
            violations.check(
                    accepted.chosen() <= Math.max(disk.watermark(), replica.covered()),
                    "durability",
                    () -> accepted + " leaves " + replica + ", on its disk is " + disk);
            accepted.slots().forEach(slots -> votes(replica, accepted, slots));
        } else if (message instanceof Message.ReadProbeReply reply) {
            long last = Math.max(durable.apply(from).lastIndex(), replica.covered());
            violations.check(
                    reply.last() <= last,
                    "durability",
                    () -> reply + " leaves " + replica + ", on its disk are records to " + last);
        }
    }

    private HardState checkPromised(PaxosReplica replica, Message.Balloted message) {
        HardState disk = hardState(replica.self);
        violations.check(
                disk.promised() >= message.ballot(),
                "durability",
                () -> message + " leaves " + replica + ", on its disk is " + disk);
        return disk;
    }

    /** One write may contain both the vote and a later vote that replaces it. */
    private void votes(PaxosReplica replica, Message.Accepted accepted, Message.Slots slots) {
        Log disk = durable.apply(replica.self);
        long covered = Math.max(replica.covered(), disk.floor().index());
        for (long slot = Math.max(slots.first(), covered + 1); slot <= slots.last(); slot++) {
            long index = slot;
            OptionalLong there = disk.epochAt(slot);
            violations.check(
                    there.orElse(0) == accepted.ballot()
                            || (there.orElse(0) > accepted.ballot()
                                    && (ledger.isPruned(slot)
                                            || ledger.hasWritten(replica.self, slot, accepted.ballot()))),
                    "durability",
                    () -> accepted + " leaves " + replica + ", on its disk is in slot " + index + " a record of "
                            + there);
        }
        for (long slot = slots.first(); slot <= slots.last(); slot++) {
            if (ledger.hasWritten(replica.self, slot, accepted.ballot())) {
                ledger.votes(replica.self, slot, accepted.ballot());
            }
        }
    }

    private HardState hardState(PeerId self) {
        return PaxosReplica.decode(durable.apply(self).hardState());
    }

    private PaxosReplica replica(PeerId self) {
        return replicas.computeIfAbsent(self, PaxosReplica::new);
    }
}

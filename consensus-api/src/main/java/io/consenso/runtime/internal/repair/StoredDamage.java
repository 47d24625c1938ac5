// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.repair;

import io.consenso.LogPosition;
import io.consenso.Membership;
import io.consenso.PeerId;
import io.consenso.SnapshotMeta;
import io.consenso.engine.MembershipCodec;
import io.consenso.runtime.internal.core.log.GroupSetup;
import io.consenso.runtime.internal.core.log.ReplicaLog;
import io.consenso.runtime.internal.core.log.StoredState;
import io.consenso.runtime.internal.node.ReplicaContext;
import io.consenso.runtime.internal.snapshot.IntactSnapshots;
import io.consenso.spi.Entry;
import io.consenso.spi.LogView;
import io.consenso.spi.SnapshotStore;
import io.consenso.spi.Storage;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedSet;
import java.util.TreeSet;

/** Says what the storage of a replica lacks, and which members may have it. Loop lane only. */
public final class StoredDamage {
    private static final long READ_BYTES_MAX = 1 << 20;

    private final ReplicaContext context;
    private final GroupSetup<?> setup;
    private final StoredState stored;
    private final LogView log;
    private final IntactSnapshots snapshots;

    /** These entries, both ends included, were read or replaced. The storage may still count them as damaged. */
    private long intactFrom;

    private long intactTo = -1;

    /** The position of a damaged entry whose epoch a peer has reported. */
    private Optional<LogPosition> learned = Optional.empty();

    /**
     * The peers of a damaged replica.
     *
     * @param members the newest members that it can read
     * @param withData the other processes that may have the state
     */
    public record Peers(Membership members, SortedSet<PeerId> withData) {}

    public StoredDamage(ReplicaContext context, GroupSetup<?> setup, ReplicaLog log, IntactSnapshots snapshots) {
        this.context = context;
        this.setup = setup;
        stored = log.stored();
        this.log = log.tail();
        this.snapshots = snapshots;
    }

    /** Returns what is damaged, in one line. */
    String cause() {
        return reported()
                .map(Storage.Damage::cause)
                .orElseGet(
                        () -> "the snapshot of the entries up to " + log.floor().index() + " is missing");
    }

    private Optional<Storage.Damage> reported() {
        return snapshots.damage();
    }

    /** Returns whether the log is damaged, or the state that it was applied to. */
    public boolean isInLog() {
        return lastEntry() > log.floor().index() || snapshots.isStateDamaged();
    }

    /** Returns the last entry that may be damaged; at most the index of the floor if there is none. */
    long lastEntry() {
        long last = Math.min(
                log.lastIndex(), reported().map(Storage.Damage::lastEntry).orElse(0L));
        return intactFrom <= last && last <= intactTo ? intactFrom - 1 : last;
    }

    /** Records that the {@link #lastEntry} can be read. */
    void foundIntact(long index) {
        intactTo = index == intactFrom - 1 ? intactTo : index;
        intactFrom = index;
    }

    /** Records the lost epoch of the {@link #lastEntry}. */
    void learn(LogPosition position) {
        learned = Optional.of(position);
    }

    /** Trusts only the storage again, because a read has failed. */
    public void forgetFindings() {
        intactFrom = 0;
        intactTo = -1;
        learned = Optional.empty();
    }

    /** Returns the log, with the epoch that was {@linkplain #learn learned}. */
    LogView withLearnedEpoch() {
        return learned.<LogView>map(position -> new LogWithEpoch(log, position)).orElse(log);
    }

    private record LogWithEpoch(LogView log, LogPosition position) implements LogView {
        @Override
        public LogPosition floor() {
            return log.floor();
        }

        @Override
        public long lastIndex() {
            return log.lastIndex();
        }

        @Override
        public OptionalLong epochAt(long index) {
            return index == position.index() ? OptionalLong.of(position.epoch()) : log.epochAt(index);
        }

        @Override
        public List<Entry> entries(long from, long toExclusive, long bytesMax) {
            return log.entries(from, toExclusive, bytesMax);
        }
    }

    /**
     * Returns the last entry that a snapshot must contain to replace all that is lost. If the log continues after the
     * damage and its epoch is lost, this is the first intact entry: its epoch shows whether the rest of the log follows
     * the snapshot.
     */
    long neededIndex() {
        long last = lastEntry();
        if (last <= log.floor().index()) {
            return log.floor().index();
        }
        return knowsEpochAt(last) ? last : Math.min(last + 1, log.lastIndex());
    }

    private boolean knowsEpochAt(long index) {
        return EntryReports.epochAt(withLearnedEpoch(), index).isPresent();
    }

    /** Returns whether a state that contains this entry cannot replace what is lost, so a peer must send a snapshot. */
    boolean needsPeer(long applied) {
        return applied < neededIndex()
                || snapshots.isStateDamaged()
                || (applied > 0 && applied < snapshots.damagedDirectoryIndex());
    }

    /** Returns the last entry that the snapshot of a peer must contain. */
    long neededOfPeer(long applied) {
        return Math.max(Math.max(neededIndex(), applied), snapshots.damagedDirectoryIndex());
    }

    /** Returns whether a state that contains this entry, or else one of the peers, can replace what is lost. */
    public boolean isRepairable(long applied, Peers peers) {
        return setup.engine().canRepair()
                && (!needsPeer(applied) || !peers.withData().isEmpty());
    }

    /**
     * Returns the peers if the replica must be repaired before its engine starts.
     *
     * @param restored the snapshot that the state machine has restored
     * @throws IOException if the storage is damaged and cannot be repaired
     */
    public Optional<Peers> atStart(Optional<SnapshotMeta> restored) throws IOException {
        long applied = restored.map(SnapshotMeta::index).orElse(0L);
        boolean isReported = reported().isPresent();
        if (!isReported && applied >= log.floor().index()) {
            return Optional.empty();
        }
        Optional<Peers> peers = stored.founders().map(this::findPeers).filter(found -> isRepairable(applied, found));
        if (peers.isEmpty() && isReported) {
            throw beyondRepair();
        }
        return peers;
    }

    IOException beyondRepair() {
        return new IOException(
                "the data of " + context.name() + " is damaged, and no other member can replace it: " + cause());
    }

    /** Returns the peers in a group with these members. */
    public Peers peersIn(Membership members) {
        return peers(members, List.of());
    }

    private Peers peers(Membership members, List<PeerId> formerlyHeard) {
        SortedSet<PeerId> withData = new TreeSet<>(members.members().keySet());
        withData.addAll(formerlyHeard);
        withData.removeIf(peer -> peer.equals(context.self()) || (members.contains(peer) && members.isWitness(peer)));
        return new Peers(members, withData);
    }

    /** If the damage may hide a change of the members, the peers in the hard state count as well. */
    private Peers findPeers(Membership founders) {
        Optional<SnapshotMeta> snapshot = newestSnapshot();
        long known = snapshot.map(SnapshotMeta::index).orElse(0L);
        long hidden = Math.max(lastEntry(), log.floor().index());
        Membership members = snapshot.map(SnapshotMeta::membership).orElse(founders);
        Optional<Membership> logged = lastMembersAfter(Math.max(known, hidden));
        boolean isCertain = logged.isPresent() || known >= hidden;
        return peers(
                logged.orElse(members), isCertain ? List.of() : stored.counts().peers());
    }

    private Optional<Membership> lastMembersAfter(long index) {
        Optional<Membership> last = Optional.empty();
        long end = log.lastIndexToInspect() + 1;
        try {
            List<Entry> entries = log.entries(index + 1, end, READ_BYTES_MAX);
            while (!entries.isEmpty()) {
                for (Entry entry : entries) {
                    if (entry.kind() == Entry.Kind.MEMBERSHIP) {
                        last = Optional.of(MembershipCodec.decode(entry.payload()));
                    }
                }
                entries = log.entries(entries.getLast().index() + 1, end, READ_BYTES_MAX);
            }
            return last;
        } catch (UncheckedIOException _) {
            // The storage now reports this damage, too.
            return Optional.empty();
        }
    }

    private Optional<SnapshotMeta> newestSnapshot() {
        return snapshots.latestEvenIfDamaged().map(SnapshotStore.Stored::meta);
    }

    /** Returns positions that are committed, given the commit index that this replica has reached. */
    List<LogPosition> committed(long commitIndex) {
        List<LogPosition> committed = new ArrayList<>(List.of(log.floor()));
        newestSnapshot().ifPresent(meta -> committed.add(meta.position()));
        if (commitIndex > lastEntry()) {
            log.epochAt(commitIndex).ifPresent(epoch -> committed.add(new LogPosition(commitIndex, epoch)));
        }
        return committed;
    }
}

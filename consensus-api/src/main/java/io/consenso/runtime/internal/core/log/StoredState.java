// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.core.log;

import com.google.protobuf.InvalidProtocolBufferException;
import io.consenso.Bytes;
import io.consenso.ForeignText;
import io.consenso.Membership;
import io.consenso.PeerId;
import io.consenso.Version;
import io.consenso.internal.Varints;
import io.consenso.runtime.internal.node.ReplicaContext;
import io.consenso.runtime.internal.wire.EntryCodec;
import io.consenso.runtime.proto.Continuation;
import io.consenso.runtime.proto.GroupConfig;
import io.consenso.runtime.proto.JdkRecord;
import io.consenso.runtime.proto.Opponent;
import io.consenso.runtime.proto.OverruledReply;
import io.consenso.runtime.proto.RecordStage;
import io.consenso.runtime.proto.RuntimeState;
import io.consenso.runtime.proto.Verdict;
import io.consenso.spi.Log;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The stored hard state of a replica: the engine's hard state, the configuration of the group, and the founding
 * record. It is one record, so that it is written in the same batch as log entries. Loop lane only.
 */
public final class StoredState {
    private static final byte ENGINE_TAG = (RuntimeState.ENGINE_FIELD_NUMBER << 3) | 2;
    private static final byte WRITE_OFFSET_TAG = RuntimeState.WRITE_OFFSET_FIELD_NUMBER << 3;

    private final PeerId self;
    private final String engineName;
    private final WriteCounts counts;
    private final PeerStorages peers;
    private final boolean isRestored;
    private final List<Long> endingHistories;
    private Optional<Continuation> restore = Optional.empty();
    private long groupId;
    private volatile long storageId;
    private Optional<Bytes> engine;
    private Optional<GroupConfig> group;
    private Optional<GroupConfig> founding;
    private Optional<Membership> founders;
    private FoundingRecord record;

    private Optional<Verdict> verdict;
    private List<Opponent> opponents;
    private volatile List<OverruledReply> overruled;
    private JdkRecord jdk;
    private long copiedAt;
    private String rival;
    private Optional<Continuation> endedBy;
    private MemberKind kind;
    private Version version;
    private boolean changed;

    /** The encoded fields that an append does not change. Multi-Paxos has a new hard state with each append. */
    private byte[] cachedFields = {};

    /**
     * Decodes the stored state. Throws {@link IllegalArgumentException} if another engine has written the log.
     *
     * @param storageId the id of this storage; the stored state contains another one if this replica has continued the
     *     group alone
     */
    public StoredState(Optional<Bytes> stored, PeerId self, long storageId, String engineName) throws IOException {
        this.self = self;
        this.engineName = engineName;
        try {
            RuntimeState state = stored.isPresent()
                    ? RuntimeState.parseFrom(stored.get().toArray())
                    : RuntimeState.getDefaultInstance();
            engine =
                    state.hasEngine() ? Optional.of(Bytes.wrap(state.getEngine().toByteArray())) : Optional.empty();
            this.storageId = state.getStorageId() == 0 ? storageId : state.getStorageId();
            requireSameEngine(state.getEngineName());
            version = EntryCodec.fromProto(state.getVersion());
            counts = new WriteCounts(state);
            isRestored = state.getRestored();
            groupId = state.getGroupId();
            kind = state.getWitness() ? MemberKind.WITNESS : MemberKind.FULL;
            group = state.hasGroup() ? Optional.of(state.getGroup()) : Optional.empty();
            founding = state.hasFounding() ? Optional.of(state.getFounding()) : Optional.empty();
            founders = group.map(GroupSetup::foundersOf);
            record = decodeRecord(state, self, this.storageId);
            verdict = state.hasVerdict() ? Optional.of(state.getVerdict()) : Optional.empty();
            opponents = state.getOpponentsList();
            overruled = state.getOverruledList();
            jdk = state.getJdk();
            copiedAt = state.getCopiedAt();
            rival = state.getRival();
            endedBy = state.hasEndedBy() ? Optional.of(state.getEndedBy()) : Optional.empty();
            endingHistories = state.getEndingHistoriesList();
        } catch (InvalidProtocolBufferException e) {
            throw new IOException("cannot decode the group's hard state; the storage is damaged", e);
        }
        peers = new PeerStorages(self, this);
    }

    private static FoundingRecord decodeRecord(RuntimeState state, PeerId self, long storageId) throws IOException {
        try {
            FoundingRecord others = FoundingRecord.of(state.getPeersList(), state.getRecordStage());
            boolean namesSelf = !state.getJoined() && (state.hasGroup() || state.hasEngine() || others.isBound());
            return namesSelf
                    ? others.with(
                            self, new FoundingRecord.Ids(storageId, Set.copyOf(state.getReplacedStorageIdsList())))
                    : others;
        } catch (IllegalArgumentException e) {
            throw new IOException("the group's hard state contains an invalid peer id; the storage is damaged", e);
        }
    }

    /** Uses the fields in which every release has stored these facts, so that one decoder reads all of them. */
    private void encodeRecord(RuntimeState.Builder state) {
        boolean namesSelf = record.idOf(self) == storageId;
        state.addAllPeers(record.only(name -> !namesSelf || !name.equals(self))
                        .encode()
                        .getStoragesList())
                .addAllReplacedStorageIds(namesSelf ? record.lostOf(self) : Set.of())
                .setJoined(!namesSelf)
                .setRecordStage(record.stage());
    }

    /** Returns the hard state of a replica that has no data, and is another storage than its node for its peers. */
    public static Bytes emptyWithId(long storageId) {
        return Bytes.wrap(
                RuntimeState.newBuilder().setStorageId(storageId).build().toByteArray());
    }

    private void requireSameEngine(String writer) {
        if (!writer.isEmpty() && !writer.equals(engineName)) {
            throw new IllegalArgumentException("the log was written by the engine " + writer + " and cannot be read by "
                    + engineName + "; start the replica with " + writer + ", or with an empty storage in a new group");
        }
    }

    /** Returns whether this storage contains a backup, and no group was formed on it yet. */
    public boolean isRestored() {
        return isRestored && !isMember();
    }

    /** Returns the group that this replica has begun to form, until it is a member. */
    public Optional<GroupConfig> founding() {
        return founding;
    }

    /**
     * Binds this storage to one set of founders. Stored with the next write, so before any confirmation is sent. Otherwise
     * it could confirm two groups, and both could be formed.
     */
    public void beginFounding(GroupConfig config) {
        founding = Optional.of(config);
        changed = true;
    }

    /** Binds this storage to the record of these founders. Stored with the next write. */
    public void bind(GroupConfig config, FoundingRecord bound) {
        if (!bound.equals(record)) {
            beginFounding(config);
            revise(bound);
        }
    }

    public FoundingRecord record() {
        return record;
    }

    /** Replaces the record. Stored with the next write. */
    public void revise(FoundingRecord revised) {
        record = revised;
        peers.refresh();
        changed = true;
    }

    /** Returns how a majority has outvoted this replica, until it agrees again or has another state. */
    public Optional<Verdict> verdict() {
        return verdict;
    }

    /** Stored with the next write. */
    public void setVerdict(Optional<Verdict> standing) {
        changed |= !verdict.equals(standing);
        verdict = standing;
    }

    /** Returns the peers that differ from this replica and may be right. */
    public List<Opponent> opponents() {
        return opponents;
    }

    /** Stored with the next write. */
    public void setOpponents(List<Opponent> standing) {
        changed |= !opponents.equals(standing);
        opponents = standing;
    }

    /** Returns the replies of this replica that were overruled. Any thread. */
    public List<OverruledReply> overruled() {
        return overruled;
    }

    /** Stored with the next write. */
    public void setOverruled(List<OverruledReply> replies) {
        overruled = List.copyOf(replies);
        changed = true;
    }

    JdkRecord jdk() {
        return jdk;
    }

    /**
     * Sets what the next write of the hard state includes. It causes no write itself, because a new replica must keep an empty
     * storage until it has founded or joined a group.
     */
    void setJdk(JdkRecord running) {
        jdk = running;
    }

    /** Returns the index of the snapshot that this replica has fetched last, or 0 once a check has confirmed its state. */
    public long copiedAt() {
        return copiedAt;
    }

    /** Stored with the next write. */
    public void setCopiedAt(long index) {
        changed |= copiedAt != index;
        copiedAt = index;
    }

    /** Returns a member of the real group, if this replica has found out that it belongs to a second one. */
    public Optional<PeerId> rival() {
        return rival.isEmpty() ? Optional.empty() : Optional.of(PeerId.of(rival));
    }

    /** Stored with the next write. */
    public void setRival(PeerId member) {
        rival = member.value();
        changed = true;
    }

    /** Returns the take-over that has ended the history of this replica, if it has learned of one. */
    Optional<Continuation> endedBy() {
        return endedBy;
    }

    /** Stored with the next write. */
    public void setEndedBy(Continuation takeOver) {
        endedBy = Optional.of(takeOver);
        rival = takeOver.getReplica();
        changed = true;
    }

    void setKind(MemberKind started) {
        kind = started;
    }

    public MemberKind kind() {
        return kind;
    }

    /** Returns a description of each time that the group was restored, or continued with one replica. */
    public List<String> continuations() {
        return group.stream()
                .flatMap(config -> config.getContinuationsList().stream())
                .map(continuation -> ForeignText.line(GroupSetup.describe(continuation)))
                .toList();
    }

    /** Returns the highest version of the group that this replica has recorded. */
    public Version version() {
        return version;
    }

    /** Records the version of the group. Stored with the next write. */
    public void raise(Version to) {
        if (!version.includes(to)) {
            version = to;
            changed = true;
        }
    }

    /** Returns the id of the group, or 0 if this replica has not recorded it. */
    public long groupId() {
        return groupId;
    }

    /** Records the id of the group. Stored with the next write. */
    public void identify(long id) {
        changed |= id != groupId;
        groupId = id;
    }

    /** If this storage contains a backup up to this index, begins a new history when the group is formed. */
    public void beginHistoryIfRestored(ReplicaContext context, long lastIndex) {
        if (isRestored) {
            storageId = context.host().random().nextLong() | 1;
            record = FoundingRecord.EMPTY;
            restore = Optional.of(Continuation.newBuilder()
                    .setReplica(context.self().value())
                    .setStorageId(storageId)
                    .setLastIndex(lastIndex)
                    .setAuthor("a restore")
                    .setTimeMillis(context.host().wallMillis())
                    .setOfBackup(true)
                    .addAllEndedHistories(endingHistories)
                    .build());
        }
    }

    /** Returns the storage id of this replica in the group. Any thread. */
    public long storageId() {
        return storageId;
    }

    /** Returns the hard state that the engine has written last. */
    public Optional<Bytes> engine() {
        return engine;
    }

    /** Returns whether this replica is a member of the group. */
    public boolean isMember() {
        return group.isPresent();
    }

    /**
     * Returns the founding members, if this replica belongs to the group. If this storage was added later, it is not one
     * of them, even if one has the same name. See {@link PeerStorages#isSelf}.
     */
    public Optional<Membership> founders() {
        return founders;
    }

    /**
     * Makes this replica a member of the group. Stored with the next write, so before any promise of the engine is
     * sent.
     */
    public void enter(GroupConfig config, FoundingRecord ofGroup) {
        group = Optional.of(
                restore.map(begun -> config.toBuilder().addContinuations(begun).build())
                        .orElse(config));
        founding = Optional.empty();
        founders = group.map(GroupSetup::foundersOf);
        revise(ofGroup);
    }

    /** Returns the configuration of the group, if this replica is a member. */
    public Optional<GroupConfig> group() {
        return group;
    }

    /** Returns which storages count. */
    public PeerStorages peers() {
        return peers;
    }

    /** Sets the members according to the log. */
    public void onMembers(Membership members) {
        if (peers.knowsMembers()) {
            counts.retain(members);
            // A replica whose snapshot is lost must still know that it has peers.
            for (PeerId peer : members.members().keySet()) {
                boolean isFounder =
                        group.isEmpty() || group.get().getVotersList().contains(peer.value());
                changed |= !isFounder && !peer.equals(self) && counts.expect(peer);
            }
        }
        peers.onMembers(members);
    }

    /**
     * Returns the engine's batch with the hard state of a group that this replica continues alone. The new storage id and
     * the new configuration separate it from the former members, which may return.
     */
    public Log.Batch continueAlone(Log.Batch batch, Continuation continuation) {
        storageId = continuation.getStorageId();
        record = FoundingRecord.EMPTY.at(RecordStage.AGREED);
        verdict = Optional.empty();
        opponents = List.of();
        copiedAt = 0;
        rival = "";
        endedBy = Optional.empty();
        group = group.map(
                config -> config.toBuilder().addContinuations(continuation).build());
        changed = true;
        return toStored(batch);
    }

    /** Makes the next poll write the hard state, although it has not changed. */
    public void writeAgain() {
        changed = true;
    }

    public WriteCounts counts() {
        return counts;
    }

    /** Counts a change of a log that ends at this index. Call it before {@link #toStored}. */
    void count(Log.Batch change, long lastIndex) {
        changed |= counts.count(change, lastIndex);
    }

    /** Makes this storage no member any more. It can be added again under the new id. Stored with the next write. */
    void setStorageId(long newId) {
        storageId = newId;
        peers.refresh();
        changed = true;
    }

    /** Returns the engine's batch with the encoded hard state, including all changes since the last call. */
    Log.Batch toStored(Log.Batch batch) {
        if (batch.hardState().isEmpty() && !changed) {
            return batch;
        }
        if (batch.hardState().isPresent()) {
            engine = batch.hardState();
        }
        if (changed || batch.entries().isEmpty() || cachedFields.length == 0) {
            cachedFields = encodeCachedFields();
            changed = false;
        }
        return new Log.Batch(Optional.of(encode()), batch.truncateFrom(), batch.entries(), batch.compactTo());
    }

    /** Appends the two fields that an append changes to the others, as the generated code would write them. */
    private Bytes encode() {
        long offset = counts.countHardState();
        int engineBytes = engine.isPresent()
                ? 1 + Varints.size(engine.get().length()) + engine.get().length()
                : 0;
        byte[] encoded = Arrays.copyOf(cachedFields, cachedFields.length + engineBytes + 1 + Varints.size(offset));
        int at = cachedFields.length;
        if (engine.isPresent()) {
            encoded[at] = ENGINE_TAG;
            engine.get()
                    .copyTo(encoded, Varints.put(encoded, at + 1, engine.get().length()));
            at += engineBytes;
        }
        encoded[at] = WRITE_OFFSET_TAG;
        Varints.put(encoded, at + 1, offset);
        return Bytes.wrap(encoded);
    }

    private byte[] encodeCachedFields() {
        RuntimeState.Builder state = RuntimeState.newBuilder();
        state.setEngineName(engineName);
        encodeRecord(state);
        verdict.ifPresent(state::setVerdict);
        state.addAllOpponents(opponents);
        state.addAllOverruled(overruled);
        if (!jdk.getVersion().isEmpty()) {
            state.setJdk(jdk);
        }
        state.setCopiedAt(copiedAt);
        state.setRival(rival);
        endedBy.ifPresent(state::setEndedBy);
        counts.writeTo(state);
        state.setGroupId(groupId);
        state.setWitness(kind == MemberKind.WITNESS);
        if (!version.equals(Version.FIRST)) {
            state.setVersion(EntryCodec.toProto(version));
        }
        state.setStorageId(storageId);
        state.setRestored(isRestored());
        state.addAllEndingHistories(isRestored() ? endingHistories : List.of());
        group.ifPresent(state::setGroup);
        founding.ifPresent(state::setFounding);
        return state.build().toByteArray();
    }
}

// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.core.apply;

import io.consenso.Bytes;
import io.consenso.Command;
import io.consenso.DiskState;
import io.consenso.ForeignText;
import io.consenso.GroupIdentity;
import io.consenso.GroupPosition;
import io.consenso.ReplicatedState;
import io.consenso.Version;
import io.consenso.engine.InvariantViolation;
import io.consenso.internal.LengthPrefixed;
import io.consenso.internal.flow.ApplyCost;
import io.consenso.runtime.internal.core.request.Admission;
import io.consenso.runtime.internal.core.request.LocalRequests;
import io.consenso.runtime.internal.core.request.OwnSession;
import io.consenso.runtime.internal.core.request.RemoteSessions;
import io.consenso.runtime.internal.core.request.Reply;
import io.consenso.runtime.internal.core.request.Sessions;
import io.consenso.runtime.internal.node.ReplicaContext;
import io.consenso.runtime.internal.wire.CommandBlock;
import io.consenso.runtime.internal.wire.EntryCodec;
import io.consenso.runtime.internal.wire.IdentityCodec;
import io.consenso.runtime.internal.wire.LegacyRule;
import io.consenso.runtime.internal.wire.PreparedEntry;
import io.consenso.runtime.internal.wire.SupportedVersion;
import io.consenso.runtime.internal.wire.Work;
import io.consenso.runtime.proto.OpenSession;
import io.consenso.runtime.proto.SnapshotHeader;
import io.consenso.spi.Entry;
import io.consenso.spi.MalformedFrameException;
import java.io.IOException;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Applies log entries to the state machine and the sessions. The result depends only on the log, so it is the same on
 * every replica. Passes the replies to {@link Answers}. Apply lane only.
 */
final class Applier {
    private static final Logger LOG = ForeignText.logger("io.consenso.runtime.internal.apply.Applier");

    private final ReplicaContext context;
    private final ReplicationStyle replication;
    private final ReplicatedState machine;
    private final Sessions sessions;
    private final ReplicationStyle.Preparation preparation;
    private final Answers answers;
    private final OwnSession own;
    private final RemoteSessions remote;
    private final Runnable wake;
    private final Runnable onNews;
    private final LongSupplier nextStep;
    private final LocalRequests requests;
    private final StateParts parts;
    private final MachineCalls calls;
    private final @Nullable DiskState disk;

    /** The version of the group at the applied position. */
    private volatile Version version = Version.FIRST;

    /** The last identity in the log up to the applied position. */
    private volatile GroupIdentity identity = GroupPosition.ZERO.identity();

    /** The index of the last entry that changed the state machine or a session's last sequence number. */
    private long changedAt;

    /**
     * @param nextStep reports that the lane makes progress within an entry, and returns the time
     * @param onNews called when the version or the identity may have changed
     */
    Applier(
            ReplicaContext context,
            ReplicationStyle replication,
            LocalRequests requests,
            Sessions sessions,
            StateParts parts,
            Answers answers,
            LongSupplier nextStep,
            Runnable onNews) {
        this.nextStep = nextStep;
        this.requests = requests;
        this.context = context;
        this.replication = replication;
        this.sessions = sessions;
        this.parts = parts;
        this.answers = answers;
        this.onNews = onNews;
        own = requests.session();
        remote = requests.remote();
        wake = requests::wakeLoop;
        machine = replication.state();
        ExceptionLog exceptions = new ExceptionLog(context);
        calls = new MachineCalls(context, replication, parts, exceptions);
        disk = machine.feature(DiskState.class).orElse(null);
        preparation = replication.newPreparation(sessions, context.options(), thrown -> exceptions.add(thrown, 0));
    }

    MachineCalls calls() {
        return calls;
    }

    /** Makes decisions for commands or executes requests on the leader. Does not change the state. */
    PreparedEntry execute(Work work) throws MalformedFrameException {
        return preparation.prepare(work, changedAt);
    }

    /**
     * Restores the sessions and other runtime data from a snapshot. Throws {@link IllegalArgumentException} if the
     * snapshot is of another replication style.
     */
    void restore(SnapshotHeader header, long index) {
        replication.requireSame(header.getStyle(), "the snapshot at " + index);
        answers.stateEnds();
        if (raise(EntryCodec.fromProto(header.getVersion()))) {
            LOG.info("{}: the snapshot at {} has version {} of the library", context.name(), index, version.library());
        }

        changedAt = header.getChangedAt();
        identity = IdentityCodec.decode(header.getIdentity());
        context.identity().learn(identity.groupId());
        sessions.restore(header);
        for (StatePart part : parts.all) {
            part.restore(header, version, index);
        }
        onNews.run();
    }

    /** Decodes a COMMANDS entry. Returns null if a part does not let the lane apply it now. */
    EntryCodec.@Nullable Batch admit(Entry entry) throws MalformedFrameException {
        EntryCodec.Batch batch = EntryCodec.decode(entry.payload());
        if (batch.style() != replication.style()) {
            replication.requireSame(batch.style(), "entry " + entry.index());
        }
        for (StatePart part : parts.of(batch)) {
            if (!part.mayApply(batch)) {
                return null;
            }
        }
        return batch;
    }

    /**
     * Applies an admitted entry, and completes the proposals of this replica in it. Entries must be applied in order.
     *
     * @param announce lets the status show the entry. Called before the first future completes, which is before the end of
     *     the entry if its replies are large
     */
    void apply(Entry entry, EntryCodec.Batch batch, Consumer<Entry> announce)
            throws IOException, MalformedFrameException {
        StatePart[] seeing = parts.of(batch);
        for (StatePart part : seeing) {
            part.beforeEntry(entry, batch);
        }
        if (batch.version().isPresent()) {
            applyVersionAndIdentity(batch, entry);
        }
        long stampedMillis = batch.logMillisAfter(sessions.timeMillis());
        long timeMillis = sessions.advanceTo(stampedMillis, expired -> expire(expired, entry));
        int ordinal = 0;
        for (StatePart part : seeing) {
            ordinal = part.beforeCommands(entry, batch, timeMillis, ordinal);
        }
        applyBlocks(entry, batch, ordinal, timeMillis, announce);
        for (StatePart part : seeing) {
            part.afterCommands(entry, batch);
        }
        if (disk != null) {
            disk.entryApplied();
        }
        for (StatePart part : seeing) {
            part.afterEntry(entry, batch, timeMillis);
        }
        announce.accept(entry);
        answers.endEntry(entry.index());
    }

    private void applyBlocks(
            Entry entry, EntryCodec.Batch batch, int firstOrdinal, long timeMillis, Consumer<Entry> announce)
            throws MalformedFrameException {
        // Primary order: an update is valid only for the state that it was computed on.
        boolean isStale = replication.logsUpdates() && batch.base() != changedAt;
        int ordinal = firstOrdinal;
        boolean closes = false;
        for (int i = 0; i < batch.blocks().size(); i++) {
            CommandBlock block = batch.blocks().get(i);
            OpenSession request = block.open().orElse(null);
            if (request != null && isClosing(request)) {
                closes = true;
            } else if (request != null) {
                open(request);
            } else if (isStale) {
                skipStale(block);
            } else {
                ordinal = applyBlock(entry, ordinal, timeMillis, batch.seed(), block, announce);
            }
        }
        if (closes) {
            // Last, because the updates of a primary were computed on a state in which the sessions exist.
            batch.blocks()
                    .forEach(block -> block.open().filter(this::isClosing).ifPresent(request -> close(request, entry)));
        }
    }

    private boolean isClosing(OpenSession request) {
        return request.getClose() && !LegacyRule.NO_SESSION_CLOSING.appliesTo(version);
    }

    private void open(OpenSession request) {
        Sessions.Session session = sessions.open(request);
        remote.opened(request, session.id());
        if (own.opened(request, session.id())) {
            wake.run();
        }
    }

    private void close(OpenSession request, Entry entry) {
        Optional<Long> closed = sessions.close(request);
        remote.closed(request, closed.orElse(0L));
        closed.ifPresent(session -> expire(session, entry));
    }

    /** Returns the version of the group at the applied position. Any thread. */
    Version version() {
        return version;
    }

    /** Returns the last identity in the log up to the applied position. Any thread. */
    GroupIdentity identity() {
        return identity;
    }

    private void applyVersionAndIdentity(EntryCodec.Batch batch, Entry entry) throws MalformedFrameException {
        long atIndex = entry.index();
        // The id of a new group does not outdate an update that its primary has already computed.
        if (!onlyNamesTheGroup(batch)) {
            changedAt = atIndex;
        }
        Version before = version;
        if (raise(batch.version().orElseThrow())) {
            LOG.info(
                    "{}: the group has version {} of the library from entry {} on",
                    context.name(),
                    version.library(),
                    atIndex);
        }
        for (StatePart part : parts.all) {
            part.onVersion(entry, before, version);
        }
        batch.identity().ifPresent(logged -> identify(logged, batch.timeMillis(), atIndex));
        onNews.run();
    }

    /** Returns whether an entry with a version calls no method of the state machine, and sets an identity. */
    private boolean onlyNamesTheGroup(EntryCodec.Batch batch) {
        return batch.version().orElseThrow().application() <= version.application()
                && batch.identity()
                        .filter(logged -> logged.historyId() == identity.historyId())
                        .isPresent();
    }

    private void identify(GroupIdentity logged, long timeMillis, long atIndex) {
        GroupIdentity before = identity;
        identity = new GroupIdentity(before.groupId() != 0 ? before.groupId() : logged.groupId(), logged.historyId());
        context.identity().learn(identity.groupId());
        if (identity.historyId() != before.historyId()) {
            LOG.info("{}: the history {} begins at entry {}", context.name(), identity, atIndex);
            sessions.skipIdsOfEarlierHistories(timeMillis);
            calls.tell("historyBegan", atIndex, () -> machine.historyBegan(timeMillis));
        }
    }

    /**
     * Raises the version of the group, and returns whether that of the library has risen. Throws if this build does not
     * support it, before anything else is applied.
     */
    private boolean raise(Version to) {
        SupportedVersion.require(to, context.version());
        Version before = version;
        version = before.union(to);
        return version.library() > before.library();
    }

    private int applyBlock(
            Entry entry, int firstOrdinal, long timeMillis, long seed, CommandBlock block, Consumer<Entry> announce)
            throws MalformedFrameException {
        Sessions.Session session = sessions.use(block.session()).orElse(null);
        boolean mine = block.session() == own.id();
        if (session == null) {
            answers.noteExpired(block);
            return firstOrdinal;
        }
        session.forgetBelow(block.floor());
        long index = entry.index();
        boolean hasOwner = mine || remote.hasOwner(block.session());
        Answers.OfBlock replies = hasOwner ? answers.ofBlock(entry, block, session, mine, announce) : null;
        long sequence = block.first();
        int ordinal = firstOrdinal;
        boolean isPaired = replication.isPaired();
        long beganNanos = context.host().nanoTime();
        long endedNanos = beganNanos;
        int applied = 0;
        for (LengthPrefixed reader = block.reader(); reader.hasNext(); sequence++, ordinal++) {
            Bytes payload = reader.next();
            Bytes companion = isPaired ? reader.next() : Bytes.EMPTY;
            if (!session.isNext(sequence, block.floor())) {
                InvariantViolation.check(
                        !replication.logsUpdates(), "an update of a command that is not next in its session");
                continue;
            }
            Reply reply = block.isRejected(sequence)
                    ? Reply.rejection(isPaired ? companion : Admission.REFUSAL)
                    : calls.apply(
                            new Command(index, ordinal, timeMillis, seed, session.id(), payload), companion, hasOwner);
            session.applied(sequence, reply);
            changedAt = index;
            endedNanos = nextStep.getAsLong();
            applied++;
            if (endedNanos - beganNanos > ApplyCost.PERIOD_NANOS) {
                requests.recordCost(session.id(), applied, endedNanos - beganNanos, endedNanos);
                beganNanos = endedNanos;
                applied = 0;
            }
            if (replies != null) {
                replies.add(reply);
            }
        }
        if (applied > 0) {
            requests.recordCost(session.id(), applied, endedNanos - beganNanos, endedNanos);
        }
        if (replies != null) {
            replies.finish(Math.max(session.lastSequence(), block.floor() - 1) < sequence - 1);
        }
        return ordinal;
    }

    private void expire(long session, Entry entry) {
        remote.end(session);
        changedAt = entry.index();
        calls.tell("sessionExpired", entry.index(), () -> machine.sessionExpired(session, sessions.timeMillis()));
    }

    /**
     * Skips the updates of a block on all replicas, because the state has changed since they were computed. The owner
     * sends the commands again, and the primary executes them on the current state.
     */
    private void skipStale(CommandBlock block) {
        if (sessions.use(block.session()).isEmpty()) {
            answers.noteExpired(block);
        } else if (block.session() == own.id()) {
            answers.askAgain(block);
        } else {
            remote.end(block.session());
        }
    }

    /** Returns the runtime data that a snapshot contains in addition to the state. */
    SnapshotHeader.Builder capture() {
        SnapshotHeader.Builder header = sessions.capture().toBuilder()
                .setStyle(replication.style())
                .setChangedAt(replication.logsUpdates() ? changedAt : 0)
                .setCompressed(
                        context.options().compressSnapshots() && !LegacyRule.UNCOMPRESSED_SNAPSHOTS.appliesTo(version));
        if (!version.equals(Version.FIRST)) {
            header.setVersion(EntryCodec.toProto(version));
        }
        if (identity.groupId() != 0) {
            header.setIdentity(IdentityCodec.encode(identity));
        }
        for (StatePart part : parts.all) {
            part.capture(header);
        }
        return header;
    }
}

// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.loop;

import io.consenso.Bytes;
import io.consenso.ForeignText;
import io.consenso.PeerId;
import io.consenso.Role;
import io.consenso.engine.EngineFactory;
import io.consenso.engine.Progress;
import io.consenso.runtime.internal.log.LogMemory;
import io.consenso.runtime.internal.log.PeerStorages;
import io.consenso.runtime.internal.log.ReplicaLog;
import io.consenso.runtime.internal.log.WriteCounts;
import io.consenso.runtime.internal.member.Greeting;
import io.consenso.runtime.internal.member.GroupFormation;
import io.consenso.runtime.internal.node.AddressBook;
import io.consenso.runtime.internal.node.ReplicaContext;
import io.consenso.runtime.internal.repair.SnapshotSearch;
import io.consenso.runtime.internal.repair.SnapshotSupplier;
import io.consenso.runtime.internal.snapshot.Snapshots;
import io.consenso.runtime.internal.wire.EntryCodec;
import io.consenso.runtime.internal.wire.Envelope;
import io.consenso.runtime.internal.wire.Headers;
import io.consenso.runtime.proto.Block;
import io.consenso.runtime.proto.LogEnd;
import io.consenso.runtime.proto.SnapshotChunk;
import io.consenso.runtime.proto.SnapshotRequest;
import io.consenso.runtime.proto.StorageMismatch;
import io.consenso.spi.Entry;
import io.consenso.spi.Host;
import io.consenso.spi.MalformedFrameException;
import io.consenso.spi.Transport;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Receives the frames of the other members. Queues each one for the loop lane, checks it there, and passes it to the part
 * that handles its kind.
 *
 * @param <M> the engine's message type
 */
public final class FrameRouter<M> implements Transport.Receiver, Inbox.Handler {
    private static final Logger LOG = LoggerFactory.getLogger(FrameRouter.class);

    private final ReplicaContext context;
    private final Host host;
    private final AddressBook addresses;
    private final ShortPath shortPath;
    private final DiskSpace space;
    private final LoopLane lane;
    private final Inbox inbox;
    private final ReplicaLog log;
    private final Snapshots snapshots;
    private final EngineFactory<M> protocol;
    private final EngineFactory.Codec<M> codec;
    private final CurrentEngine<M> current;
    private final ReadyExecutor<M> executor;
    private final DigestComparison digests;
    private final Ordering ordering;
    private final Operations operations;
    private final Pacing pacing;
    private final LogMemory memory;
    private final GroupFormation formation;
    private final PeerStorages peers;
    private final Runnable flush;
    private final SnapshotSupplier supplier;
    private final AtomicLong framesDropped = new AtomicLong();

    /** @param flush polls the engine and processes the result */
    FrameRouter(
            LoopParts<M> parts,
            LoopWiring<M> wiring,
            ReadyExecutor<M> executor,
            DigestComparison digests,
            Runnable flush) {
        context = parts.context();
        host = context.node().host();
        addresses = context.node().addresses();
        shortPath = wiring.shortPath();
        space = wiring.operations().space();
        lane = parts.lane();
        inbox = lane.inbox();
        log = parts.log();
        snapshots = parts.snapshots();
        protocol = parts.setup().engine();
        codec = protocol.codec();
        current = wiring.current();
        this.executor = executor;
        this.digests = digests;
        ordering = wiring.ordering();
        operations = wiring.operations();
        pacing = wiring.pacing();
        memory = wiring.memory();
        formation = wiring.formation();
        supplier = wiring.supplier();
        peers = log.stored().peers();
        this.flush = flush;
    }

    @Override
    public void onFrame(PeerId from, Bytes frame) {
        addresses.received(from);
        if (!inbox.addFrame(from, frame)) {
            framesDropped.addAndGet(lane.isStopped() ? 0 : 1);
        } else if (frame.length() <= Inbox.SMALL_FRAME_BYTES) {
            lane.wakeAfterPass();
        } else {
            // The long frames of a pass could fill the share of the inbox.
            lane.wakeForRoutine();
        }
    }

    /** Wakes this replica only if it waits for a reply, because the transport reports to all groups. */
    @Override
    public void onConnect(PeerId peer) {
        if (!lane.isStopped() && formation.invitations().awaitsReplies()) {
            inbox.add(() -> formation.invitations().onConnect(peer));
            lane.wakeApart();
        }
    }

    /** Leaves the work to another thread, because the transport reports to all groups before it continues. */
    @Override
    public void onDisconnect(PeerId peer) {
        if (!lane.isStopped()) {
            inbox.add(() -> {
                pacing.onDisconnect(peer, current.progress(), host.nanoTime());
                disconnected(peer);
            });
            lane.wakeApart();
        }
    }

    public long framesDropped() {
        return framesDropped.get();
    }

    /** Counts a frame for which there was no room. Any thread. */
    public void dropped() {
        framesDropped.incrementAndGet();
    }

    /** Counts an invalid frame. Any thread. */
    public void droppedInvalid(PeerId from, Exception reason) {
        if (framesDropped.incrementAndGet() == 1) {
            LOG.warn(
                    "{}: dropped an invalid frame from {}; further ones are only counted: {}",
                    context.name(),
                    from,
                    ForeignText.reason(reason));
        }
    }

    @Override
    public void disturb() {
        shortPath.leave();
    }

    @Override
    public void receive(PeerId from, Bytes frame) {
        try {
            ShortPath.KnownSender sender = shortPath.find(from, frame);
            if (sender == null) {
                check(from, frame);
                return;
            }
            log.requireComplete(from, Envelope.seenCount(frame));
            sender.count().heard(sender.storageId(), Envelope.ownCount(frame));
            if (sender.isLeader()) {
                pacing.onLeaderFrame(host.nanoTime());
            }
            onMessage(from, codec.decode(Envelope.content(frame)));
            digests.onFrame(from, frame);
        } catch (MalformedFrameException e) {
            droppedInvalid(from, e);
        }
    }

    private void check(PeerId from, Bytes frame) throws MalformedFrameException {
        Envelope envelope = Envelope.parse(frame);
        shortPath.attend();
        shortPath.forget(from);
        shortPath.leaveUnless(envelope.kind() == Envelope.Kind.ENGINE || envelope.kind() == Envelope.Kind.FORWARD);
        if (envelope.isFor(log.stored().storageId())) {
            log.requireComplete(from, envelope.disks().seenCount());
        }
        if (envelope.kind().isAboutStorages() || peers.addressOf(from) != envelope.storageId()) {
            // The frame may change the storage to which the engine's messages go.
            flush.run();
        }
        if (!formation.fence().accepts(from, envelope)) {
            return;
        }
        boolean isOther = peers.isOther(from, envelope.storageId());
        if (!isOther) {
            operations.heard(from, envelope);
        }
        if (envelope.kind().isAboutStorages()) {
            onIntroduction(from, envelope);
        }
        if (!isOther || !envelope.kind().isAboutStorages()) {
            dispatch(from, envelope, frame);
        }
    }

    private void onIntroduction(PeerId from, Envelope envelope) throws MalformedFrameException {
        if (envelope.kind() == Envelope.Kind.STORAGE_MISMATCH) {
            StorageMismatch report =
                    Headers.parse(envelope.content(), StorageMismatch.parser()).header();
            formation.mismatches().onReport(from, envelope.storageId(), report);
        } else if (envelope.kind() == Envelope.Kind.CONFIG_MISMATCH) {
            formation.onConfigMismatch(Greeting.parse(from, envelope));
        } else {
            Greeting greeting = Greeting.parse(from, envelope);
            if (formation.onGreeting(greeting)) {
                operations.onGreeting(greeting);
            }
        }
        formation.adoption().takeDropped().forEach(current.get()::forgotten);
        current.beginIfMember();
    }

    private void dispatch(PeerId from, Envelope envelope, Bytes frame) throws MalformedFrameException {
        Bytes content = envelope.content();
        long now = host.nanoTime();
        Progress progress = current.progress();
        if (StopNotices.isNotice(envelope)) {
            if (pacing.onStopNotice(from, logEnd(content), progress, now)) {
                disconnected(from);
            }
            return;
        }
        pacing.onFrame(from, envelope, progress, now);
        switch (envelope.kind()) {
            case ENGINE -> onEngineFrame(from, envelope, frame);
            case FORWARD -> {
                Headers.Parsed<Block> block = Headers.parse(content, Block.parser());
                if (progress.role() == Role.LEADER) {
                    executor.hurry();
                    ordering.add(EntryCodec.fromProto(block.header(), block.rest()));
                }
            }
            case SNAPSHOT_REQUEST ->
                onSnapshotRequest(
                        from, Headers.parse(content, SnapshotRequest.parser()).header());
            case SNAPSHOT_CHUNK -> onSnapshotChunk(from, Headers.parse(content, SnapshotChunk.parser()));
            case STORAGE_MISMATCH, STORAGE_REPLACED, HELLO, HELLO_CONFIRMED, CONFIG_MISMATCH -> {}
            case SLEEP ->
                pacing.onSleepRequest(
                        from, logEnd(content), progress, log.tail().lastIndex(), operations.isReplicaIdle(false), now);
            case ASLEEP -> pacing.onAsleep(from, logEnd(content), progress);
            case DIGESTS -> {
                if (!peers.isOther(from, envelope.storageId())) {
                    digests.onReport(from, content);
                }
            }
            case SUCCESSION -> {
                if (peers.counts(from, envelope.storageId())) {
                    operations.onSuccession(from, content);
                }
            }
            case WAKE -> formation.removals().tellIfRemoved(from, progress);
            case REMOVED -> formation.removals().onRemoved(from, logEnd(content).getIndex());
        }
    }

    /** A storage that does not count may teach this replica, but the engine never sees its votes. */
    private void onEngineFrame(PeerId from, Envelope envelope, Bytes frame) throws MalformedFrameException {
        M message = codec.decode(envelope.content());
        if (peers.counts(from, envelope.storageId()) || !peers.isMember(from)) {
            note(from, envelope, frame);
            onMessage(from, message);
            digests.onFrame(from, frame);
        } else if (!protocol.countsInQuorum(message, current.progress().role())) {
            onMessage(from, message);
        }
    }

    /** Records the sender of a message, so that its next envelopes need no checks. */
    private void note(PeerId from, Envelope envelope, Bytes frame) {
        WriteCounts.Seen count = log.stored()
                .counts()
                .heard(from, envelope.storageId(), envelope.disks().ownCount());
        if (count != null && pacing.hasNoted(from) && formation.fence().onlyChecks()) {
            boolean isLeader = current.progress().leader().equals(Optional.of(from));
            shortPath.remember(from, frame, envelope.storageId(), count, isLeader);
        }
    }

    /**
     * Passes a message to the engine. Drops messages with entries while there is no room for them, as if the network had
     * lost them. The engines on both sides recover from that.
     */
    private void onMessage(PeerId from, M message) {
        List<Entry> entries = protocol.entries(message);
        List<Entry> requested = protocol.requestedEntries(message);
        boolean hasEntries = !entries.isEmpty() || !requested.isEmpty();
        if (hasEntries && (space.drops(entries) || space.drops(requested) || !memory.tryReserve(entries, requested))) {
            dropped();
        } else {
            current.get().receive(from, message);
        }
    }

    private void disconnected(PeerId peer) {
        operations.disconnected(peer);
        current.get().disconnected(peer);
    }

    private void onSnapshotRequest(PeerId from, SnapshotRequest request) {
        if (request.hasNeed()) {
            supplier.onNeed(from, request.getNeed(), current.get(), current.progress(), current.isMember());
        } else {
            inbox.tryHoldChunk(Math.min(request.getBytesMax(), context.options().snapshotChunkBytes()))
                    .ifPresentOrElse(release -> snapshots.server().onRequest(from, request, release), this::dropped);
        }
    }

    private void onSnapshotChunk(PeerId from, Headers.Parsed<SnapshotChunk> chunk) throws MalformedFrameException {
        if (!SnapshotSearch.isAnswer(chunk.header())) {
            Runnable release = inbox.keepChunk(chunk.rest().length());
            snapshots.transfer().onChunk(from, chunk.header(), chunk.rest());
            snapshots.transfer().afterChunks(release);
        } else {
            current.onSupply(from, chunk.header());
        }
    }

    private static LogEnd logEnd(Bytes content) throws MalformedFrameException {
        return Headers.parse(content, LogEnd.parser()).header();
    }
}

// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.core.loop;

import io.consenso.Bytes;
import io.consenso.ForeignText;
import io.consenso.PeerId;
import io.consenso.Version;
import io.consenso.engine.EngineFactory;
import io.consenso.runtime.internal.core.apply.AppliedState;
import io.consenso.runtime.internal.core.log.LogMemory;
import io.consenso.runtime.internal.core.log.PeerStorages;
import io.consenso.runtime.internal.core.log.ReplicaLog;
import io.consenso.runtime.internal.core.log.WriteCounts;
import io.consenso.runtime.internal.core.loop.LoopLane.Place;
import io.consenso.runtime.internal.core.request.ClientBlock;
import io.consenso.runtime.internal.node.AddressBook;
import io.consenso.runtime.internal.node.GroupSpace;
import io.consenso.runtime.internal.node.HealthProblems;
import io.consenso.runtime.internal.node.ReplicaContext;
import io.consenso.runtime.internal.wire.DigestSample;
import io.consenso.runtime.internal.wire.EntryCodec;
import io.consenso.runtime.internal.wire.Envelope;
import io.consenso.runtime.internal.wire.Format;
import io.consenso.runtime.internal.wire.Headers;
import io.consenso.runtime.proto.Block;
import io.consenso.spi.Entry;
import io.consenso.spi.MalformedFrameException;
import io.consenso.spi.Transport;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;

/**
 * Receives the frames of the other members. Queues each one for the loop lane, checks it there, and passes it to the
 * engine, to the {@link ProposalBatcher}, or to the tasks that handle its kind.
 *
 * @param <M> the engine's message type
 */
public final class FrameRouter<M> implements Transport.Receiver, Inbox.Handler {
    private static final Logger LOG = ForeignText.logger("io.consenso.runtime.internal.loop.FrameRouter");

    private final ReplicaLoop<M> loop;
    private final ReplicaContext context;
    private final AddressBook addresses;
    private final GroupSpace space;
    private final LoopLane lane;
    private final Inbox inbox;
    private final LoopTasks tasks;
    private final ReplicaLog log;
    private final EngineFactory<M> protocol;
    private final EngineFactory.Codec<M> codec;
    private final CurrentEngine<M> current;
    private final LogMemory memory;
    private final Peers senders;
    private final PeerStorages peers;
    private final StorageFence fence;
    private final AtomicLong framesDropped = new AtomicLong();

    FrameRouter(ReplicaLoop<M> loop) {
        this.loop = loop;
        memory = loop.memory();
        context = loop.context();
        addresses = context.node().addresses();
        space = context.space();
        lane = loop.lane();
        inbox = lane.inbox();
        tasks = loop.tasks();
        log = loop.log();
        protocol = loop.setup().engine();
        codec = protocol.codec();
        current = loop.current();
        senders = loop.peers();
        peers = log.stored().peers();
        fence = new StorageFence(log.stored());
    }

    @Override
    public void onFrame(PeerId from, Bytes frame) {
        addresses.received(from);
        if (!inbox.addFrame(from, frame)) {
            framesDropped.addAndGet(lane.isStopped() ? 0 : 1);
        } else if (frame.length() <= Inbox.SMALL_FRAME_BYTES) {
            lane.wake(Place.AFTER_PASS);
        } else {
            // The long frames of a pass could fill the share of the inbox.
            lane.wake(Place.HERE);
        }
    }

    @Override
    public void onConnect(PeerId peer) {
        context.problems().clear(HealthProblems.Kind.CONNECTION_REFUSED, peer);

        tasks.all().forEach(task -> task.onConnect(peer));
    }

    /** The transport logs the refusal, once for all groups. */
    @Override
    public void onRefusal(PeerId peer, String reason, boolean isLasting) {
        if (isLasting && (!current.isMember() || current.progress().membership().contains(peer))) {
            String text = "has no connection with " + peer + " (" + reason
                    + "). Correct the settings or the certificate of the process that is wrong";
            context.problems().report(HealthProblems.Kind.CONNECTION_REFUSED, peer, text);
        }
    }

    /** Leaves the work to another thread, because the transport reports to all groups before it continues. */
    @Override
    public void onDisconnect(PeerId peer) {
        lane.submit(() -> disconnected(peer), Place.APART);
    }

    /** Tells the tasks and the engine that a peer is gone. Loop lane. */
    public void disconnected(PeerId peer) {
        long now = context.host().nanoTime();
        senders.disconnected(peer);
        loop.activateAll();
        tasks.all().forEach(task -> task.onDisconnect(peer, now));
        current.get().disconnected(peer);
    }

    /** Returns how many frames and entries have found no memory. Loop lane. */
    public long memoryRefusals() {
        return memory.refusals() + inbox.refusals();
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
    public void receive(PeerId from, Bytes frame) {
        try {
            Peers.Peer sender = senders.findUnchanged(from, frame);
            if (sender == null) {
                check(from, frame);
                return;
            }
            log.requireComplete(from, Envelope.seenCount(frame));
            if (Envelope.Kind.FORWARD.isOf(frame)) {
                onForward(Envelope.content(frame));
            } else {
                sender.heard(frame, loop.tickedAt());
                onMessage(from, codec.decode(Envelope.content(frame)));
                showDigest(from, frame);
            }
        } catch (MalformedFrameException e) {
            droppedInvalid(from, e);
        }
    }

    private void check(PeerId from, Bytes frame) throws MalformedFrameException {
        Envelope envelope = Envelope.parse(frame);
        senders.recheck(from);
        // This build would send a peer below the floor what it cannot read, so such a peer counts for no quorum.
        // Frames about storages pass: consenso recover sends them with the version of its data, and needs the
        // answer that the group still runs.
        if (!Format.BASE.isPartOf(envelope.version()) && !envelope.kind().isAboutStorages()) {
            refuseOldPeer(from, envelope.version());
            return;
        }
        if (envelope.isFor(log.stored().storageId())) {
            log.requireComplete(from, envelope.disks().seenCount());
        }
        if (envelope.kind().isAboutStorages() || peers.addressOf(from) != envelope.storageId()) {
            // The frame may change the storage to which the engine's messages go.
            loop.flush();
        }
        if (!fence.accepts(from, envelope)) {
            tasks.all().forEach(task -> task.onUnknownSender(from, envelope));
        } else if (envelope.kind() == Envelope.Kind.ENGINE) {
            onEngineFrame(from, envelope, frame);
        } else {
            showEnvelope(from, envelope);
            dispatch(from, envelope);
        }
    }

    private void refuseOldPeer(PeerId peer, Version supported) {
        String text = "ignores " + peer + ", which only supports version " + supported.library()
                + " of the library. If the group still depends on such members, first return this node to its"
                + " former build: a rolling upgrade needs a group with library version "
                + Format.FLOOR.library() + ". Otherwise upgrade " + peer;
        if (context.problems().report(HealthProblems.Kind.PEER_TOO_OLD, peer, text)) {
            LOG.warn("{}: {}", context.name(), text);
        }
    }

    private void showEnvelope(PeerId from, Envelope envelope) {
        long now = context.host().nanoTime();
        boolean isOther = peers.isOther(from, envelope.storageId());
        if (!isOther && !senders.isKnown(from)) {
            context.problems().clear(HealthProblems.Kind.PEER_TOO_OLD, from);
            tasks.all().forEach(LoopTask::onNewPeer);
        }
        if (!isOther && senders.record(from, envelope, now, loop.tickedAt())) {
            loop.activateAll();
        }
        for (LoopTask task : tasks.all()) {
            task.onEnvelope(from, envelope, isOther, now);
        }
    }

    private void dispatch(PeerId from, Envelope envelope) throws MalformedFrameException {
        if (envelope.kind() == Envelope.Kind.FORWARD) {
            onForward(envelope.content());
        } else {
            tasks.receive(from, envelope, context.host());
        }
    }

    private void onForward(Bytes content) throws MalformedFrameException {
        Headers.Parsed<Block> block = Headers.parse(content, Block.parser());
        if (loop.isLeader()) {
            loop.executor().sendCommitNotices();
            loop.batcher().add(EntryCodec.fromProto(block.header(), block.rest()));
        }
    }

    /** A storage that does not count may teach this replica, but the engine never sees its votes. */
    private void onEngineFrame(PeerId from, Envelope envelope, Bytes frame) throws MalformedFrameException {
        M message = codec.decode(envelope.content());
        if (peers.counts(from, envelope.storageId()) || !peers.isMember(from)) {
            // First, so that a task can ask for the next envelope too.
            remember(from, envelope, frame);
            showEnvelope(from, envelope);
            onMessage(from, message);
            showDigest(from, frame);
        } else {
            showEnvelope(from, envelope);
            if (!protocol.countsInQuorum(message, current.progress().role())) {
                onMessage(from, message);
            }
        }
    }

    private void remember(PeerId from, Envelope envelope, Bytes frame) {
        WriteCounts.Seen count = log.stored()
                .counts()
                .heard(from, envelope.storageId(), envelope.disks().ownCount());
        if (count != null) {
            senders.remember(from, frame, envelope.storageId(), count, loop.tickedAt());
        }
    }

    private void showDigest(PeerId from, Bytes frame) {
        DigestSample sample = Envelope.digest(frame);
        if (sample != null) {
            tasks.onDigest(from, sample);
            long now = context.host().nanoTime();
            if (senders.isKnown(from)
                    && senders.of(from)
                            .recordApplied(sample.index(), loop.apply().appliedIndex(), now)) {
                loop.activateAll();
            }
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
        if (hasEntries && !(hasSpaceFor(entries) && hasSpaceFor(requested) && memory.tryReserve(entries, requested))) {
            dropped();
        } else {
            current.get().receive(from, message);
        }
    }

    private boolean hasSpaceFor(List<Entry> entries) {
        AppliedState apply = loop.appliedState();
        return space.tryAdmit(entries)
                && space.tryQueue(entries, apply.appliedIndex(), apply.busySince(false) != Long.MAX_VALUE);
    }

    /** Queues commands of a remote client for the log, if this replica leads. Any thread. */
    public void order(ClientBlock block) {
        loop.lane().inbox().add(new Inbox.Input() {
            @Override
            public void run() throws MalformedFrameException {
                if (loop.isLeader()) {
                    loop.batcher().addRemote(block);
                } else {
                    loop.requests().remote().endAll();
                    discard();
                }
            }

            @Override
            public void discard() {
                block.release().run();
            }
        });
        loop.lane().wake(LoopLane.Place.AFTER_PASS);
    }
}

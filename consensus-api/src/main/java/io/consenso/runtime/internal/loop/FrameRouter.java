// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.loop;

import io.consenso.Bytes;
import io.consenso.ForeignText;
import io.consenso.PeerId;
import io.consenso.engine.EngineFactory;
import io.consenso.engine.Progress;
import io.consenso.runtime.internal.core.log.LogMemory;
import io.consenso.runtime.internal.core.log.PeerStorages;
import io.consenso.runtime.internal.core.log.ReplicaLog;
import io.consenso.runtime.internal.core.log.WriteCounts;
import io.consenso.runtime.internal.loop.LoopLane.Place;
import io.consenso.runtime.internal.loop.LoopLane.Reason;
import io.consenso.runtime.internal.member.GroupFormation;
import io.consenso.runtime.internal.member.Hello;
import io.consenso.runtime.internal.node.AddressBook;
import io.consenso.runtime.internal.node.HealthProblems;
import io.consenso.runtime.internal.node.ReplicaContext;
import io.consenso.runtime.internal.quiescence.Pacing;
import io.consenso.runtime.internal.wire.Envelope;
import io.consenso.runtime.internal.wire.Headers;
import io.consenso.runtime.proto.StorageMismatch;
import io.consenso.spi.Entry;
import io.consenso.spi.Host;
import io.consenso.spi.MalformedFrameException;
import io.consenso.spi.Transport;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;

/**
 * Receives the frames of the other members. Queues each one for the loop lane, checks it there, and passes it to the engine
 * or to {@link RuntimeFrames}.
 *
 * @param <M> the engine's message type
 */
public final class FrameRouter<M> implements Transport.Receiver, Inbox.Handler {
    private static final Logger LOG = ForeignText.logger(FrameRouter.class);

    private final ReplicaContext context;
    private final Host host;
    private final AddressBook addresses;
    private final ShortPath shortPath;
    private final DiskSpace space;
    private final LoopLane lane;
    private final Inbox inbox;
    private final ReplicaLog log;
    private final EngineFactory<M> protocol;
    private final EngineFactory.Codec<M> codec;
    private final CurrentEngine<M> current;
    private final DigestComparison digests;
    private final Operations operations;
    private final Pacing pacing;
    private final LogMemory memory;
    private final GroupFormation formation;
    private final PeerStorages peers;
    private final RuntimeFrames others;
    private final Runnable flush;
    private final AtomicLong framesDropped = new AtomicLong();

    /** @param flush polls the engine and processes the result */
    FrameRouter(
            ReplicaContext context,
            EngineFactory<M> protocol,
            LoopLane lane,
            ReplicaLog log,
            LogMemory memory,
            GroupFormation formation,
            Pacing pacing,
            CurrentEngine<M> current,
            ShortPath shortPath,
            Operations operations,
            DigestComparison digests,
            RuntimeFrames others,
            Runnable flush) {
        this.context = context;
        host = context.node().host();
        addresses = context.node().addresses();
        this.shortPath = shortPath;
        space = operations.space();
        this.lane = lane;
        inbox = lane.inbox();
        this.log = log;
        this.protocol = protocol;
        codec = protocol.codec();
        this.current = current;
        this.digests = digests;
        this.operations = operations;
        this.pacing = pacing;
        this.memory = memory;
        this.formation = formation;
        peers = log.stored().peers();
        this.others = others;
        this.flush = flush;
    }

    @Override
    public void onFrame(PeerId from, Bytes frame) {
        addresses.received(from);
        if (!inbox.addFrame(from, frame)) {
            framesDropped.addAndGet(lane.isStopped() ? 0 : 1);
        } else if (frame.length() <= Inbox.SMALL_FRAME_BYTES) {
            lane.wake(Reason.ROUTINE, Place.AFTER_PASS);
        } else {
            // The long frames of a pass could fill the share of the inbox.
            lane.wake(Reason.ROUTINE, Place.HERE);
        }
    }

    /** Wakes this replica only if it waits for a reply, because the transport reports to all groups. */
    @Override
    public void onConnect(PeerId peer) {
        context.problems().clear(HealthProblems.Kind.CONNECTION_REFUSED, peer);
        if (!lane.isStopped() && formation.invitations().awaitsReplies()) {
            inbox.add(Reason.DUTY, () -> formation.invitations().onConnect(peer));
            lane.wake(Reason.DUTY, Place.APART);
        }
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
        if (!lane.isStopped()) {
            inbox.add(Reason.DUTY, () -> {
                pacing.onDisconnect(peer, current.progress(), host.nanoTime());
                disconnected(peer);
            });
            lane.wake(Reason.DUTY, Place.APART);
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
        digests.heard(from, envelope.storageId());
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
            formation.onConfigMismatch(Hello.parse(from, envelope));
        } else {
            Hello greeting = Hello.parse(from, envelope);
            if (formation.onGreeting(greeting, current.progress().leader().isPresent())) {
                operations.onGreeting(greeting);
            }
        }
        formation.adoption().takeDropped().forEach(current.get()::forgotten);
        current.beginIfMember();
    }

    private void dispatch(PeerId from, Envelope envelope, Bytes frame) throws MalformedFrameException {
        long now = host.nanoTime();
        Progress progress = current.progress();
        if (Pacing.isStopNotice(envelope)) {
            if (pacing.onStopNotice(from, RuntimeFrames.logEnd(envelope.content()), progress, now)) {
                disconnected(from);
            }
            return;
        }
        pacing.onFrame(from, envelope, progress, now);
        if (envelope.kind() == Envelope.Kind.ENGINE) {
            onEngineFrame(from, envelope, frame);
        } else if (!others.receive(from, envelope, progress, now)) {
            dropped();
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
}

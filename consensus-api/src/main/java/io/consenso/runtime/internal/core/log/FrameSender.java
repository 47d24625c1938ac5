// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.core.log;

import io.consenso.Bytes;
import io.consenso.PeerId;
import io.consenso.Version;
import io.consenso.engine.Ready;
import io.consenso.runtime.internal.node.AddressBook;
import io.consenso.runtime.internal.node.ReplicaContext;
import io.consenso.runtime.internal.wire.DigestSample;
import io.consenso.runtime.internal.wire.Envelope;
import io.consenso.spi.Frame;
import io.consenso.spi.Transport;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Sends frames to the other members. Each frame contains the storage ids of this replica and of the receiver. If the
 * receiver has another storage when the frame arrives, it ignores the frame.
 */
public final class FrameSender {
    private final ReplicaContext context;
    private final StoredState stored;
    private final PeerStorages peers;
    private final Transport transport;
    private final AddressBook addresses;
    private final Version version;
    private final LongFrames longFrames;

    /** The receivers of the engine since the storages last changed. Loop lane only. */
    private @Nullable Route routes;

    private int routesRevision;

    private record Route(
            PeerId to,
            long addressee,
            WriteCounts.@Nullable Seen seen,
            @Nullable Route next) {}

    /** A frame whose receiver is determined but whose content is not encoded yet. */
    public record Prepared<T>(PeerId to, Bytes prefix, T message, Function<T, Frame> encoding) {
        /** Returns the same frame of the engine with a digest. */
        public Prepared<T> with(DigestSample sample) {
            return new Prepared<>(to, Envelope.withDigest(prefix, sample), message, encoding);
        }

        private Frame content() {
            return encoding.apply(message);
        }
    }

    public FrameSender(ReplicaContext context, StoredState stored) {
        this.context = context;
        this.stored = stored;
        peers = stored.peers();
        transport = context.transport();
        addresses = context.node().addresses();
        version = context.version();
        longFrames = new LongFrames(context);
    }

    /** Sets what asks for a snapshot in place of the log, if an entry is too long for the transport. Any thread runs it. */
    public void compactWith(Runnable request) {
        longFrames.compactWith(request);
    }

    /**
     * Prepares a message of the engine for sending. Loop lane.
     *
     * @param writeCount the write count that is durable when it is sent
     * @param last see {@link Envelope#lastByte}
     */
    public <M> Prepared<M> prepare(Ready.Send<M> send, Function<M, Frame> encoding, long writeCount, byte last) {
        Route route = route(send.to());
        long seen = route.seen == null ? 0 : route.seen.count(route.addressee);
        Bytes prefix = Envelope.prefix(
                Envelope.Kind.ENGINE, stored.storageId(), route.addressee, version, writeCount, seen, last);
        return new Prepared<>(send.to(), prefix, send.message(), encoding);
    }

    @SuppressWarnings("ReferenceEquality") // an engine keeps its ids, and comparing their text misses the cache
    private Route route(PeerId to) {
        if (routesRevision != peers.revision()) {
            routesRevision = peers.revision();
            routes = null;
        }
        for (Route route = routes; route != null; route = route.next) {
            if (route.to == to) {
                return route;
            }
        }
        for (Route route = routes; route != null; route = route.next) {
            if (route.to.equals(to)) {
                return route;
            }
        }
        Route route = new Route(to, peers.addressOf(to), stored.counts().of(to), routes);
        if (route.seen != null) {
            routes = route;
        }
        return route;
    }

    /**
     * Runs what follows from a poll, and returns the poll without the messages for peers that have another storage
     * afterwards. The engine may have made them from what it knew of the former storage. Loop lane.
     */
    public <M> Ready<M> acrossChange(Ready<M> ready, Runnable change) {
        Map<PeerId, Long> before = new HashMap<>();
        Consumer<Ready.Send<M>> note = send -> before.put(send.to(), route(send.to()).addressee);
        ready.sendNow().forEach(note);
        ready.sendAfterPersist().forEach(note);
        int revision = peers.revision();
        change.run();
        if (revision == peers.revision()) {
            return ready;
        }
        Predicate<Ready.Send<M>> isForSameStorage = send -> {
            long former = before.getOrDefault(send.to(), Envelope.NO_STORAGE);
            return former == Envelope.NO_STORAGE || former == stored.peers().addressOf(send.to());
        };
        return new Ready<>(
                ready.batch(),
                ready.persist(),
                ready.sendNow().stream().filter(isForSameStorage).toList(),
                ready.sendAfterPersist().stream().filter(isForSameStorage).toList(),
                ready.progress(),
                ready.wakeAtNanos());
    }

    /** Prepares a frame for one storage of the peer. */
    public Prepared<Frame> prepare(long storageId, PeerId to, Envelope.Kind kind, Frame content) {
        return new Prepared<>(to, prefix(kind, storageId), content, Function.identity());
    }

    /** Any lane. */
    public void send(List<Prepared<?>> frames) {
        for (int i = 0; i < frames.size(); i++) {
            send(frames.get(i));
        }
    }

    /** Any lane. */
    public void send(Prepared<?> frame) {
        send(frame.to(), frame.prefix(), frame.content());
    }

    /** Sends a frame to the peer with its known storage id. Loop lane. */
    public void send(PeerId to, Envelope.Kind kind, Frame content) {
        send(to, prefix(kind, stored.peers().addressOf(to)), content);
    }

    /** Any lane. */
    public void sendTo(long storageId, PeerId to, Envelope.Kind kind, Frame content) {
        send(to, prefix(kind, storageId), content);
    }

    /** Sends a frame that the peer may process with any storage. Any lane. */
    public void sendToAnyStorage(PeerId to, Envelope.Kind kind, Frame content) {
        sendTo(Envelope.ANY_STORAGE, to, kind, content);
    }

    private Bytes prefix(Envelope.Kind kind, long addressee) {
        return Envelope.prefix(kind, stored.storageId(), addressee, version);
    }

    private void send(PeerId to, Bytes prefix, Frame content) {
        long length = prefix.length() + content.length();
        if (length > LongFrames.ALWAYS_FITTING_BYTES) {
            longFrames.check(to, length, Envelope.Kind.ENGINE.isOf(prefix));
        }
        addresses.sending(to, context.host());
        transport.send(context.group(), to, Envelope.frame(prefix, content));
    }
}

// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.log;

import io.consenso.Bytes;
import io.consenso.PeerId;
import io.consenso.engine.EngineFactory;
import io.consenso.engine.Ready;
import io.consenso.runtime.internal.node.ReplicaContext;
import io.consenso.runtime.internal.wire.Envelope;
import io.consenso.spi.Frame;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Sends frames to the other members. Each frame contains the storage ids of this replica and of the receiver. If the
 * receiver has another storage when the frame arrives, it ignores the frame.
 */
public final class FrameSender {
    private final ReplicaContext context;
    private final StoredState stored;

    /** A frame whose receiver is determined but whose content is not encoded yet. */
    public record Prepared(PeerId to, Bytes prefix, Supplier<Frame> content) {}

    public FrameSender(ReplicaContext context, StoredState stored) {
        this.context = context;
        this.stored = stored;
    }

    /**
     * Prepares messages of the engine for sending. Loop lane.
     *
     * @param writeCount the write count that is durable when they are sent
     */
    public <M> List<Prepared> prepare(
            List<Ready.Send<M>> messages, EngineFactory.Codec<M> codec, long writeCount, byte space, int slowdown) {
        List<Prepared> prepared = new ArrayList<>(messages.size());
        for (Ready.Send<M> send : messages) {
            M message = send.message();
            long addressee = stored.peers().engineAddressOf(send.to());
            Envelope.Disks disks =
                    new Envelope.Disks(writeCount, stored.counts().seen(send.to(), addressee), space);
            Bytes prefix = Envelope.prefix(
                    Envelope.Kind.ENGINE, stored.storageId(), addressee, context.version(), disks, slowdown);
            prepared.add(new Prepared(send.to(), prefix, () -> codec.encode(message)));
        }
        return prepared;
    }

    /**
     * Runs a change of the members, and returns the poll without the messages for peers that the change gives another
     * storage. The engine may have made them before the change, from what it knew of the former storage. Loop lane.
     */
    public <M> Ready<M> acrossChange(Ready<M> ready, Runnable change) {
        Map<PeerId, Long> before = new HashMap<>();
        Stream.concat(ready.sendNow().stream(), ready.sendAfterPersist().stream())
                .forEach(send -> before.put(send.to(), stored.peers().engineAddressOf(send.to())));
        change.run();
        Predicate<Ready.Send<M>> isForSameStorage = send -> {
            long former = before.getOrDefault(send.to(), Envelope.ANY_STORAGE);
            return former == Envelope.ANY_STORAGE || former == stored.peers().engineAddressOf(send.to());
        };
        return new Ready<>(
                ready.batch(),
                ready.persist(),
                ready.sendNow().stream().filter(isForSameStorage).toList(),
                ready.sendAfterPersist().stream().filter(isForSameStorage).toList(),
                ready.progress(),
                ready.wakeAtNanos());
    }

    /** Loop lane. */
    public Prepared prepare(PeerId to, Envelope.Kind kind, Supplier<Frame> content) {
        return new Prepared(to, prefix(kind, stored.peers().addressOf(to)), content);
    }

    /** Any lane. */
    public void send(List<Prepared> frames) {
        for (Prepared frame : frames) {
            send(frame);
        }
    }

    /** Any lane. */
    public void send(Prepared frame) {
        send(frame.to(), frame.prefix(), frame.content().get());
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
        return Envelope.prefix(kind, stored.storageId(), addressee, context.version());
    }

    private void send(PeerId to, Bytes prefix, Frame content) {
        context.node().addresses().sending(to, context.host());
        context.transport().send(context.group(), to, Envelope.frame(prefix, content));
    }
}

// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.autopilot;

import com.google.protobuf.InvalidProtocolBufferException;
import io.consenso.Bytes;
import io.consenso.ForeignText;
import io.consenso.PeerId;
import io.consenso.autopilot.proto.Poll;
import io.consenso.runtime.AutopilotChannel;
import io.consenso.runtime.Node;
import io.consenso.spi.Frame;
import io.consenso.spi.Host;
import io.consenso.spi.Transport;
import java.lang.ref.WeakReference;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.WeakHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;

/**
 * Carries the polls between processes, for all autopilots that use one transport. It answers them from its {@link
 * ChangeLog}, and passes answers to its watches. Thread-safe.
 */
final class NodeChannel implements Transport.Receiver {
    private static final Logger LOG = ForeignText.logger(Autopilot.class);
    private static final int FRAME_BYTES_MAX = 8 * ChangeLog.CHANGES_MAX;

    /** The values refer to their keys, and a simulated process ends without closing. Guarded by the class. */
    private static final Map<Transport, WeakReference<NodeChannel>> OPEN = new WeakHashMap<>();

    private final Transport transport;
    private final ChangeLog changes;
    private final AtomicBoolean isInvalidLogged = new AtomicBoolean();

    /** Guarded by the class. */
    private final Map<WatchKey, RefCounted<NodeWatch>> used = new LinkedHashMap<>();

    private volatile List<NodeWatch> watches = List.of();
    private volatile boolean isSubscribed;

    /** Autopilots with the same host and interval share a watch. */
    private record WatchKey(Host host, Duration interval) {}

    private NodeChannel(Node node) {
        transport = node.transport();
        changes = new ChangeLog(node.host().random().nextLong());
    }

    /** Returns the watch for an autopilot, which must {@link #release} it once. */
    static synchronized NodeWatch acquire(Node node, AutopilotOptions options) {
        WeakReference<NodeChannel> known = OPEN.get(node.transport());
        NodeChannel open = known == null ? null : known.get();
        NodeChannel channel = open == null ? open(node) : open;
        NodeWatch watch = channel.used
                .computeIfAbsent(
                        new WatchKey(node.host(), options.interval()),
                        _ -> new RefCounted<>(new NodeWatch(channel, node, options)))
                .acquire();
        channel.listWatches();
        return watch;
    }

    private static NodeChannel open(Node node) {
        NodeChannel channel = new NodeChannel(node);
        try {
            channel.transport.subscribe(AutopilotChannel.OF_NODES, channel);
            channel.isSubscribed = true;
        } catch (IllegalStateException _) {
            LOG.info("{}: its autopilots cannot rest, because others use the transport through a wrapper", node.self());
        }
        OPEN.put(channel.transport, new WeakReference<>(channel));
        return channel;
    }

    /** Returns true if that was the last user of the watch. */
    boolean release(NodeWatch watch) {
        synchronized (NodeChannel.class) {
            boolean wasLast = RefCounted.release(used, watch);
            listWatches();
            if (used.isEmpty()) {
                OPEN.remove(transport);
                if (isSubscribed) {
                    transport.unsubscribe(AutopilotChannel.OF_NODES);
                }
            }
            return wasLast;
        }
    }

    private void listWatches() {
        watches = used.values().stream().map(RefCounted::get).toList();
    }

    ChangeLog changes() {
        return changes;
    }

    /** Returns whether the polls of peers reach this channel, and their answers. */
    boolean isSubscribed() {
        return isSubscribed;
    }

    void send(PeerId to, Poll poll) {
        transport.send(AutopilotChannel.OF_NODES, to, Frame.of(Bytes.wrap(poll.toByteArray())));
    }

    @Override
    public void onFrame(PeerId from, Bytes frame) {
        try {
            if (frame.length() > FRAME_BYTES_MAX) {
                throw new InvalidProtocolBufferException("it has " + frame.length() + " bytes");
            }
            Poll poll = Poll.parseFrom(frame.asByteBuffer());
            if (poll.getAnswer()) {
                watches.forEach(watch -> watch.onAnswer(from, poll));
            } else {
                send(from, changes.answer(poll));
            }
        } catch (InvalidProtocolBufferException e) {
            if (isInvalidLogged.compareAndSet(false, true)) {
                LOG.warn("dropped an invalid poll from {}: {}", from, ForeignText.reason(e));
            }
        }
    }

    /** The peer may have returned with a build that answers no polls. */
    @Override
    public void onConnect(PeerId peer) {
        watches.forEach(watch -> watch.wakeAll(peer));
    }
}

// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.transport.netty.internal.connection;

import io.consenso.PeerId;
import io.netty.channel.Channel;
import io.netty.channel.EventLoop;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/**
 * Tells which peers are connected, once all that run have had time to connect. With default options, a {@link Dialer}
 * reaches a new process within a second. The handshakes that have begun by then are awaited too, because TLS is slow in a
 * cold JVM; {@code handshakeTimeout} bounds that wait. Thread-safe.
 */
public final class Contacts {
    /** The second is counted in steps, so that a pause of this process does not end it. */
    private static final int STEPS = 10;

    private static final long STEP_MILLIS = 100;

    private final Endpoint endpoint;
    private final EventLoop loop;
    private volatile boolean isComplete;

    private Contacts(Endpoint endpoint, EventLoop loop) {
        this.endpoint = endpoint;
        this.loop = loop;
    }

    /** Begins the wait. Call it when the transport listens. */
    public static Contacts start(Endpoint endpoint, EventLoop loop) {
        Contacts contacts = new Contacts(endpoint, loop);
        // No peer knows a port that the system has just chosen.
        contacts.awaitCalls(endpoint.options().listen().getPort() == 0 ? 0 : STEPS);
        return contacts;
    }

    /** Returns the connected peers, or nothing during the wait. */
    public Optional<Set<PeerId>> peers() {
        if (!isComplete) {
            return Optional.empty();
        }
        return Optional.of(endpoint.links().values().stream()
                .filter(link -> link.connection() != null)
                .map(Link::peer)
                .collect(Collectors.toUnmodifiableSet()));
    }

    private void awaitCalls(int steps) {
        if (steps > 0) {
            afterStep(() -> awaitCalls(steps - 1));
        } else {
            awaitHandshakes(endpoint.channels().stream()
                    .filter(channel -> channel.parent() != null)
                    .toList());
        }
    }

    private void awaitHandshakes(List<Channel> incoming) {
        if (incoming.stream()
                .anyMatch(channel -> channel.isOpen() && channel.pipeline().get(HandshakeHandler.class) != null)) {
            afterStep(() -> awaitHandshakes(incoming));
        } else {
            isComplete = true;
        }
    }

    private void afterStep(Runnable task) {
        var _ = loop.schedule(task, STEP_MILLIS, TimeUnit.MILLISECONDS);
    }
}

// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.transport.netty.internal.connection;

import io.consenso.Bytes;
import io.consenso.PeerId;
import io.consenso.spi.Transport;
import io.netty.channel.Channel;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The link to one peer. At most one connection at a time carries its frames. Thread-safe.
 *
 * <p>With several event loops, an old and a new connection of the same peer may be served at the same time. The lock
 * keeps their frames in order: no frame of the old connection is delivered after the new one is attached.
 */
public final class Link {
    private final PeerId peer;
    private final Kind kind;
    private final Receivers receivers;
    private volatile @Nullable Connection current;
    private volatile String lastAddress = "";
    private volatile @Nullable String connectFailure;
    private volatile boolean isListening;
    private volatile long contactNanos = System.nanoTime();
    private volatile long neededNanos = System.nanoTime();
    private @Nullable Choice choice;

    /** The last socket whose {@code Hello} this process has accepted. */
    private record Choice(Channel channel, long instance, boolean isDialed) {}

    /** What the other side is. */
    enum Kind {
        MEMBER,
        CLIENT
    }

    Link(PeerId peer, Receivers receivers) {
        this(peer, Kind.MEMBER, receivers);
    }

    Link(PeerId peer, Kind kind, Receivers receivers) {
        this.peer = peer;
        this.kind = kind;
        this.receivers = receivers;
    }

    PeerId peer() {
        return peer;
    }

    Kind kind() {
        return kind;
    }

    private boolean reaches(String group) {
        return kind == Kind.MEMBER || group.startsWith(Transport.FROM_CLIENT);
    }

    /** Returns whether there is a connection, and it has no TLS. */
    public boolean isPlain() {
        Connection connection = current;
        return connection != null && connection.isPlain();
    }

    public @Nullable Connection connection() {
        return current;
    }

    /**
     * Records that this process accepts a {@code Hello}. Returns false if it has accepted one of the same process on a
     * socket in the other direction, which is still open.
     */
    synchronized boolean tryChoose(Channel channel, long instance, boolean isDialed) {
        if (choice != null
                && choice.channel().isOpen()
                && choice.instance() == instance
                && choice.isDialed() != isDialed) {
            return false;
        }
        choice = new Choice(channel, instance, isDialed);
        return true;
    }

    /**
     * Makes this the current connection. Returns false if the current one must stay: see {@link
     * Connection#isReplacedBy}.
     */
    synchronized boolean attach(Connection connection) {
        Connection stale = current;
        if (stale != null && !stale.isReplacedBy(connection.instance(), connection.isPreferred())) {
            return false;
        }
        current = connection;
        connectFailure = null;
        isListening = true;
        if (stale != null) {
            stale.close();
            receivers.disconnected(peer, this::reaches);
        }
        receivers.connected(peer, this::reaches);
        return true;
    }

    /** Records the end of an attempt to open a socket. The failure is null if it has succeeded. */
    void onAttempt(@Nullable String failure) {
        connectFailure = failure;
        isListening = failure == null;
    }

    /**
     * Records that a socket was closed before its handshake had timed out. A proxy does that if its target is down, whereas
     * the socket of a paused process stays open.
     */
    void onAttemptClosed() {
        isListening = false;
    }

    /** See {@link Transport#isListening}. */
    public boolean isListening() {
        return isListening;
    }

    public Optional<String> connectFailure() {
        return current == null ? Optional.ofNullable(connectFailure) : Optional.empty();
    }

    /** Records that this process needs a connection and has none. */
    public void onNeed() {
        neededNanos = System.nanoTime();
    }

    /** Returns whether this process has not needed a connection for this time, and has had none. */
    boolean isUnused(long nanos) {
        return System.nanoTime() - neededNanos >= nanos && isSilent(nanos);
    }

    /** Records that the peer has connected, even if it is refused. */
    void onCall() {
        contactNanos = System.nanoTime();
    }

    /** Returns whether there is no connection and the peer has not tried to connect for this time. */
    boolean isSilent(long nanos) {
        return current == null && System.nanoTime() - contactNanos >= nanos;
    }

    /** Records the address at which this process has reached the peer, or which the peer has reported. */
    void foundAt(String address) {
        lastAddress = address;
    }

    /** Returns the address of the last call of {@link #foundAt}; an empty string before the first one. */
    String lastAddress() {
        return lastAddress;
    }

    /** Removes the connection and notifies the receivers. Returns false if it was not the current connection. */
    synchronized boolean detach(Connection connection) {
        if (current != connection) {
            return false;
        }
        contactNanos = System.nanoTime();
        current = null;
        receivers.disconnected(peer, this::reaches);
        return true;
    }

    /**
     * Passes a frame to the receiver of its group. Drops it if the connection is not the current one or the group has
     * no receiver.
     */
    synchronized Receivers.Delivery deliver(Connection connection, Receivers.Subscription to, Bytes payload) {
        return current == connection && reaches(to.group())
                ? receivers.deliver(to, peer, payload, kind != Kind.MEMBER)
                : Receivers.Delivery.DROPPED;
    }
}

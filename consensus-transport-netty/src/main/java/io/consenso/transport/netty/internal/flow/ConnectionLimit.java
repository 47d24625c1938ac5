// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.transport.netty.internal.flow;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Limits the open connections of a transport, from the accept on. Thread-safe.
 *
 * <p>Only the handshake shows whether a caller is a member. So some places are reserved for handshakes, and clients
 * cannot take them. While all are taken, further callers wait in the queue of the listening socket, and handshakes
 * that take too long are closed.
 */
@SuppressWarnings("FutureReturnValueIgnored") // a listener of the close future frees each place
public final class ConnectionLimit {
    private static final int HANDSHAKES_MIN = 2;
    private static final int HANDSHAKES_MAX = 256;
    private static final int CLIENTS_MAX = 10_000;

    /** A connection needs up to this much memory that the budget does not count or cannot refuse. */
    private static final int BUDGET_BYTES_PER_CLIENT = 32 << 10;

    /** The budget does not limit the clients below this number. */
    private static final int CLIENTS_OF_ANY_BUDGET = 256;

    /** A dialer speaks first, so this time includes no round trip. */
    private static final long SILENT_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(100);

    private static final long HANDSHAKE_NANOS_MAX = TimeUnit.SECONDS.toNanos(1);
    private static final long RECHECK_MILLIS = 10;

    private final Memory memory;

    // Guarded by this. The maps hold the time at which each connection entered them, oldest first.
    private final Map<Channel, Long> silent = new LinkedHashMap<>();
    private final Map<Channel, Long> handshakes = new LinkedHashMap<>();
    private final Set<Channel> members = new HashSet<>();
    private final Set<Channel> clients = new HashSet<>();
    private int connectionsMax;
    private @Nullable Channel pausedListener;
    private boolean isRecheckDue;

    public ConnectionLimit(int connectionsMax, Memory memory) {
        this.connectionsMax = connectionsMax;
        this.memory = memory;
    }

    public synchronized void setMax(int connections) {
        connectionsMax = connections;
    }

    /** Counts a connection that the listening socket of the transport has accepted. */
    public void onAccept(Channel channel, Channel listener) {
        synchronized (this) {
            silent.put(channel, System.nanoTime());
            watch(channel);
            if (!isFull()) {
                return;
            }
            pausedListener = listener;
            listener.config().setAutoRead(false);
        }
        scheduleRecheck(listener);
    }

    /** Records that the caller has begun a handshake that needs round trips. */
    public synchronized void onProgress(Channel channel) {
        if (silent.remove(channel) != null) {
            handshakes.put(channel, System.nanoTime());
        }
    }

    /** Counts a connection with a member. It is never refused. */
    public synchronized void addMember(Channel channel) {
        if (members.add(channel)) {
            moved(channel);
        }
    }

    /** Counts the connection of a client. Returns false if there is no place for it. */
    public synchronized boolean tryAddClient(Channel channel) {
        if (clients.size() >= clientsMax()) {
            return false;
        }
        clients.add(channel);
        moved(channel);
        return true;
    }

    /** Returns whether a peer that was not known may connect. It can take half of the places for handshakes. */
    public synchronized boolean acceptsUnknownPeer() {
        return clients.size() + members.size() < connectionsMax - handshakesMax() / 2;
    }

    /** Returns the limit that has refused a client, as a text for its user. */
    public synchronized String describe() {
        String cause = clientsMax() == CLIENTS_MAX
                ? "any node"
                : clientsMax() == clientsOfBudget()
                        ? "its memoryBytesMax of " + memory.budget().bytesMax()
                        : "its connectionsMax of " + connectionsMax;
        return "it has " + clients.size() + ", the most for " + cause;
    }

    private int clientsMax() {
        return Math.min(clientsOfBudget(), connectionsMax - handshakesMax() - members.size());
    }

    private int clientsOfBudget() {
        long fitting = memory.budget().bytesMax() / BUDGET_BYTES_PER_CLIENT;
        return (int) Math.min(CLIENTS_MAX, Math.max(CLIENTS_OF_ANY_BUDGET, fitting));
    }

    private int handshakesMax() {
        return Math.max(HANDSHAKES_MIN, Math.min(HANDSHAKES_MAX, connectionsMax / 6));
    }

    private boolean isFull() {
        int places = Math.min(handshakesMax(), connectionsMax - clients.size() - members.size());
        return silent.size() + handshakes.size() >= Math.max(HANDSHAKES_MIN, places);
    }

    private void moved(Channel channel) {
        if (silent.remove(channel) == null && handshakes.remove(channel) == null) {
            watch(channel);
        }
        resumeIfFree();
    }

    private void watch(Channel channel) {
        channel.closeFuture().addListener(_ -> remove(channel));
    }

    private synchronized void remove(Channel channel) {
        silent.remove(channel);
        handshakes.remove(channel);
        members.remove(channel);
        clients.remove(channel);
        resumeIfFree();
    }

    private void resumeIfFree() {
        if (pausedListener != null && !isFull()) {
            pausedListener.config().setAutoRead(true);
            pausedListener = null;
        }
    }

    private synchronized void scheduleRecheck(Channel listener) {
        if (!isRecheckDue && pausedListener != null && listener.isOpen()) {
            listener.eventLoop().schedule(() -> recheck(listener), RECHECK_MILLIS, TimeUnit.MILLISECONDS);
            isRecheckDue = true;
        }
    }

    private void recheck(Channel listener) {
        try {
            overdue().forEach(ConnectionLimit::closeAtOnce);
        } finally {
            scheduleRecheck(listener);
        }
    }

    private synchronized List<Channel> overdue() {
        isRecheckDue = false;
        resumeIfFree();
        List<Channel> late = new ArrayList<>();
        if (pausedListener != null) {
            long now = System.nanoTime();
            silent.forEach((channel, since) -> addIf(late, channel, now - since > SILENT_NANOS_MAX));
            handshakes.forEach((channel, since) -> addIf(late, channel, now - since > HANDSHAKE_NANOS_MAX));
        }
        return late;
    }

    private static void addIf(List<Channel> late, Channel channel, boolean isLate) {
        if (isLate) {
            late.add(channel);
        }
    }

    /** Closes the socket without the last message of TLS, which would wait for a peer that does not read. */
    public static void closeAtOnce(Channel channel) {
        ChannelHandlerContext first = channel.pipeline().firstContext();
        if (first != null) {
            first.close();
        }
    }
}

// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.spi;

import io.consenso.Bytes;
import io.consenso.PeerId;
import java.io.Closeable;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Carries frames between the processes of one cluster, for all groups.
 *
 * <p>It may drop, delay, repeat and reorder frames. It never changes a frame, and never reports a wrong sender.
 *
 * <p>To wrap a transport, extend {@code ForwardingTransport}.
 */
public interface Transport extends Closeable {
    /** Precedes the name of the group in frames from clients. A transport must deliver no other frames of clients. */
    String FROM_CLIENT = "client/";

    /** Precedes the name of the group in frames to clients. */
    String TO_CLIENT = "reply/";

    /** Returns the id of this process. */
    PeerId self();

    /**
     * Returns the address under which other processes reach this one, in the format that {@link #connect} takes. It
     * never changes.
     */
    String address();

    /**
     * Returns the peers added so far, when the transport was created or by {@link #connect}, and this process. A peer
     * that only this process received a connection from is not included.
     */
    Set<PeerId> peers();

    /**
     * Returns the processes that have a connection with this one, also those that are not in {@link #peers}, but no
     * clients. A founder with an empty storage asks them whether its group exists. Never blocks. By default, there are none.
     *
     * @return empty for a short, bounded time after the start, until running peers have had time to connect. No group is
     *     founded meanwhile
     */
    default Optional<Set<PeerId>> peersInContact() {
        return Optional.of(Set.of());
    }

    /**
     * Sets the address of a peer, new or known. Never blocks. Has no effect if it is the current one, if the peer is
     * this process, or if the transport is closed. A connection to the former address stays open while it works.
     *
     * <p>Two processes can exchange frames as soon as one of them has the address of the other.
     *
     * @throws IllegalArgumentException if the transport cannot parse the address
     */
    void connect(PeerId peer, String address);

    /**
     * Sets further addresses at which a peer may be, in place of those of the last call. While there is no connection,
     * the transport tries them as well as the address of {@link #connect}, which may be among them. Never blocks and
     * never throws. Ignores addresses that it cannot parse, and peers that are not in {@link #peers}.
     *
     * <p>If a transport lacks this method, a node tries the next address of a peer after about 3 s without an answer.
     *
     * @return whether this transport tries alternatives. By default, it does not. Then the node passes them to {@link
     *     #connect} in turn, while the peer does not answer
     */
    default boolean setAlternatives(PeerId peer, List<String> addresses) {
        return false;
    }

    /**
     * Returns the address of a peer or of this process, if it is known. If the peer was last found at one of its
     * alternatives, returns that one. By default, no address is known.
     */
    default Optional<String> addressOf(PeerId peer) {
        return Optional.empty();
    }

    /**
     * Returns the address and the error of the last attempt to connect to this peer, for messages. Empty while there is
     * a connection, or if the attempt has reached a process. Never blocks. By default, no error is known.
     */
    default Optional<String> connectFailure(PeerId peer) {
        return Optional.empty();
    }

    /**
     * Returns whether the process of this peer seems to exist, even if it is paused: its machine has accepted the
     * latest connection. A client leaves a running query with such a member, because the query may be filling its heap.
     * Never blocks. By default, false.
     */
    default boolean isListening(PeerId peer) {
        return false;
    }

    /**
     * Tries all addresses of these peers, and returns the peers at whose address anything answers, with that address. It
     * need not be the peer, and need not speak the protocol. Blocks for at most the timeout. By default, returns no
     * peer, so only frames show that a peer runs.
     *
     * @throws IOException if an address could not be tried
     */
    default Map<PeerId, String> probe(Set<PeerId> peers, Duration timeout) throws IOException {
        return Map.of();
    }

    /** Returns whether callers can prove who they are, for example with TLS. It never changes. By default, false. */
    default boolean authenticates() {
        return false;
    }

    /**
     * Returns whether this client has proved that it is an administrator. It then reaches every group, even one without
     * {@code servesClients}. Only a transport that {@link #authenticates} is asked. By default, false.
     */
    default boolean isAdministrator(PeerId client) {
        return false;
    }

    /** Returns whether this client may change the groups that serve it, and read their snapshots. By default, all may. */
    default boolean mayAdminister(PeerId client) {
        return true;
    }

    /** Starts delivery for the group. Throws {@link IllegalStateException} if the group already has a receiver. */
    void subscribe(String group, Receiver receiver);

    /** Ends delivery for the group. A frame that is being delivered may still arrive. */
    void unsubscribe(String group);

    /** Sends a frame. Never blocks and never throws: if the frame cannot be queued, it is dropped and counted. */
    void send(String group, PeerId to, Frame frame);

    /**
     * Returns the length of the longest frame that {@link #send} does not drop, in bytes. It never changes. A replica
     * does not start if its options allow longer frames, because it would send such a frame again and again. By
     * default, there is no limit.
     */
    default int frameBytesMax() {
        return Integer.MAX_VALUE;
    }

    /**
     * Returns the length of the longest frame that reaches this peer, in bytes. It is less than {@link #frameBytesMax()}
     * while the peer is known to have a lower limit. Never blocks. By default, no such limit is known.
     */
    default int frameBytesMaxTo(PeerId to) {
        return frameBytesMax();
    }

    /**
     * Sets the limits of the node that owns this transport. Called once, before the node subscribes. Frames that are
     * being read and frames that wait to be sent must draw from the budget. A transport that wraps another one must
     * forward this call. By default, it has no effect.
     *
     * @param connectionsMax how many connections may be open. Clients must not take those that members need
     */
    default void limit(MemoryBudget budget, int connectionsMax) {}

    /**
     * Returns false if the queue for this peer is too full for a frame of this length. Never blocks. By default, there
     * is always room.
     */
    default boolean hasRoom(PeerId to, long frameBytes) {
        return true;
    }

    /**
     * Returns how long a frame to this member and its answer now wait behind other bytes, in nanoseconds. Replicas do not
     * take a silence that this delay explains for a failure. Never blocks. By default, 0: then long frames on a narrow link
     * can cause elections.
     *
     * @param aliveWithinNanos the result is 0 unless bytes of the member have arrived within this time
     */
    default long congestionNanos(PeerId peer, long aliveWithinNanos) {
        return 0;
    }

    /** Returns how many frames this transport has dropped, for any reason and in both directions. By default, 0. */
    default long framesDropped() {
        return 0;
    }

    /**
     * Runs a short task that never blocks on a thread that writes frames, which then needs no further wake-up for the
     * frames that the task sends. Returns false, and does not run the task, if there is no such thread, if the caller is
     * one, or if the transport is closed. By default, false.
     */
    default boolean tryRun(Runnable task) {
        return false;
    }

    /** Returns how many remote clients are connected. By default, 0. */
    default int clients() {
        return 0;
    }

    /**
     * Returns what the operator should correct, such as a renewed certificate that cannot be used. Replicas show each text
     * as advice. Never blocks. By default, there is none.
     */
    default List<String> advice() {
        return List.of();
    }

    /** Returns when the certificate of this process expires, if it has one. By default, it has none. */
    default Optional<Instant> certificateExpiry() {
        return Optional.empty();
    }

    /** Closes all connections. Calling it again has no effect. */
    @Override
    void close();

    /**
     * Receives the frames of a group. Called by several threads of the transport. Must not block or throw. It is faster
     * if these threads are {@link LendingThread}s, because a replica can then write and apply entries on them.
     */
    interface Receiver {
        /** Called with each complete frame. The transport has checked the identity of the peer. */
        void onFrame(PeerId from, Bytes frame);

        /**
         * Called in place of {@link #onFrame} by a transport that can pause the connection of a client. If it returns
         * false, the transport keeps the frame, delivers no later frame of this client, and offers it again after a few
         * milliseconds. By default, calls {@link #onFrame} and returns true.
         */
        default boolean offerFrame(PeerId client, Bytes frame) {
            onFrame(client, frame);
            return true;
        }

        /**
         * Called each time a connection to the peer is refused, by either side.
         *
         * @param isLasting whether repeating does not help, as with a wrong cluster name, version or certificate
         */
        default void onRefusal(PeerId peer, String reason, boolean isLasting) {}

        /**
         * Called when a new connection to the peer carries frames. Without this call, a replica repeats a lost
         * introduction only after up to 8 seconds.
         */
        default void onConnect(PeerId peer) {}

        /**
         * Called when the connection to the peer has ended, because the peer has closed it or was silent for too long.
         * This suggests that its process has ended. Without this call, an idle group notices the failure of its leader
         * only at the next request.
         */
        default void onDisconnect(PeerId peer) {}
    }
}

// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.coordination.service;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.consenso.Health;
import io.consenso.client.Client;
import io.consenso.coordination.service.internal.state.QueueKey;
import io.consenso.coordination.service.proto.QueueKind;
import io.consenso.runtime.Replica;
import io.consenso.spi.Host;
import io.consenso.spi.Surroundings;
import java.util.concurrent.CompletableFuture;

/**
 * A client of the coordination service: locks, semaphores, leader latches, barriers, counters and maps, shared by all
 * processes of a group.
 *
 * <p><b>Leases.</b> A client loses its grants if the group does not hear from it for the duration of its {@linkplain
 * CoordinationOptions#lease lease}. Each answered command renews the lease. If the client sends no other commands, it
 * sends a keep-alive every third of a lease while it holds or waits for something. When the lease expires, {@link
 * Grant#isHeld} returns false and {@link Grant#lost} completes.
 *
 * <p>The client counts its lease from the time when it proposed its latest answered command. The other processes count
 * from the time when they applied that command, and wait a quarter longer. So nobody else gets a grant before the
 * client knows that it lost it, if no monotonic clock runs more than a quarter faster than another. Wall clocks are not
 * used. A lease does not help a process that is paused between the check and the use, or a machine whose monotonic
 * clock stops while it is suspended; see {@link Grant}.
 *
 * <p><b>Restart.</b> A process that restarts has a new client, and so has a process that closes its client and opens
 * another one. The grants of the old client end when its lease expires, at the latest.
 *
 * <p><b>Errors.</b> A future fails with a {@link CoordinationException} if nothing is held and nothing was changed, or
 * with the {@link io.consenso.ConsensusException} of the replica. Requests for locks, permits, leadership and barriers
 * are repeated until their deadline, so an unknown outcome never leaves a grant behind. To give up a request, cancel
 * its future. After {@code OutcomeUnknown}, a change of a counter or a map may have been applied or may still be
 * applied, and the other parties of a barrier may have passed.
 *
 * <p><b>New history.</b> After a restore, a recovery or a new founding, a client in a process that is not a member loses
 * its grants, and its waiting requests fail. It then ends, unless its remote client follows new histories. In that case it
 * asks for grants again after a lease and a quarter, so that the holders of the former history have stopped.
 *
 * <p>Thread-safe. Futures complete and listeners are called one at a time and in order, and never delay a keep-alive.
 * If a single call holds up others for 100 ms, those continue on another thread. Losses of grants, failures and futures
 * without callbacks pass a backlog of 100 ms. The calls of one listener always stay in order. While 256 calls block,
 * new requests fail with {@code Overloaded}. While the answers that wait for callbacks fill a twelfth of the heap,
 * further reads wait for room, and later requests may pass them. A read that finds none within the {@code
 * requestTimeout} of the replica or the remote client fails with {@code Overloaded}.
 */
public final class Coordination implements AutoCloseable {
    private final CoordinationClient client;

    private Coordination(CoordinationClient client) {
        this.client = client;
    }

    /** Opens a client on a replica. The machine must be the state machine of that replica. */
    public static Coordination on(Replica replica, CoordinationMachine machine, CoordinationOptions options) {
        return on(replica, machine, options, Host.system());
    }

    /** Opens a client that uses the clock and the threads of the host. The replica must use the same host. */
    public static Coordination on(
            Replica replica, CoordinationMachine machine, CoordinationOptions options, Host host) {
        return on(GroupAccess.of(replica), machine, options, host);
    }

    /**
     * Opens a client in a process that is not a member of the group. The process receives only its own requests, the
     * changes that it watches, the leases, and changes of the leaders of latches. Do not close the remote client
     * before {@link #closeAsync} has completed.
     *
     * <p>The client follows the group with queries. It ends if the state machine or its views reject the first one, or later
     * all of them for the {@code requestTimeout} of the remote client.
     */
    public static Coordination on(Client remote, CoordinationOptions options) {
        return on(remote, options, Host.system());
    }

    /** Opens a client in a process that is not a member. The remote client must use the same host. */
    public static Coordination on(Client remote, CoordinationOptions options, Host host) {
        return new Coordination(Surroundings.callOnPlatformThread(host, () -> RemoteState.open(remote, options, host)));
    }

    static Coordination on(GroupAccess group, CoordinationMachine machine, CoordinationOptions options, Host host) {
        CoordinationClient client =
                new CoordinationClient(group, ObservedState.of(machine), new Watchers(() -> {}), options, host);
        Surroundings.runOnPlatformThread(host, client::open);
        return new Coordination(client);
    }

    CoordinationClient client() {
        return client;
    }

    /** Returns the lock with this name. */
    public FencedLock lock(String name) {
        return new FencedLock(client, new QueueKey(QueueKind.LOCK, stored(name)), 1, 1);
    }

    /** Returns the read-write lock with this name. */
    public ReadWriteLock readWriteLock(String name) {
        return new ReadWriteLock(client, stored(name));
    }

    /** Returns the semaphore with this name and total number of permits. */
    public Semaphore semaphore(String name, int permits) {
        return new Semaphore(client, new QueueKey(QueueKind.SEMAPHORE, stored(name)), permits);
    }

    /** Returns the leader latch with this name. Call {@link LeaderLatch#campaign} to make this process a candidate. */
    public LeaderLatch leaderLatch(String name) {
        return new LeaderLatch(client, new QueueKey(QueueKind.LEADER_LATCH, stored(name)));
    }

    /** Returns the barrier with this name and number of parties. */
    public Barrier barrier(String name, int parties) {
        return new Barrier(client, new QueueKey(QueueKind.BARRIER, stored(name)), parties);
    }

    /** Returns the counter with this name. A new counter is 0. */
    public Counter counter(String name) {
        return new Counter(client, name);
    }

    /** Returns the map with this name. */
    public SharedMap map(String name) {
        return new SharedMap(client, stored(name));
    }

    /**
     * Returns whether this client can get grants, and otherwise why not. It is not live if it is closed, if its replica has
     * stopped, or if it has ended with its remote client. Never blocks.
     */
    public Health health() {
        return client.health();
    }

    /** Returns a name as it is in the state and in events. UTF-8 has a question mark for half of a surrogate pair. */
    static String stored(String name) {
        return new String(name.getBytes(UTF_8), UTF_8);
    }

    /**
     * Starts to release all grants and returns at once. All waiting and later requests fail with {@link
     * CoordinationException.Closed}. Counters and maps still work. Do not close the replica before {@link #closeAsync}
     * has completed; otherwise the grants end only when the lease expires.
     */
    @Override
    public void close() {
        CompletableFuture<Void> _ = client.close();
    }

    /**
     * Closes this client like {@link #close}. The future completes when all grants are released, or when the lease has
     * expired if the group cannot be reached.
     */
    public CompletableFuture<Void> closeAsync() {
        return client.close();
    }
}

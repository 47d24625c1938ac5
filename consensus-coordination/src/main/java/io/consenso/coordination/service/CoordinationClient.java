// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.coordination.service;

import io.consenso.Bytes;
import io.consenso.ConsensusException;
import io.consenso.ForeignText;
import io.consenso.Health;
import io.consenso.RequestFuture;
import io.consenso.UserData;
import io.consenso.coordination.internal.CallbackLanes;
import io.consenso.coordination.internal.ReferenceCount;
import io.consenso.coordination.service.internal.state.MachineObserver;
import io.consenso.coordination.service.internal.state.QueueKey;
import io.consenso.coordination.service.internal.state.QueuedRequest;
import io.consenso.coordination.service.internal.state.RequestId;
import io.consenso.coordination.service.proto.CoordinationCommand;
import io.consenso.coordination.service.proto.CoordinationQuery;
import io.consenso.coordination.service.proto.CoordinationReply;
import io.consenso.spi.Host;
import io.consenso.spi.Surroundings;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The client of the coordination service in one process. It sends the commands, renews the lease and receives the
 * events of the replicated state. {@link PendingAcquires} manages what the process holds and waits for.
 *
 * <p>Methods run on the client's lane unless their comment says otherwise. No code of the application runs there: it gets
 * its own futures and events from {@link #callbacks}.
 */
final class CoordinationClient implements MachineObserver {
    private static final Logger LOG = ForeignText.logger(Coordination.class);

    /** The delay before a failed command is sent again for the first time. */
    static final long RETRY_NANOS = Duration.ofMillis(20).toNanos();

    private final GroupAccess group;
    private final ObservedState state;
    private final Host host;
    private final Host.Lane lane;
    private final CallbackLanes callbacks;
    private final WaitingAnswers answers;
    private final AtomicLong requests = new AtomicLong();
    private final Lease lease;
    private final LeaseMonitor monitor;
    private final Watchers watchers;
    private final PendingReleases releases;
    private final PendingAcquires acquires;
    private final KeepAlives keepAlives;
    private final CompletableFuture<Void> ended = new CompletableFuture<>();
    private final ReferenceCount laneUses = new ReferenceCount();
    private final Outage outage;
    private final RefusedCandidates refusedCandidates = new RefusedCandidates();
    private volatile long id;
    private volatile boolean isClosed;
    private volatile Optional<String> fault = Optional.empty();

    /** Until when the grants of a former history may be in use. */
    private volatile OptionalLong formerGrantsEndNanos = OptionalLong.empty();

    CoordinationClient(
            GroupAccess group, ObservedState state, Watchers watchers, CoordinationOptions options, Host host) {
        this.group = group;
        this.state = state;
        this.watchers = watchers;
        this.host = host;
        lane = Surroundings.capture().around(host.lane("coordination"));
        callbacks = new CallbackLanes("coordination", host);
        answers = new WaitingAnswers(callbacks, host, WaitingAnswers.BYTES_MAX, group.requestTimeout());
        id = newId(host);
        lease = new Lease(host, options.lease().toNanos());
        outage = new Outage(host, lease.lastingNanos());
        monitor = new LeaseMonitor(group, host, lane, id, lease.lastingNanos() / 4);
        releases = new PendingReleases(this, host, lane, lease.lastingNanos());
        acquires = new PendingAcquires(this, options, host, lane);
        keepAlives = new KeepAlives(this, host, lane);
    }

    /** In a command, 0 means that no client sent it. */
    static long newId(Host host) {
        return host.random().nextLong() | 1;
    }

    void open() {
        state.addObserver(this);
    }

    long id() {
        return id;
    }

    ObservedState state() {
        return state;
    }

    Lease lease() {
        return lease;
    }

    CallbackLanes callbacks() {
        return callbacks;
    }

    Watchers watchers() {
        return watchers;
    }

    PendingReleases releases() {
        return releases;
    }

    PendingAcquires acquires() {
        return acquires;
    }

    KeepAlives keepAlives() {
        return keepAlives;
    }

    RefusedCandidates refusedCandidates() {
        return refusedCandidates;
    }

    boolean isClosed() {
        return isClosed;
    }

    /** Implements {@link Coordination#health}. Any thread may call this. */
    Health health() {
        Optional<String> end = isClosed ? Optional.of(PendingAcquires.CLOSED) : fault;
        if (end.isPresent()) {
            return new Health(false, end);
        }
        Health ofGroup = group.health().get();
        if (!ofGroup.isReady()) {
            return ofGroup;
        }
        return new Health(
                true,
                nanosUntilRequests() > 0
                        ? Optional.of(
                                "the group has a new history; nothing is granted until the former leases have ended")
                        : outage.problem().or(callbacks::problem).or(refusedCandidates::problem));
    }

    /** Returns how long requests must still wait for the grants of a former history. Any thread may call this. */
    long nanosUntilRequests() {
        OptionalLong end = formerGrantsEndNanos;
        return end.isEmpty() ? 0 : Math.max(0, end.getAsLong() - host.nanoTime());
    }

    RequestId nextRequest() {
        return new RequestId(id, requests.incrementAndGet());
    }

    /** Runs the task on the lane, or on the calling thread if the client has ended. Any thread may call this. */
    void execute(Runnable task) {
        if (laneUses.begin()) {
            lane.execute(task);
            endUseOfLane();
        } else {
            task.run();
        }
    }

    private void endUseOfLane() {
        if (laneUses.end()) {
            lane.execute(lane::close);
        }
    }

    /** Runs the task on the lane after a third of a lease, unless the client has ended by then. */
    void later(Runnable task) {
        lane.after(lease.lastingNanos() / 3, task);
    }

    /**
     * Asks for permits until the deadline. The request is also given up when the caller cancels or completes the
     * future. Any thread may call this.
     *
     * @param failsIfBusy whether the request fails with {@link Refusals.Busy} instead of waiting
     */
    CompletableFuture<Grant> acquire(QueueKey key, int permits, int capacity, boolean failsIfBusy, Duration deadline) {
        return this.<Grant>refusal().orElseGet(() -> acquires.add(key, permits, capacity, failsIfBusy, deadline));
    }

    /** Returns a failed future if so many callbacks block that the one of a new request would find no lane. */
    private <T> Optional<CompletableFuture<T>> refusal() {
        Surroundings.requireStack();
        return callbacks.problem().map(why -> CompletableFuture.failedFuture(new ConsensusException.Overloaded(why)));
    }

    /**
     * Returns a future for the application with the result of the function. If the caller completes it first, the request
     * is given up, and a grant that arrives nevertheless is released.
     */
    <T> CompletableFuture<T> derive(
            CompletableFuture<Grant> acquired, BiFunction<@Nullable Grant, @Nullable Throwable, T> outcome) {
        CompletableFuture<T> derived = new RequestFuture<>();
        // A future that fails before the application gets it has no callbacks.
        boolean isRefused = acquired.isCompletedExceptionally();
        CompletableFuture<Grant> _ = acquired.whenComplete((grant, failure) -> {
            BooleanSupplier delivery = delivery(derived, () -> outcome.apply(grant, failure));
            Runnable completion = () -> {
                if (!delivery.getAsBoolean() && grant != null) {
                    grant.giveBack();
                }
            };
            if (isRefused) {
                completion.run();
            } else if (failure != null) {
                callbacks.completeFailed(derived, completion);
            } else {
                callbacks.complete(derived, completion);
            }
        });
        RequestFuture.whenDone(derived, (_, _) -> RequestFuture.abandon(acquired));
        return derived;
    }

    private static <T> BooleanSupplier delivery(CompletableFuture<T> future, Supplier<T> outcome) {
        try {
            T value = outcome.get();
            return () -> future.complete(value);
        } catch (RuntimeException e) {
            return () -> future.completeExceptionally(e);
        }
    }

    /** Returns the grant, or throws the failure of its request. */
    static Grant granted(@Nullable Grant grant, @Nullable Throwable failure) {
        if (grant == null) {
            throw failure instanceof RuntimeException known ? known : new CompletionException(failure);
        }
        return grant;
    }

    /** Returns whether the same command may succeed later. */
    static boolean isTemporary(Throwable failure) {
        return failure instanceof ConsensusException.NotLeader
                || failure instanceof ConsensusException.Overloaded
                || failure instanceof ConsensusException.NoSpace
                || failure instanceof ConsensusException.OutcomeUnknown;
    }

    /** Queries the current state. Any thread may call this. */
    <T> CompletableFuture<T> query(CoordinationQuery query, Function<CoordinationReply, T> convert) {
        return answers.read(mode -> forApplication(() -> group.query(query, mode)), convert);
    }

    /** The lane calls for a virtual thread, which could hold a lock of the keep-alives while it waits for a carrier. */
    @SuppressWarnings("FutureReturnValueIgnored") // thenCompose takes the inner future
    private CompletableFuture<CoordinationReply> forApplication(Supplier<CompletableFuture<CoordinationReply>> call) {
        return this.<CoordinationReply>refusal()
                .orElseGet(() -> host.isCallerVirtual()
                        ? CompletableFuture.supplyAsync(call, this::execute).thenCompose(reply -> reply)
                        : call.get());
    }

    /**
     * Proposes a command of the application. Any thread may call this. Every answered command renews the lease, so a
     * busy process keeps its grants even if there is no room for other commands.
     */
    <T> CompletableFuture<T> propose(CoordinationCommand.Builder command, Function<CoordinationReply, T> convert) {
        // Before the hand-over, so that the conversion does not count as a callback of the application.
        return callbacks.handOver(forApplication(() -> proposeAndRenew(command)).thenApply(convert));
    }

    private CompletableFuture<CoordinationReply> proposeAndRenew(CoordinationCommand.Builder command) {
        if (isClosed) {
            return group.propose(command.build());
        }
        long before = host.nanoTime();
        return group.propose(command.setClient(id).build()).whenComplete((_, failure) -> {
            if (failure == null && lease.gainNanos(before) > lease.lastingNanos() / 10) {
                // On the lane, after the events of earlier log entries: the lease may have expired before this command.
                lane.execute(() -> renewLease(before));
            }
        });
    }

    /** Proposes a command of the client itself and calls one of the functions on the lane. */
    void send(CoordinationCommand.Builder command, Consumer<CoordinationReply> answered, Consumer<Throwable> failed) {
        long before = host.nanoTime();
        CompletableFuture<CoordinationReply> _ = group.propose(
                        command.setClient(id).build())
                .whenComplete((reply, failure) -> lane.execute(() -> {
                    if (failure == null) {
                        renewLease(before);
                        answered.accept(reply);
                    } else {
                        Throwable cause = failure instanceof CompletionException && failure.getCause() != null
                                ? failure.getCause()
                                : failure;
                        outage.failed(cause, before);
                        failed.accept(cause);
                    }
                }));
    }

    private void renewLease(long proposedNanos) {
        outage.answered();
        lease.renewed(proposedNanos);
        if (lease.isValid()) {
            acquires.deliverGranted();
        }
    }

    @Override
    public void heard(long client, long index, long ttlMillis) {
        monitor.heard(client, index, ttlMillis);
    }

    @Override
    public void gone(long client) {
        monitor.forget(client);
    }

    @Override
    public void settled(QueuedRequest request) {
        onOwn(request, acquire -> acquires.settledInLog(acquire, request));
    }

    @Override
    public void expired(QueuedRequest request) {
        onOwn(request, acquire -> acquires.expired(acquire, request));
    }

    private void onOwn(QueuedRequest request, Consumer<PendingAcquire> action) {
        if (request.id().client() == id) {
            lane.execute(() -> acquires.find(request.id()).ifPresent(action));
        }
    }

    @Override
    public void firstChanged(QueueKey queue) {
        if (watchers.isWatched(queue)) {
            lane.execute(() -> watchers.firstChanged(queue));
        }
    }

    @Override
    public void entryChanged(String map, String key, Optional<Bytes> value, long version, long index) {
        if (watchers.isWatched(map)) {
            lane.execute(watchers.report(map, new MapChange(key, value, version, index)));
        }
    }

    @Override
    public void restored() {
        lane.execute(() -> {
            acquires.reconcile();
            watchers.missedChanges();
        });
    }

    /** Tells the holders and the watchers that this process no longer follows the group. Any thread may call this. */
    void disconnected(Throwable cause) {
        execute(() -> {
            if (!isClosed) {
                String problem =
                        "this Coordination has ended, so it holds no lock and leads no role. Open a new one, or"
                                + " restart the process. Cause: " + UserData.reason(cause);
                fault = Optional.of(problem);
                LOG.error("{}", problem);
                UserData.log("a Coordination has ended", cause);
                monitor.forgetAll();
                acquires.loseAll(cause);
                watchers.ended(cause);
            }
        });
    }

    /**
     * Continues in a new history. Any thread may call this, before the first event of that history.
     *
     * <p>The client takes another id, because a restored state may contain old grants of this one, which its keep-alives
     * would renew for ever. It asks for nothing during a lease and a quarter, because the holders of the former history
     * may not have noticed its end.
     */
    void beginAgain(long newId, Throwable cause) {
        monitor.beginAgain(newId);
        execute(() -> {
            if (!isClosed) {
                long waitNanos = lease.lastingNanos() + lease.lastingNanos() / 4;
                LOG.warn(
                        "The group has a new history, so all grants are lost. New ones follow in {} ms. Unless the group was"
                                + " restored or recovered, its counters and maps are empty and fencing tokens begin again",
                        TimeUnit.NANOSECONDS.toMillis(waitNanos));
                id = newId;
                formerGrantsEndNanos = OptionalLong.of(host.nanoTime() + waitNanos);
                acquires.loseAll(cause);
            }
        });
    }

    /**
     * Releases every grant and gives up every request. Returns the same future for each call. It completes when the
     * group has removed them, or when the lease has expired. Any thread may call this.
     */
    CompletableFuture<Void> close() {
        Surroundings.requireStack();
        execute(() -> {
            if (!isClosed) {
                isClosed = true;
                state.removeObserver(this);
                monitor.forgetAll();
                acquires.close();
                CompletableFuture<Void> _ = releases.allDone().thenRun(this::end);
            }
        });
        return callbacks.handOver(ended);
    }

    void onEnd(Runnable action) {
        var _ = ended.thenRun(action);
    }

    private void end() {
        ended.complete(null);
        callbacks.close();
        endUseOfLane();
    }
}

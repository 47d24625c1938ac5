// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime;

import io.consenso.Bytes;
import io.consenso.ConsensusException;
import io.consenso.DecidingStateMachine;
import io.consenso.Divergence;
import io.consenso.EffectSource;
import io.consenso.EventPosition;
import io.consenso.FeedEvent;
import io.consenso.FeedHandler;
import io.consenso.GroupAdmin;
import io.consenso.GroupCalls;
import io.consenso.GroupIdentity;
import io.consenso.GroupPosition;
import io.consenso.Health;
import io.consenso.Membership;
import io.consenso.MigrationStatus;
import io.consenso.PeerId;
import io.consenso.PrimaryStateMachine;
import io.consenso.ReadMode;
import io.consenso.ReplicatedState;
import io.consenso.SnapshotMeta;
import io.consenso.Standing;
import io.consenso.StateMachine;
import io.consenso.StateView;
import io.consenso.Status;
import io.consenso.ViewableState;
import io.consenso.WaitingTimer;
import io.consenso.engine.EngineFactory;
import io.consenso.internal.calls.CallTracing;
import io.consenso.internal.metrics.ReplicaFigures;
import io.consenso.runtime.internal.replica.RunningReplica;
import io.consenso.spi.Host;
import io.consenso.spi.Storage;
import io.consenso.spi.Surroundings;
import java.io.IOException;
import java.time.Duration;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Flow;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * One member of a replicated group. Describe it with {@link Node#replica}, and start it with {@code Autopilot.start}. If you
 * manage the members by hand, call {@link Builder#start} instead.
 *
 * <p>Thread-safe. Callbacks may call it, too.
 *
 * <p><b>Threads.</b> One thread at a time runs the state machine and the callbacks of successful futures. While a
 * callback runs, this replica applies nothing. For longer work, use your own executor. Callbacks of failed futures,
 * callbacks of checkpoints, and listeners run on other threads. So do the queries of a {@link ViewableState} and their
 * callbacks, several at a time.
 *
 * <p><b>Leases.</b> A replica of the coordination service or of ShedLock must apply renewals in time. So its callbacks
 * run on other threads, and after 100 ms of them it applies further entries before the next one begins. They overlap
 * with the state machine and with each other only if a single one runs for 100 ms, or if a reply waits behind them
 * until its deadline. {@link #close()} waits for overlapping callbacks as for listeners. If {@link
 * ReplicaOptions.Builder#pendingMax} replies wait behind callbacks, new requests fail at once. If the memory budget has
 * no room for a reply that must wait, a query fails with {@code Overloaded}, and a command with {@code OutcomeUnknown}.
 *
 * <p><b>If your code blocks</b>, heartbeats, elections, log writes and other groups continue. Every command and query
 * completes within 300 ms after its deadline, even if the state machine or up to 255 callbacks never return. With more,
 * new requests fail at once, and only futures without callbacks keep their deadlines.
 * Only {@link #close()} waits for running code. A backlog of virtual threads delays only their
 * own calls.
 */
@SuppressWarnings("InvalidBlockTag") // Error Prone does not know that Javadoc allows the tag "hidden" on methods
public final class Replica implements GroupCalls, AutoCloseable {
    private final Node node;
    private final String group;
    private final RunningReplica running;
    private final CallTracing tracing;
    private volatile boolean awaitsFounding;

    static {
        ReplicaFigures.findWith(replica -> ((Replica) replica).running.figures());
        CallTracing.findWith(Replica.class, replica -> replica.tracing);
    }

    Replica(Node node, String group, RunningReplica running) {
        this.node = node;
        this.group = group;
        this.running = running;
        tracing = new CallTracing(group);
    }

    /**
     * Submits a command. Every replica of the group applies it once. The future completes when this replica has applied
     * it, with the reply of {@link StateMachine#apply}, {@link DecidingStateMachine#apply} or {@link
     * PrimaryStateMachine#execute}. If it fails with a {@link ConsensusException}, the exception says whether the
     * command may have been applied.
     *
     * <p>Works on every replica, which forwards the command to the leader. Commands from one thread are applied in the
     * order of the calls. A command whose future is cancelled may still be applied. Only a witness refuses all
     * commands and queries, with {@link ConsensusException.NotLeader}.
     */
    @Override
    public CompletableFuture<Bytes> propose(Bytes command) {
        return tracing.isOn() ? tracing.command(() -> running.propose(command)) : running.propose(command);
    }

    /**
     * Submits a command that only replicas with this {@link ReplicaOptions.Builder#version} or a newer one understand.
     * Fails with {@link ConsensusException.NotSupported} until all members of the group do, and its {@link #migration} has
     * ended. In a new group that is not ready yet, the command first waits for the version of the founders.
     */
    @Override
    public CompletableFuture<Bytes> propose(Bytes command, int version) {
        return tracing.isOn()
                ? tracing.command(() -> running.propose(command, version))
                : running.propose(command, version);
    }

    /** Does the same as {@link #query(Bytes, ReadMode)} with {@link ReadMode#LINEARIZABLE}. */
    public CompletableFuture<Bytes> query(Bytes query) {
        return query(query, ReadMode.LINEARIZABLE);
    }

    /**
     * Calls {@link ReplicatedState#query} on this replica. A failed query has no effect, so it can be retried. Do not
     * retry one that has failed with an {@link OutOfMemoryError}, because it may have halted this replica.
     */
    @Override
    public CompletableFuture<Bytes> query(Bytes query, ReadMode mode) {
        return tracing.isOn() ? tracing.query(() -> submitQuery(query, mode)) : submitQuery(query, mode);
    }

    /** Submits a query without tracing it. */
    CompletableFuture<Bytes> submitQuery(Bytes query, ReadMode mode) {
        return running.query(query, mode, null);
    }

    /** Does the same as {@link #read(Class, ReadMode, Function)} with {@link ReadMode#LINEARIZABLE}. */
    public <V extends StateView, T> CompletableFuture<T> read(
            Class<V> type, Function<? super V, ? extends T> function) {
        return read(type, ReadMode.LINEARIZABLE, function);
    }

    /**
     * Runs a function on a view of a {@link ViewableState}, beside commands and other queries, and returns its result. The
     * view is valid until the function returns. The future fails like that of a query, or with the exception of the
     * function. The deadline also counts while the function runs; {@link ReadMode#withTimeout} sets another one.
     *
     * @param type the class of the views that the state machine returns
     */
    public <V extends StateView, T> CompletableFuture<T> read(
            Class<V> type, ReadMode mode, Function<? super V, ? extends T> function) {
        Objects.requireNonNull(type);
        Objects.requireNonNull(function);
        Function<StateView, T> read = view -> function.apply(view.feature(type).orElseGet(() -> type.cast(view)));
        return tracing.isOn() ? tracing.query(() -> running.read(mode, read)) : running.read(mode, read);
    }

    /**
     * Returns a page of the timers whose names begin with a prefix, in the order of the names in UTF-8. A page has at most
     * 256 timers, and fewer if they are large. After the last page, it is empty. Each call is a linearizable read, and
     * fails like a query.
     *
     * @param after the last name of the previous page, or null for the first page
     */
    public CompletableFuture<List<WaitingTimer>> timers(String prefix, @Nullable String after) {
        return running.timers(Objects.requireNonNull(prefix), after);
    }

    /**
     * {@inheritDoc}
     *
     * <p>The events come from this replica, when it has applied them. The feed also fails if this replica halts, and with
     * {@link ConsensusException.NotSupported} if the state machine is no {@link EffectSource}.
     */
    @Override
    public Flow.Publisher<FeedEvent<Bytes>> events(EventPosition from) {
        return running.events(from);
    }

    /**
     * {@inheritDoc}
     *
     * <p>A witness never leads, so it ignores the call.
     */
    @Override
    public void consume(String name, FeedHandler<Bytes> handler) {
        running.consume(name, handler);
    }

    @Override
    public CompletableFuture<EventPosition> feedEnd() {
        return running.feedEnd();
    }

    /**
     * Runs the action and sends the commands and queries that it submits together, when it returns. A server that has
     * read several requests from its sockets submits all of them in one batch. They then share a log entry, a write to
     * each disk and a round of messages, which is much faster. Flow control may split a large batch.
     *
     * <p>The action runs on the calling thread. It must not wait for replies, because its requests are not sent yet.
     * Callbacks of successful futures are batches, too: requests that they submit on this replica are sent together.
     */
    public void batch(Runnable action) {
        running.batch(action);
    }

    /**
     * Takes a snapshot now. The future completes when it is on disk. If a peer is fetching the previous snapshot, the
     * new one waits for the end of the transfer. After ten minutes the future fails with {@code OutcomeUnknown}, and
     * the snapshot may still be taken.
     */
    public CompletableFuture<SnapshotMeta> checkpoint() {
        return running.administer(running::checkpoint);
    }

    /** Returns the {@link GroupAdmin}, which changes the members and the leader. It works on every member. */
    public ReplicaAdmin admin() {
        return new ReplicaAdmin(running);
    }

    /** Returns the state of this replica. This is cheap. */
    public Status status() {
        return running.status();
    }

    /** Returns the node of this replica, for its metrics. */
    public Node node() {
        return node;
    }

    /** Returns the name of the group. */
    public String group() {
        return group;
    }

    /**
     * Returns the {@code requestTimeout} of the options.
     *
     * @hidden Only the coordination service needs it.
     */
    public Duration requestTimeout() {
        return running.requestTimeout();
    }

    /** Returns whether this replica is a member, or how far it is from that. This is cheap. */
    public Standing standing() {
        return running.standing();
    }

    /** Returns whether this replica was started as a witness. Its {@link Status#role} shows that only while it votes. */
    public boolean isWitness() {
        return running.isWitness();
    }

    /**
     * Lets a replica that was started with {@link Builder#joinOrFound} form a group. Call it with the same founders on all
     * of them; {@link #standing} shows when the group is formed. The storage keeps the founders, so later calls have no
     * effect, and neither has a call after the replica has joined a group. An existing group can still add the replica.
     *
     * <p>Founders that all have an empty storage form a group even if one of this name exists elsewhere. The autopilot
     * checks that first.
     *
     * @param founders from {@link Membership#of}. Only this replica, if its storage contains a restored backup
     * @throws IllegalArgumentException if the founders do not suit this replica or its options
     * @throws IllegalStateException if the replica was started in another way
     * @hidden Only the autopilot needs it.
     */
    public void found(Membership founders) {
        running.found(founders);
    }

    /**
     * Sets or clears a line for operators that says what the group waits for. It appears in {@code consenso status}, and
     * after the problem in {@link #health}. It does not change whether the replica is ready.
     *
     * @hidden Only the autopilot needs it.
     */
    public void advise(Optional<String> advice) {
        running.advise(advice);
    }

    /**
     * Returns a line for operators that says what the autopilot waits for, and what this replica retries without
     * success, with the remedy. The replica may be ready meanwhile.
     */
    public Optional<String> advice() {
        return running.adviceWithoutHolds();
    }

    /**
     * Returns the names of what holds commands back on this replica, such as {@code a leader} or {@code a write to the
     * disk}. Each completes the words "commands wait for". The usual steps of a command appear only when they take more
     * than about a second, so the list is empty in a healthy group. It is also empty once the replica has stopped.
     *
     * <p>The names are for operators, and may change in a later release. A replica with holds may be {@linkplain #health
     * ready}. This call is cheap, never waits, and does not wake the group.
     */
    public List<String> holds() {
        return running.holds();
    }

    /**
     * Returns whether this replica waits to found its group, and has heard of no existing one. A group that a rolling
     * upgrade adds is founded only when the last process has it. So a readiness probe that covers other groups, too, must
     * leave this replica out. The result is false for the first few seconds, in which an existing group would answer.
     */
    public boolean awaitsFounding() {
        return awaitsFounding || running.awaitsFounding();
    }

    /**
     * Sets the result of {@link #awaitsFounding}.
     *
     * @hidden Only the autopilot needs it.
     */
    public void setAwaitsFounding(boolean awaits) {
        awaitsFounding = awaits;
    }

    /**
     * Returns how many more voters may fail while the group can still commit commands and elect a leader. Only the leader
     * knows that; on other replicas, the result is empty. This is cheap, and does not wake the group.
     *
     * <p>A voter counts if it answers with its own storage, has the log that it needs to be {@linkplain #health ready},
     * has disk space, and neither its disk nor its state machine hangs. A silent one counts for a few more seconds, and
     * longer while many groups are awake. While old and new voters decide together, the result is the lower one of both.
     */
    public OptionalInt toleratedFailures() {
        return running.toleratedFailures();
    }

    /**
     * Returns the progress of the {@linkplain io.consenso.MigratingState migration} to the next version of the application,
     * or empty if none runs or waits for the version of the library. This is cheap.
     */
    public Optional<MigrationStatus> migration() {
        return running.migration();
    }

    /** Returns how many sessions the group has, as far as this replica has applied the log. */
    public int sessions() {
        return running.sessions();
    }

    /** Returns the ids of the group and of its history, or empty while this replica waits to form or join the group. */
    public Optional<GroupIdentity> identity() {
        return running.identity();
    }

    /** Returns a position that includes all commands that this replica has applied, for {@link ReadMode#atLeast}. */
    @Override
    public GroupPosition position() {
        return running.position();
    }

    /**
     * Describes the replies that this replica gave from a state that a majority or an older build has contradicted since.
     * Each line names the log entries of one difference, in words for an operator. The list has at most ten lines. It
     * outlasts a halt and a restart, and is cleared a week after its last line was added.
     */
    public List<String> overruledReplies() {
        return running.overruledReplies();
    }

    /** Returns the members that this replica knows to differ from the group, itself included. */
    public List<Divergence> divergences() {
        return running.divergences();
    }

    /** Returns whether this replica is live and ready. Never waits for the disk or the state machine. */
    public Health health() {
        return running.health();
    }

    /**
     * Blocks until this replica is {@linkplain Health#isReady ready}: it is a member of the group, knows a leader and
     * has caught up with it. Call it after the start, because the other members may take longer to start than a request
     * waits. A new group needs all its founders, and an existing one a majority of its voters.
     *
     * <p>The replica can stop being ready at any time, so later requests can still fail. Do not call this method from
     * the state machine, a listener or a callback, because the replica may need that thread to become ready.
     *
     * @param timeout the longest time to wait. If it is zero or negative, this method checks once
     * @throws TimeoutException if the replica is not ready in time. The message says what it waits for. The replica
     *     keeps running, so you may wait again
     * @throws ConsensusException.Halted if the replica halts or is closed, before or during the wait
     * @throws InterruptedException if the thread is interrupted while the replica is not ready
     */
    public void awaitReady(Duration timeout) throws InterruptedException, TimeoutException {
        running.awaitReady(timeout);
    }

    /**
     * Does the same as {@link #health}, but the problem is not followed by the {@link #advice}.
     *
     * @hidden Only the autopilot needs it.
     */
    public Health healthWithoutAdvice() {
        return running.healthWithoutAdvice();
    }

    /**
     * Returns what is damaged in the stored data of this replica, until the replica has replaced it. Never waits for the
     * disk.
     */
    public Optional<String> damage() {
        return running.damage();
    }

    /**
     * Stops this replica. A leader first hands over to another voter, which takes a few round trips, and at most two
     * seconds if no voter takes over. Unanswered commands fail with {@code OutcomeUnknown} if they were sent, and with
     * {@code Halted} if not. Calling it again has no effect.
     *
     * <p>If the state has changed since the last snapshot, takes one for at most two seconds, so that the next start
     * applies no command again; see {@link ReplicaOptions.Builder#snapshotOnClose}. If a call for that snapshot hangs,
     * this method returns, and the group and the storage stay in use until that call ends.
     *
     * <p>Waits for the state machine, for callbacks of successful futures and for an earlier snapshot that is being written.
     * Waits at most five seconds in all for that call, listeners and other callbacks, and never for code that has called
     * {@code System.exit}. An interrupt does not end the wait, and stays set.
     */
    @Override
    public void close() {
        closeAll(List.of(this));
    }

    /**
     * Does the same as {@link #close} for several replicas, with the limits of one call.
     *
     * @hidden Only the autopilot needs it.
     */
    public static void closeAll(Collection<Replica> replicas) {
        Map<Host, Map<RunningReplica, Runnable>> byHost = new LinkedHashMap<>();
        for (Replica replica : replicas) {
            byHost.computeIfAbsent(replica.node.host(), _ -> new LinkedHashMap<>())
                    .put(replica.running, () -> replica.node.release(replica.group));
        }
        byHost.forEach(RunningReplica::closeAll);
    }

    LeaderCalls leaderCalls() {
        return new LeaderCalls(running);
    }

    void setSuspended(boolean isSuspended) {
        running.ability().setSuspended(isSuspended);
    }

    boolean isSlowLeader(PeerId member) {
        return running.isSlowLeader(member);
    }

    Optional<Throwable> fault() {
        return running.fault();
    }

    void skipLastSnapshot() {
        running.skipLastSnapshot();
    }

    void setWantsOtherVoters(boolean wants) {
        running.setWantsOtherVoters(wants);
    }

    boolean servesClients() {
        return running.servesClients();
    }

    /** Replaces the log by a snapshot, for {@link Storage#onSnapshotNeeded}. Does not block. */
    void snapshotNeeded() {
        running.snapshotNeeded();
    }

    /** Compacts the log if that is cheap, for {@link Storage#onCompactionAdvised}. Does not block. */
    void compactionAdvised(Storage.CompactionAdvice advice) {
        running.compactionAdvised(advice);
    }

    /** Collects the settings of a replica. Engine and state machine are required. */
    public static final class Builder {
        private final Node node;
        private final ReplicaSettings settings;

        Builder(Node node, String group) {
            this.node = node;
            settings = new ReplicaSettings(group);
            settings.voters = Surroundings.callOnPlatformThread(
                    node.host(), node.resources().addresses()::configuredPeers);
            settings.hasDefaultVoters = true;
        }

        /**
         * Sets the members that form the group, the same on all of them and at every start. A new group is formed when
         * all of them have been started and have reached each other. After that, a replica does not start with others.
         *
         * <p>Default: for a new group, the peers that the application has given to the transport, and this process.
         * Peers that have only joined another group are not among them. For a stored group, the members that formed it.
         *
         * <p>If the transport knows further peers, an empty replica first asks them whether the group exists, and waits up
         * to 2 s for their answers. Once these voters are no longer a majority of the group, use {@link #join} instead.
         */
        public Builder voters(Collection<PeerId> peers) {
            settings.voters = List.copyOf(peers);
            settings.hasDefaultVoters = false;
            return this;
        }

        /**
         * Sets which of the {@link #voters} are witnesses, the same on all of them and at every start. A witness votes and
         * acknowledges entries, but stores no commands and never leads. It needs no state machine and refuses commands and
         * queries. At most half of the voters can be witnesses. Default: none.
         *
         * <p>For a replica that {@linkplain #join joins}, set only its own id, and add it with {@link
         * Membership#withWitness}.
         */
        public Builder witnesses(Collection<PeerId> peers) {
            settings.witnesses = List.copyOf(peers);
            return this;
        }

        /**
         * Joins an existing group instead of forming one. The replica waits until {@link GroupAdmin#changeMembership} adds
         * it. It needs no list of members, because the group tells it. Set it at every start.
         */
        public Builder join() {
            settings.joins = true;
            return this;
        }

        /**
         * Leaves open whether this replica joins a group or forms one. With the data of a member, it returns to its group.
         * Otherwise it waits until it is added, as with {@link #join}, or until {@link Replica#found} is called. A restored
         * backup waits only for the latter.
         *
         * @hidden Only the autopilot needs it.
         */
        public Builder joinOrFound() {
            settings.mayFound = true;
            return join();
        }

        /** Sets the protocol. Required. */
        public Builder engine(EngineFactory<?> factory) {
            settings.engine = Objects.requireNonNull(factory);
            return this;
        }

        /**
         * Sets the state machine, usually a {@link io.consenso.TypedStateMachine}. Its {@linkplain ReplicatedState style of
         * replication} must be the same on all members. Required, except for a witness, which ignores it. Only the replica
         * may use it from now on.
         */
        public Builder stateMachine(ReplicatedState replicated) {
            settings.state = Objects.requireNonNull(replicated);
            return this;
        }

        /** Sets limits, deadlines and snapshot triggers. */
        public Builder options(ReplicaOptions bounds) {
            settings.options = Objects.requireNonNull(bounds);
            return this;
        }

        /** Adds a listener. */
        public Builder listener(ReplicaListener listener) {
            settings.listeners.add(Objects.requireNonNull(listener));
            return this;
        }

        /**
         * Forms the group without these voters, which must never have been started, or only with storage format 1.
         * They can join later, and have no vote until then. Set the same on all other members, which must be a
         * majority. Remove it once the group is formed: founders that have it and lose their storages could form a
         * second group.
         */
        public Builder formWithout(Collection<PeerId> missing) {
            settings.formWithout = Set.copyOf(missing);
            return this;
        }

        /**
         * Restores the newest snapshot and starts the replica. If the snapshot or entries are damaged, the replica first
         * replaces them, in the background; see {@link Replica#damage}.
         *
         * @throws IllegalStateException if the engine or the state machine is missing, if the group already has a
         *     replica on this node that is not closed, or if the node is closed
         * @throws IllegalArgumentException if this process is not a voter, if the options do not suit the voters or the
         *     longest frame of the transport, or if the stored data belongs to other voters, settings, another engine,
         *     another style or a newer version
         * @throws IOException if the storage cannot be read, or has damage that no other member can replace
         */
        public Replica start() throws IOException {
            return Surroundings.callOnPlatformThread(node.host(), () -> settings.startOn(node));
        }
    }
}

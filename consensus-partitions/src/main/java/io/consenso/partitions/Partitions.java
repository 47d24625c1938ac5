// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.partitions;

import io.consenso.Bytes;
import io.consenso.ConsensusException;
import io.consenso.FeedHandler;
import io.consenso.ForeignText;
import io.consenso.GroupCalls;
import io.consenso.Health;
import io.consenso.MappedFuture;
import io.consenso.ReadMode;
import io.consenso.ReplicatedState;
import io.consenso.autopilot.AutopilotOptions;
import io.consenso.autopilot.WantedMembers;
import io.consenso.client.Client;
import io.consenso.engine.EngineFactory;
import io.consenso.internal.calls.CallTracing;
import io.consenso.partitions.internal.base.Layouts;
import io.consenso.partitions.internal.base.Names;
import io.consenso.partitions.internal.base.Settings;
import io.consenso.partitions.internal.load.CheckedFactory;
import io.consenso.partitions.internal.node.PartitionNode;
import io.consenso.partitions.proto.Layout;
import io.consenso.runtime.Node;
import io.consenso.runtime.Replica;
import io.consenso.runtime.ReplicaListener;
import io.consenso.runtime.ReplicaOptions;
import io.consenso.spi.Surroundings;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.IntFunction;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * A state that is divided into a fixed number of groups, each with its copies on some of the nodes. Start it in the same way
 * on every process and at every start.
 *
 * <pre>{@code
 * Partitions orders = Partitions.builder("orders")
 *         .partitions(64)
 *         .engine(Raft.engine())
 *         .stateMachine(partition -> new Orders())
 *         .start(node, wantedMembers);
 * orders.of("customer-7").propose(command);
 * }</pre>
 *
 * <p>Copies and leaders spread by themselves over the wanted members. A small group, the directory, plans that. Without it,
 * the partitions serve and restart, but do not move.
 *
 * <p>Calls go to the leader of their partition. Only a query whose {@link ReadMode} accepts an older state uses the replica on
 * this node, if there is one. A {@linkplain #consumeAll named consumer} follows its partition: add it on every node,
 * and the one that leads runs it.
 *
 * <p>Thread-safe. Close it before its node.
 */
public final class Partitions implements PartitionCalls, AutoCloseable {
    private final Settings settings;
    private final PartitionNode running;

    static {
        CallTracing.findWith(
                Partitions.class, partitions -> partitions.running.router().tracing());
    }

    private Partitions(Settings settings, PartitionNode running) {
        this.settings = settings;
        this.running = running;
    }

    /** Creates the state machines of the partitions. */
    @FunctionalInterface
    public interface StateMachineFactory {
        /**
         * Returns a new, empty state machine. Called by one thread at a time, whenever a replica starts on this node. An object
         * that it has returned before is refused.
         */
        ReplicatedState create(int partition) throws IOException;
    }

    /**
     * Returns a builder. The groups of the partitions have the names {@code NAME.7-of-64}; {@code NAME.directory} and {@code
     * NAME.node} are taken, too.
     *
     * @param name 1 to 64 ASCII letters, digits, hyphens or underscores, beginning with a letter or a digit
     */
    public static Builder builder(String name) {
        return new Builder(new Names(name));
    }

    /** Returns the name. */
    public String name() {
        return settings.names().set();
    }

    /** Returns the number of partitions. */
    public int count() {
        return settings.count();
    }

    @Override
    public GroupCalls of(Bytes key) {
        return running.router().of(key);
    }

    @Override
    public GroupCalls partition(int number) {
        return running.router().partition(number);
    }

    @Override
    public CompletableFuture<Void> eraseDeleted() {
        return running.router().eraseDeleted();
    }

    @Override
    public CompletableFuture<List<Bytes>> queryAll(Bytes query, ReadMode mode) {
        return running.router().queryAll(query, mode);
    }

    @Override
    public void consumeAll(String name, FeedHandler<Bytes> handler) {
        running.consume(IntStream.range(0, count()).boxed().toList(), name, handler);
    }

    @Override
    public CompletableFuture<Placement> placement() {
        return MappedFuture.of(running.router().placement(), picture -> new Placement(settings.names(), picture));
    }

    /**
     * Returns the replicas on this node by partition, for views, metrics and administration. The map is a copy. A replica is
     * closed when its partition has moved away, so do not keep it, and do not close it. After a start, it is missing and not
     * ready until the wanted nodes have shown no later restore. That waits 6 intervals for silent ones, and 30 for their list.
     */
    public SortedMap<Integer, Replica> replicas() {
        return running.replicas();
    }

    /**
     * Keeps further moves from beginning, on all nodes and across restarts, until {@link #resumeMoves}. Moves that have
     * begun finish, and lost copies are still replaced. The future returns the placement once the pause is stored.
     *
     * <p>It fails like {@link #placement},
     * and with {@link ConsensusException.OutcomeUnknown} if the directory does not confirm in time. You may repeat it.
     */
    public CompletableFuture<Placement> pauseMoves() {
        return MappedFuture.of(
                running.router().setMovesPaused(true), picture -> new Placement(settings.names(), picture));
    }

    /** Ends the pause of {@link #pauseMoves}, if there is one. The future completes and fails in the same way. */
    public CompletableFuture<Placement> resumeMoves() {
        return MappedFuture.of(
                running.router().setMovesPaused(false), picture -> new Placement(settings.names(), picture));
    }

    /** Returns the replica of the directory, if this node has one. The rules of {@link #replicas} hold. */
    public Optional<Replica> directory() {
        return running.directory();
    }

    /**
     * Returns whether this node is live and ready. It is ready if the partitions are founded, and so are all its copies, except
     * those that only move to or from it. A node with a new disk also waits until the directory has found that each copy it
     * may have lost is replaced, and each copy of an unwanted node that is gone. So does another node that starts without one
     * of its copies, or for which the directory names a missing one, but only until the directory has been silent for 30
     * intervals. Its calls count as in {@link Client#health}.
     *
     * <p>A copy that has halted or cannot load makes the node unready, unless its partition has failed on most of its holders,
     * and at least two. A halt ends liveness only if the shared log has failed, memory has run out, or all copies have halted.
     */
    public Health health() {
        return running.health();
    }

    /**
     * Returns whether a rolling upgrade is adding these partitions. They are founded only when the last node runs them, so a
     * readiness probe that also covers other groups must leave them out meanwhile. The result is false once this node has
     * been ready, or has heard that they were founded without its disk.
     */
    public boolean awaitsFounding() {
        return running.awaitsFounding();
    }

    /** Returns a line for operators that says what the partitions wait for, with the remedy. The node may be ready meanwhile. */
    public Optional<String> advice() {
        return running.advice();
    }

    /**
     * Waits until the copies of this node have moved to others, after it was taken from the wanted members. The wait lasts
     * while the moves make progress; see {@link Builder#drainTimeout}. Calls work meanwhile, and afterwards.
     *
     * @return true if this node has no copies left; false, without waiting for moves, if it is still wanted or has never
     *     read the wanted members
     * @throws TimeoutException if copies are left, so that the data of this node is still needed. The message says why. The
     *     moves go on, and you may call this method again
     */
    public boolean drain() throws TimeoutException, InterruptedException {
        return running.drain(Long.MAX_VALUE);
    }

    /** Does the same as {@link #drain()}, but gives up after this time even if the moves make progress. */
    public boolean drain(Duration limit) throws TimeoutException, InterruptedException {
        return running.drain(Math.max(0, TimeUnit.NANOSECONDS.convert(limit)));
    }

    /**
     * Closes the replicas. First waits like {@link #drain()}, unless that method has given up in the last 30 intervals
     * of the autopilot, 15 s by default. If copies are left, it only logs a warning. Unanswered calls fail as in {@link
     * Client#close}. Calling it again has no effect.
     */
    @Override
    public void close() {
        running.close();
    }

    /**
     * Collects the settings. The number of partitions, the engine and the state machine are required. Each method throws {@link
     * IllegalArgumentException} if its value cannot work.
     */
    public static final class Builder {
        private static final int COPIES_MAX = 9;

        private static final Duration LONGEST = Duration.ofDays(365);

        private static final Pattern ZONE = Pattern.compile("[A-Za-z0-9._-]{1,64}");

        private final Names names;
        private @Nullable Layout layout;
        private int copies = 3;
        private String zone = "";
        private @Nullable EngineFactory<?> engine;
        private @Nullable StateMachineFactory machines;
        private Optional<CheckedFactory.Factory<ReplicaListener>> listeners = Optional.empty();
        private ReplicaOptions options = ReplicaOptions.defaults();
        private AutopilotOptions autopilots = AutopilotOptions.defaults();
        private Optional<Duration> moveFromSilentNodeAfter = Optional.empty();
        private Duration drainTimeout = Duration.ofMinutes(10);

        private Builder(Names names) {
            this.names = names;
        }

        /** Sets the number of partitions, from 1 to 16,384. It is the same on all nodes, and never changes. Required. */
        public Builder partitions(int count) {
            layout = Layouts.of(count);
            return this;
        }

        /** Sets how many nodes hold each partition, from 1 to 9. A new value counts when all nodes have it. Default: 3. */
        public Builder copies(int count) {
            if (count < 1 || count > COPIES_MAX) {
                throw new IllegalArgumentException("there must be 1 to " + COPIES_MAX + " copies, not " + count);
            }
            copies = count;
            return this;
        }

        /**
         * Sets the zone of this node: 1 to 64 ASCII letters, digits, dots, hyphens or underscores. Give one to all nodes or to
         * none. Three or more copies need three zones. Default: none.
         */
        public Builder zone(String name) {
            if (!ZONE.matcher(name).matches()) {
                throw new IllegalArgumentException(
                        "a zone must have 1 to 64 ASCII letters, digits, '.', '_' or '-', but is "
                                + ForeignText.quoted(name));
            }
            zone = name;
            return this;
        }

        /** Sets the protocol of the partitions and of the directory. Required. */
        public Builder engine(EngineFactory<?> factory) {
            engine = Objects.requireNonNull(factory);
            return this;
        }

        /** Sets what creates the state machines. Required. */
        public Builder stateMachine(StateMachineFactory factory) {
            machines = Objects.requireNonNull(factory);
            return this;
        }

        /**
         * Sets the options of each replica. Its deadline and its limits also hold for the calls of this node to each partition.
         * They must have no preferred leaders.
         */
        public Builder options(ReplicaOptions replicas) {
            if (!replicas.preferredLeaders().isEmpty()) {
                throw new IllegalArgumentException(
                        "partitions spread their leaders by themselves; remove preferredLeaders");
            }
            options = replicas;
            return this;
        }

        /**
         * Sets the interval of the nodes and of their autopilots, the same on all, and whether empty nodes may found the
         * partitions. {@link #drainTimeout} replaces the time to leave.
         */
        public Builder autopilot(AutopilotOptions steering) {
            autopilots = Objects.requireNonNull(steering);
            return this;
        }

        /** Sets what creates the listener of each replica that starts on this node, given its partition. Default: none. */
        public Builder listener(IntFunction<ReplicaListener> factory) {
            listeners = Optional.of(factory::apply);
            return this;
        }

        /**
         * Lets the copies of a wanted node move to others when it has been silent for this time, at most a year. They move back
         * when it returns. Set the same on all nodes, and much more than a restart takes. Default: silence moves nothing.
         */
        public Builder moveFromSilentNodeAfter(Duration silence) {
            if (silence.isZero()) {
                throw new IllegalArgumentException("moveFromSilentNodeAfter must be positive");
            }
            moveFromSilentNodeAfter = Optional.of(checked("moveFromSilentNodeAfter", silence));
            return this;
        }

        /**
         * Sets how long {@link Partitions#drain()} and {@link Partitions#close} wait while no move makes progress. They also
         * give up if no copy has left this node for 100 times as long. Zero turns the wait off. Default: 10 minutes.
         */
        public Builder drainTimeout(Duration timeout) {
            drainTimeout = checked("drainTimeout", timeout);
            return this;
        }

        private static Duration checked(String name, Duration time) {
            if (time.isNegative() || time.compareTo(LONGEST) > 0) {
                throw new IllegalArgumentException(name + " must be between 0 and one year, is " + time);
            }
            return time;
        }

        /**
         * Starts the replicas that the node has stored. Waits neither for other nodes nor for the source. What only they can show,
         * such as too few nodes or zones, appears in {@link Partitions#health} and {@link Partitions#advice}, and changes nothing.
         *
         * <p>The partitions are not founded while a wanted node has the data of a group with their name, unless the
         * application starts that group too. They would begin empty, and hide that data.
         *
         * <p>Once the partitions are founded, this waits at most 10 s for the copies. Slower ones load in the background, and
         * those that fail are named in the advice and tried again. The failure of a copy is thrown only if it shows a wrong
         * configuration, or if all stored partitions fail.
         *
         * @param wanted names all nodes, at most 1,000
         * @throws IllegalStateException if a required setting is missing, if the node runs these partitions already, or if
         *     the factory returns no new object
         * @throws IllegalArgumentException if the stored data has another number of partitions, if a {@linkplain
         *     WantedMembers#of fixed list} has a stand-by, or as {@link Replica.Builder#start} does
         * @throws UnsupportedOperationException if the storage cannot list its groups
         * @throws IOException if the storage cannot be read, or if the factory throws it for all stored partitions
         */
        public Partitions start(Node node, WantedMembers wanted) throws IOException {
            Objects.requireNonNull(wanted);
            Settings settings = new Settings(
                    names,
                    required(layout, "partitions"),
                    copies,
                    zone,
                    options,
                    autopilots,
                    moveFromSilentNodeAfter,
                    drainTimeout);
            StateMachineFactory factory = required(machines, "stateMachine");
            CheckedFactory checked =
                    new CheckedFactory(settings, node.host(), required(engine, "engine"), factory::create, listeners);
            return new Partitions(
                    settings,
                    Surroundings.callOnPlatformThread(
                            node.host(), () -> PartitionNode.start(settings, checked, node, wanted)));
        }

        private static <T> T required(@Nullable T part, String name) {
            if (part == null) {
                throw new IllegalStateException("partitions need ." + name + "(...)");
            }
            return part;
        }
    }
}

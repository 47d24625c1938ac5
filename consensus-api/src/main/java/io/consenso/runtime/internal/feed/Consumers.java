// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.feed;

import io.consenso.Bytes;
import io.consenso.ConsensusException;
import io.consenso.EventPosition;
import io.consenso.FeedHandler;
import io.consenso.ForeignText;
import io.consenso.Version;
import io.consenso.runtime.internal.core.apply.StatePart;
import io.consenso.runtime.internal.node.CloseWait;
import io.consenso.runtime.internal.node.ReplicaContext;
import io.consenso.runtime.internal.wire.EntryCodec;
import io.consenso.runtime.internal.wire.LegacyRule;
import io.consenso.runtime.proto.ConsumerChange;
import io.consenso.runtime.proto.SnapshotHeader;
import io.consenso.spi.Entry;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The named consumers of a replica. Connects their runners with the leadership and with the {@link ConsumerPositions}. The
 * leader runs them all. Thread-safe. Reading takes no lock, because virtual threads check the health.
 */
public final class Consumers implements StatePart {
    /** The topic under which an administrator asks for {@link #failedEvent}. */
    public static final String FAILURE = "feed/failure";

    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9._-]{1,64}");
    private static final int SHOWN_MAX = 3;

    private final ReplicaContext context;
    private final Optional<Feed> feed;
    private final ConsumerPositions positions = new ConsumerPositions();
    private final PendingChanges pending;

    /** Sorted by name. Replaced under the lock, and never changed. */
    private volatile Map<String, ConsumerRunner> runners = Map.of();

    private volatile long epoch;
    private Version version = Version.FIRST;
    private volatile @Nullable ConsensusException stopped;

    /** Guarded by this. */
    private final List<Removal> removals = new ArrayList<>(0);

    private record Removal(String name, CompletableFuture<String> done) {}

    /** @param feed empty if the state machine has no effects */
    public Consumers(ReplicaContext context, Optional<Feed> feed) {
        this.context = context;
        this.feed = feed;
        pending = new PendingChanges(context);
    }

    public ConsumerPositions positions() {
        return positions;
    }

    PendingChanges pending() {
        return pending;
    }

    /** Adds a consumer; see {@code GroupCalls.consume}. */
    public void add(String name, FeedHandler<Bytes> handler) {
        requireName(name);
        Objects.requireNonNull(handler);
        Feed source = feed.orElseThrow(() -> new ConsensusException.NotSupported(
                "the state machine emits no events, because it is no EffectSource"));
        ConsumerRunner runner;
        synchronized (this) {
            requireRunning();
            if (runners.containsKey(name)) {
                throw new IllegalStateException(context.name() + " already has the consumer " + name);
            } else if (runners.size() >= ConsumerPositions.COUNT_MAX) {
                throw new IllegalStateException(context.name() + " already has " + runners.size() + " consumers");
            }
            runner = new ConsumerRunner(context, this, source, name, handler);
            Map<String, ConsumerRunner> next = new TreeMap<>(runners);
            next.put(name, runner);
            runners = next;
            holdForSlowest();
        }
        runner.signal();
    }

    private static void requireName(String name) {
        if (!NAME.matcher(name).matches()) {
            throw new IllegalArgumentException(
                    "the name of a consumer has 1 to 64 ASCII letters, digits, dots, hyphens "
                            + "or underscores, but is " + ForeignText.quoted(name));
        }
    }

    private void requireRunning() {
        ConsensusException reason = stopped;
        if (reason != null) {
            throw reason;
        }
    }

    /** Logs the removal of a consumer, on the leader. Throws if it is refused before that. */
    public CompletableFuture<String> remove(String name) {
        requireName(name);
        ConsumerRunner runner = runners.get(name);
        if (runner != null && !runner.waitsAtLoss()) {
            throw new ConsensusException.ChangeRefused("the consumer " + name + " runs on " + context.self()
                    + " and would get all kept events again; first start the members without it");
        }
        CompletableFuture<String> done = new CompletableFuture<>();
        synchronized (this) {
            requireRunning();
            removals.removeIf(removal -> removal.done().isDone());
            removals.add(new Removal(name, done));
        }
        context.callbacks().failAfter(context.options().requestTimeout(), done);
        pending.add(ConsumerChange.newBuilder().setName(name).setRemove(true).build());
        pending.flush();
        return done;
    }

    /** Returns an encoded {@code FailedEvent}, on the leader. */
    public CompletableFuture<Bytes> failedEvent(String name) {
        return withRunner(
                name,
                runner -> CompletableFuture.completedFuture(
                        Bytes.wrap(runner.failedEvent().toByteArray())));
    }

    /** Skips an event on the leader; see {@code GroupAdmin.skipEvent}. Throws if it is refused at once. */
    public CompletableFuture<EventPosition> skip(String name, EventPosition event) {
        return withRunner(name, runner -> runner.skip(event));
    }

    private <T> CompletableFuture<T> withRunner(String name, Function<ConsumerRunner, CompletableFuture<T>> action) {
        requireName(name);
        ConsumerRunner runner = runners.get(name);
        if (leadership() == 0) {
            return CompletableFuture.failedFuture(
                    new ConsensusException.NotLeader("only the leader runs consumers", Optional.empty()));
        } else if (runner == null) {
            throw new ConsensusException.ChangeRefused(
                    "the leader runs no consumer " + name + ", only " + runners.keySet());
        }
        return action.apply(runner);
    }

    /** Sets the epoch in which this replica leads, or 0. Loop lane. */
    void setLeadership(long leadingEpoch) {
        if (epoch != leadingEpoch) {
            pending.clear();
            epoch = leadingEpoch;
            signalAll();
        }
    }

    /** Returns the epoch in which the runners may work, or 0. */
    long leadership() {
        return stopped == null ? epoch : 0;
    }

    /** Applies the changes in an entry. Apply lane. */
    private void apply(long index, List<ConsumerChange> changes) {
        for (ConsumerChange change : changes) {
            boolean existed = positions.get(change.getName()) != null;
            positions.apply(index, change);
            if (change.getRemove()) {
                answerRemovals(change.getName(), existed);
            }
        }
        positionsChanged();
        feed.ifPresent(Feed::dropReleased);
    }

    private void answerRemovals(String name, boolean existed) {
        List<Removal> answered;
        synchronized (this) {
            answered =
                    removals.stream().filter(each -> each.name().equals(name)).toList();
            removals.removeAll(answered);
        }
        for (Removal removal : answered) {
            if (existed) {
                context.callbacks().complete(() -> removal.done().complete(name));
            } else {
                String text = "the group has no consumer " + name + ", only " + positions.names();
                context.callbacks().fail(removal.done(), new ConsensusException.ChangeRefused(text, true));
            }
        }
    }

    /** Apply lane. */
    @Override
    public void capture(SnapshotHeader.Builder header) {
        if (!LegacyRule.NO_CONSUMERS.appliesTo(version)) {
            positions.capture().ifPresent(header::setConsumers);
        }
    }

    /** Apply lane. */
    @Override
    public void restore(SnapshotHeader header, Version group, long index) {
        version = group;
        positions.restore(header.getConsumers());
        positionsChanged();
    }

    private void positionsChanged() {
        holdForSlowest();
        if (epoch != 0) {
            signalAll();
        }
    }

    /** A consumer of this replica counts before the group has stored it, which may take until this replica leads. */
    private synchronized void holdForSlowest() {
        Optional<Backlog.Holder> slowest = Stream.concat(positions.names().stream(), runners.keySet().stream())
                .map(name -> {
                    ConsumerPositions.Stored stored = positions.get(name);
                    return new Backlog.Holder(name, stored == null ? ConsumerPositions.FIRST : stored.handled());
                })
                .reduce((left, right) -> right.handled().isBefore(left.handled()) ? right : left);
        feed.ifPresent(kept -> kept.backlog().holdFor(slowest.orElse(null)));
    }

    private void signalAll() {
        runners.values().forEach(ConsumerRunner::signal);
    }

    /** Returns which consumers make no progress, and why. */
    public Optional<String> advice() {
        Map<String, ConsumerRunner> own = runners;
        List<String> texts = new ArrayList<>();
        own.forEach((name, runner) -> problem(name, runner).ifPresent(texts::add));
        if (leadership() != 0) {
            for (String name : positions.names()) {
                if (texts.size() < SHOWN_MAX && !own.containsKey(name) && positions.lag(name) > 0) {
                    texts.add(name + " has waiting events, but the leader does not run it; call consume on every "
                            + "member, or run consenso remove-consumer " + name);
                }
            }
        }
        List<String> shown = texts.subList(0, Math.min(texts.size(), SHOWN_MAX));
        feed.flatMap(kept -> kept.backlog().advice()).ifPresent(shown::add);
        return shown.isEmpty()
                ? Optional.empty()
                : Optional.of("the consumer " + String.join("; the consumer ", shown));
    }

    private Optional<String> problem(String name, ConsumerRunner runner) {
        if (!positions.hasRoomFor(name)) {
            return Optional.of(name + " waits, because the group has " + ConsumerPositions.COUNT_MAX
                    + " consumers; remove one with consenso remove-consumer");
        }
        return runner.problem().map(text -> name + " " + text);
    }

    /** Lets the handlers get no further event, and makes their last positions due. */
    public void stop(ConsensusException reason) {
        synchronized (this) {
            if (stopped != null) {
                return;
            }
            stopped = reason;
        }
        pending.flush();
    }

    /** Call it after {@link #stop}. Waits for the handlers as long as time is left. */
    public void close(CloseWait wait) {
        runners.values().forEach(runner -> wait.close(runner.lane()));
    }

    @Override
    public void onVersion(Entry entry, Version before, Version raised) {
        version = raised;
    }

    /** The state machine does not see the consumers, so their changes outdate no update of a primary. */
    @Override
    public void afterCommands(Entry entry, EntryCodec.Batch batch) {
        if (!batch.consumers().isEmpty()) {
            apply(entry.index(), batch.consumers());
        }
    }
}

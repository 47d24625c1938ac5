// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.prefetch;

import io.consenso.Command;
import io.consenso.ConsensusException;
import io.consenso.DiskState;
import io.consenso.ForeignText;
import io.consenso.ReplicatedState;
import io.consenso.StateMachine;
import io.consenso.internal.disk.ReservedRows;
import io.consenso.internal.disk.RowPrefetch;
import io.consenso.runtime.internal.core.SlowDiskHost;
import io.consenso.runtime.internal.core.apply.StateAccess;
import io.consenso.runtime.internal.core.apply.StatePart;
import io.consenso.runtime.internal.core.log.LogTail;
import io.consenso.runtime.internal.core.loop.LoopTask;
import io.consenso.runtime.internal.core.loop.TaskContext;
import io.consenso.runtime.internal.core.request.Reply;
import io.consenso.runtime.internal.node.PrefetchLanes;
import io.consenso.runtime.internal.timer.Timer;
import io.consenso.runtime.internal.timer.Timers;
import io.consenso.runtime.internal.wire.EntryCodec;
import io.consenso.runtime.proto.SnapshotHeader;
import io.consenso.spi.Entry;
import io.consenso.spi.Host;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Reads the rows of the next commands and timers on the {@link PrefetchLanes}, while {@link ReadWaits} finds that it pays. The
 * reads only fill the caches of the state. If a row is not there in time, the apply lane reads it itself.
 *
 * <p>The apply lane chooses what to read, between its commands. It must do that itself, because it asks the application for
 * the idempotency key of each command, and that method need not be thread-safe. Apply lane only, unless a method says otherwise.
 */
public final class Prefetch implements StatePart {
    private static final Logger LOG = ForeignText.logger(Prefetch.class);

    /** How many reads the groups of a node together may be ahead, but each group at least {@link #READS_MIN}. */
    private static final int READS_MAX = 2_048;

    private static final int READS_MIN = 4;
    private static final long CHECK_NANOS = Duration.ofSeconds(1).toNanos();

    /** From this share of the time on, the waits of the apply lane limit the group. */
    private static final double LIMITING_SHARE = 0.5;

    private final String name;
    private final Host host;
    private final StateAccess apply;
    private final PrefetchLanes.Queue lanes;
    private final HintLane hints;
    private final ReadWaits waits;
    private final AppendWatch appends;
    private final List<UpcomingTimers> timers;

    /**
     * Null unless {@code admissionCodec()} returns a codec. The codec of the inner state machine would not do, because a wrapper
     * may log the commands in another form.
     */
    private final @Nullable UpcomingCommands commands;

    /** Null unless the state is an open {@code RocksStateMachine}. */
    private @Nullable RowPrefetch state;

    private boolean isOn;
    private boolean isCheckDue;

    /** The ordinal of the first submitted command of the current entry. Timers that fire in the entry take the earlier ones. */
    private int firstOrdinal;

    public Prefetch(TaskContext loop, StateAccess apply, LogTail tail, Timers all) {
        this.apply = apply;
        name = loop.context().name();
        host = loop.context().node().host();
        lanes = loop.context().node().prefetchLanes().newQueue();
        hints = new HintLane(name, host);
        waits = new ReadWaits(host.nanoTime());
        appends = new AppendWatch(loop, apply.lane(), this::fill);
        timers = Stream.of(Timer.Kind.values())
                .map(kind -> new UpcomingTimers(all, kind, newWindow()))
                .toList();
        ReplicatedState machine = apply.replication().state();
        commands = seesCommands() && machine instanceof StateMachine active
                ? active.admissionCodec()
                        .map(codec -> new UpcomingCommands(tail, codec, newWindow()))
                        .orElse(null)
                : null;
    }

    private PrefetchWindow newWindow() {
        return new PrefetchWindow(lanes, hints, this::runRead);
    }

    private void runRead(Runnable read) {
        try {
            read.run();
        } catch (Throwable t) {
            LOG.debug("{}: a read ahead has failed, so its command reads the row itself", name, t);
        }
    }

    /** Returns the task that the loop must run for this part. */
    public LoopTask task() {
        return appends;
    }

    /** Returns the share of the last seconds in which the apply lane has waited for reads, from 0 to 1. Any thread. */
    public double waitShare() {
        return waits.applyShare(host.nanoTime());
    }

    /** Returns what an operator should know if a hint hangs, or if these waits limit the group. Any thread. */
    public Optional<String> advice() {
        return hints.advice().or(this::adviceOnWaits);
    }

    private Optional<String> adviceOnWaits() {
        return waitShare() < LIMITING_SHARE
                ? Optional.empty()
                : Optional.of("commands wait for reads from the disk most of the time: check that"
                        + " RocksStateMachine.prefetch names all their rows"
                        + (commands == null ? " and that admissionCodec() returns their codec" : "")
                        + ", submit more commands at once"
                        + ", or raise stateMemoryBytes (or memoryBytes(), if the state machine overrides it)");
    }

    @Override
    public boolean seesCommands() {
        return apply.replication().state().feature(DiskState.class).isPresent();
    }

    @Override
    public void beforeEntries(List<Entry> entries) {
        if (state == null) {
            findState();
        }
        if (commands != null && !entries.isEmpty()) {
            commands.setSlice(entries);
            commands.appliedBefore(entries.getFirst().index(), 0);
        }
        fill();
    }

    @Override
    public int beforeCommands(Entry entry, EntryCodec.Batch batch, long timeMillis, int ordinal) {
        firstOrdinal = ordinal;
        return ordinal;
    }

    @Override
    public void onReply(Command command, Reply reply) {
        if (commands != null && command.session() != 0) {
            commands.appliedBefore(command.index(), command.ordinal() - firstOrdinal + 1);
        }
        observe();
        fill();
    }

    @Override
    public void afterEntries(long appliedIndex) {
        if (commands != null) {
            commands.setSlice(List.of());
            commands.appliedBefore(appliedIndex + 1, 0);
        }
        observe();
        fill();
    }

    @Override
    public void restoreFromFiles(SnapshotHeader header, long index) {
        turnOff();
        findState();
    }

    @Override
    public void onStop(ConsensusException.Halted reason) {
        turnOff();
    }

    private void findState() {
        state = apply.replication()
                .state()
                .feature(ReservedRows.class)
                .map(ReservedRows::prefetch)
                .orElse(null);
        if (state != null) {
            waits.opened(state);
        }
    }

    /** Counts new waits, and begins to prefetch if they call for it. Without a wait, it does not even read the clock. */
    private void observe() {
        if (state == null) {
            return;
        } else if (!(host instanceof SlowDiskHost)) {
            if (!waits.hasNews(state)) {
                return;
            }
            long now = host.nanoTime();
            waits.observe(state, now - Math.min(now, apply.busySince(false)), now);
        }
        if (!isOn && isWorthIt() && !apply.isEnding()) {
            isOn = true;
            lanes.join();
            appends.set(true);
            checkLater();
        }
    }

    private boolean isWorthIt() {
        return host instanceof SlowDiskHost simulated
                ? simulated.hasSlowReads()
                : waits.isWorthPrefetching(isOn, host.nanoTime());
    }

    /**
     * Checks every second whether a hint hangs, and whether to stop. Otherwise a group that gets no more commands would keep the
     * lanes alive.
     */
    private void checkLater() {
        if (!isCheckDue) {
            isCheckDue = true;
            apply.lane().after(CHECK_NANOS, () -> {
                isCheckDue = false;
                if (isOn && !isWorthIt()) {
                    turnOff();
                }
                boolean mayHang = hints.checkForHang();
                if (isOn || mayHang) {
                    checkLater();
                }
            });
        }
    }

    private void turnOff() {
        if (isOn) {
            isOn = false;
            appends.set(false);
            timers.forEach(UpcomingTimers::clear);
            if (commands != null) {
                commands.clear();
            }
            hints.stop();
            lanes.leave();
        }
    }

    private void fill() {
        if (isOn && state != null && !apply.isEnding()) {
            int readsMax = Math.max(READS_MIN, Math.min(READS_MAX, state.readsMax()) / lanes.groups());
            for (UpcomingTimers ofKind : timers) {
                ofKind.fill(state, readsMax, apply.logMillis());
            }
            if (commands != null) {
                commands.fill(state, readsMax);
            }
        }
    }
}

// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.core.loop;

import io.consenso.ConsensusException;
import io.consenso.Membership;
import io.consenso.PeerId;
import io.consenso.engine.Progress;
import io.consenso.engine.Ready;
import io.consenso.runtime.internal.core.loop.LoopLane.Place;
import io.consenso.runtime.internal.wire.Envelope;
import io.consenso.spi.MalformedFrameException;
import java.io.IOException;
import java.time.Duration;

/**
 * The work that a feature does on the loop lane. A run of the loop calls the steps of the <em>active</em> tasks only, so
 * an idle feature costs a command nothing.
 *
 * <p>A task becomes active when it {@linkplain #announce announces} work, receives a frame, or reaches a deadline. All
 * tasks become active in the first run and after a rare event: a change of the role, the leader, the members or the
 * version, a refused proposal, a lost connection, news in {@link Peers}, a restored snapshot, or a disk that runs low. A
 * task stays active until its {@link #state} is idle. The events, whose names begin with {@code on}, also
 * reach idle tasks.
 *
 * <p>Loop lane only, unless a method says otherwise.
 */
public abstract class LoopTask {
    public static final long NEVER = Long.MAX_VALUE;

    /** How often the loop runs for a task that cannot tell when its wait ends. */
    public static final long POLL_NANOS = Duration.ofMillis(20).toNanos();

    protected final TaskContext loop;
    private final LoopTasks tasks;

    /** The place of this task in the sets of {@link LoopTasks}; 0 before the start. */
    long bit;

    /** What a task needs from the loop. */
    public enum State {
        /** It has no work. */
        IDLE,
        /** It takes part in each run, but the replica may sleep. */
        WATCHING,
        /** It takes part in each run, and the replica must stay awake. */
        BUSY
    }

    protected LoopTask(TaskContext loop) {
        this.loop = loop;
        tasks = ((ReplicaLoop<?>) loop).tasks();
    }

    /** Makes this task active, and runs the loop, perhaps on the calling thread. Any thread that holds no lock. */
    public final void announce() {
        tasks.announce(bit);
        loop.lane().wake(Place.HERE);
    }

    /** Announces this task and another one for the same run. Any thread that holds no lock. */
    public final void announceWith(LoopTask other) {
        tasks.announce(bit | other.bit);
        loop.lane().wake(Place.HERE);
    }

    /** Makes this task active, and runs the loop on another thread. Any thread. */
    public final void announceApart() {
        tasks.announce(bit);
        loop.lane().wake(Place.APART);
    }

    /** Runs the input on the loop lane, in a run in which this task is active. Any thread. */
    public final void submit(Runnable input) {
        loop.lane().submit(() -> {
            activate();
            input.run();
        });
    }

    /** Makes this task active for the rest of this run. If it has missed the proposals, that includes the next run. */
    public final void activate() {
        tasks.activate(bit);
    }

    /**
     * Returns what this task needs, and changes nothing. Derive the result from the facts that give the task work, and
     * not from its last run: the simulator also asks idle tasks, to find missing announcements.
     */
    protected abstract State state();

    /** Returns when the loop must run for this task even without an input. */
    protected long wakeAt(long nowNanos) {
        return NEVER;
    }

    /** Returns from when on the next run must include this idle task. Unlike {@link #wakeAt}, it causes no run. */
    protected long dueAt(long nowNanos) {
        return NEVER;
    }

    /** Returns the result of {@link #wakeAt} for a task that polls while the condition holds. */
    protected static long pollWhile(boolean condition, long nowNanos) {
        return condition ? nowNanos + POLL_NANOS : NEVER;
    }

    /** Runs before the engine gets the time and the inputs. Deadlines and inputs have not activated any task yet. */
    protected void beforeInputs() {}

    /** Runs before the engine gets this time, also if a deadline has just activated this task. */
    protected void beforeTick(long nowNanos) {}

    /** Runs after the inputs. What it proposes precedes the waiting commands. */
    protected void beforeProposals(long nowNanos) {}

    /** Runs before the poll. It may make the engine refuse further proposals, as a hand-over does. */
    protected void afterProposals(long nowNanos) {}

    /** Runs before the result of the poll is written and sent. A change of the hard state joins that write. */
    protected void beforeMessages(Ready<?> ready, long nowNanos) {}

    /** Runs when the result of the poll is processed. */
    protected void afterPoll(Progress progress, long nowNanos) {}

    /**
     * Returns whether frames of this kind go to {@link #receive}. The starting thread asks once for each kind, before
     * {@link #onStart}, so the result must not depend on state that changes.
     */
    protected boolean handles(Envelope.Kind kind) {
        return false;
    }

    /** Handles a frame that has passed the {@link StorageFence}. */
    protected void receive(PeerId from, Envelope envelope, long nowNanos) throws MalformedFrameException {}

    /** Runs on the starting thread, before the engine is created. An exception fails the start. */
    protected void onStart() throws IOException {}

    /**
     * Sees an accepted envelope that may have news; see {@link Peers}.
     *
     * @param isOtherStorage whether another storage counts under the name of the sender
     */
    protected void onEnvelope(PeerId from, Envelope envelope, boolean isOtherStorage, long nowNanos) {}

    /** Runs when a peer reports for the first time since it has connected. */
    protected void onNewPeer() {}

    /** Sees a frame that the {@link StorageFence} has refused. */
    protected void onUnknownSender(PeerId from, Envelope envelope) {}

    /** Runs on a thread of the transport, which reports each new connection to all groups. */
    protected void onConnect(PeerId peer) {}

    /** Runs when the connection to a peer has ended, or the peer has said that it stops. */
    protected void onDisconnect(PeerId peer, long nowNanos) {}

    /** Runs when the log has other members, before any message goes to them. */
    protected void onMembers(Membership members) {}

    /** Runs when the leader or the epoch has changed. */
    protected void onLeader(Progress before, Progress after) {}

    /** Runs when a read of the log has failed. Returns true if this task replaces the entry; otherwise the replica halts. */
    protected boolean onUnreadableLog() {
        return false;
    }

    /** Runs when the replica has halted or is closed. No run follows. */
    protected void onStop(ConsensusException.Halted reason) {}
}

// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.partitions.internal.node;

import io.consenso.partitions.internal.base.Settings;
import io.consenso.spi.Host;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;

/** Waits until the copies of an unwanted node have moved, for as long as the moves make progress. Thread-safe. */
final class Drain {
    /** A move that begins again and again looks like progress, so a copy must leave within so many timeouts. */
    private static final int TIMEOUTS_PER_COPY_MAX = 100;

    private final Settings settings;
    private final Host host;
    private final String self;
    private final LocalStore store;
    private final Agent agent;
    private final ListReader reader;
    private final CompletableFuture<Boolean> closed = new CompletableFuture<>();
    private volatile boolean isMoving;
    private volatile OptionalLong gaveUpAtNanos = OptionalLong.empty();

    enum State {
        WANTED,
        HAS_COPIES,
        DRAINED
    }

    Drain(Settings settings, Host host, String self, LocalStore store, Agent agent, ListReader reader) {
        this.settings = settings;
        this.host = host;
        this.self = self;
        this.store = store;
        this.agent = agent;
        this.reader = reader;
    }

    /** Sets whether the directory sees progress in the moves for which this node waits. */
    void setMoving(boolean moves) {
        isMoving = moves;
    }

    /**
     * Returns the state at the end of the wait. An interrupt ends it too, and stays set.
     *
     * @param onWait runs first if there is something to wait for
     */
    State await(long limitNanos, Runnable onWait) {
        long timeoutNanos = settings.drainTimeout().toNanos();
        long beganNanos = host.nanoTime();
        // The list may have changed a moment ago.
        host.await(reader.readNow(), Math.min(settings.settleNanos(), Math.min(timeoutNanos, limitNanos)));
        State state = state();
        if (state == State.HAS_COPIES) {
            onWait.run();
        }
        int fewestCopies = copies();
        long copyLeftAtNanos = host.nanoTime();
        long progressAtNanos = copyLeftAtNanos;
        while (state == State.HAS_COPIES) {
            long nowNanos = host.nanoTime();
            if (copies() < fewestCopies) {
                fewestCopies = copies();
                copyLeftAtNanos = nowNanos;
                progressAtNanos = nowNanos;
            } else if (isMoving && (nowNanos - copyLeftAtNanos) / (TIMEOUTS_PER_COPY_MAX - 1) < timeoutNanos) {
                progressAtNanos = nowNanos;
            }
            long leftNanos =
                    Math.min(timeoutNanos - (nowNanos - progressAtNanos), limitNanos - (nowNanos - beganNanos));
            if (leftNanos <= 0 || closed.isDone() || Thread.currentThread().isInterrupted()) {
                gaveUpAtNanos = OptionalLong.of(nowNanos);
                break;
            }
            host.await(closed, Math.min(leftNanos, settings.intervalNanos()));
            state = state();
        }
        return state;
    }

    /** Returns whether a wait has given up so recently that it belongs to the present shutdown. */
    boolean hasJustGivenUp() {
        return gaveUpAtNanos.stream().anyMatch(atNanos -> host.nanoTime() - atNanos < settings.graceNanos());
    }

    private int copies() {
        return agent.inventory().published().partitions().size();
    }

    /** If the source of the wanted members fails, its last list counts. */
    State state() {
        Map<String, String> wanted = reader.get().members();
        if (wanted.isEmpty() || wanted.containsKey(self)) {
            return State.WANTED;
        }
        boolean isNeeded = copies() > 0
                || agent.desired().duties().values().stream()
                        .anyMatch(duty -> duty.getWantedList().contains(self))
                || store.record().getPromisedList().stream()
                        .anyMatch(founder -> founder.getId().equals(self));
        return isNeeded ? State.HAS_COPIES : State.DRAINED;
    }

    /** Ends all waits. */
    void close() {
        closed.complete(true);
    }
}

// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.autopilot;

import io.consenso.spi.Host;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Tells an autopilot when to ask its peers, when to decide, and when to rest.
 *
 * <p>It asks and decides once per interval. <em>News</em> is any sign that this process or a peer has changed. After
 * urgent news, it asks at once, and decides as soon as all have answered. Without news, it may rest: it then has no
 * timer and sends no question until the next news. The {@link NodeWatch} makes sure that each change becomes news.
 *
 * <p>Each question needs a permit from a {@link RateLimiter} of the process. While it waits for the permit, the
 * autopilot has no timer, and decides nothing.
 *
 * <p>The methods are thread-safe. The rounds run on the lane.
 */
final class RoundScheduler {
    /** The shortest pause between two questions is this part of the interval. */
    private static final int QUESTIONS_PER_INTERVAL_MAX = 16;

    private static final long DELAY_NANOS_MIN = 1_000;

    private final String name;
    private final Host host;
    private final Host.Lane lane;
    private final long intervalNanos;
    private final long pauseNanos;
    private final Work work;
    private final AtomicBoolean hasNews = new AtomicBoolean();
    private final AtomicBoolean hasNewAnswer = new AtomicBoolean();
    private final AtomicBoolean hasPermit = new AtomicBoolean();
    private final Runnable onPermit = this::onPermit;
    private final AtomicBoolean isQueued = new AtomicBoolean();

    /** Whether the last news has not led to a decision yet. */
    private volatile boolean isUndecided;

    // Lane only.
    private boolean isResting;
    private OptionalLong waitsSinceNanos = OptionalLong.empty();
    private boolean mustAsk;
    private boolean looksSoon;
    private long newsAtNanos;
    private long askedAtNanos;
    private long tickAtNanos;
    private OptionalLong timerAtNanos = OptionalLong.empty();

    /** What a round can do. Lane only. */
    interface Work {
        /** Returns what this process knows, and reports news about it. */
        GroupView observe();

        /** Returns whether all peers have answered the last question. */
        boolean isAnswered();

        /** Returns whether this process may take a step, or has something to tell a peer that may. */
        boolean isUrgent(GroupView now);

        /** Returns whether this replica is about to change without an event, as when a new member becomes ready. */
        boolean expectsChange(GroupView now);

        RateLimiter limiter(GroupView now);

        void decide(GroupView now);

        void ask(GroupView now);

        /** Returns whether the autopilot rests from now on. Called after a decision. */
        boolean tryRest(GroupView now, long newsAtNanos);

        void wake();

        /** Called after a wait for a permit. */
        void resume(long waitedNanos);
    }

    RoundScheduler(String name, Host host, Host.Lane lane, AutopilotOptions options, Work work) {
        this.name = name;
        this.host = host;
        this.lane = lane;
        this.work = work;
        intervalNanos = options.interval().toNanos();
        pauseNanos = intervalNanos / QUESTIONS_PER_INTERVAL_MAX;
        newsAtNanos = host.nanoTime();
        askedAtNanos = newsAtNanos - intervalNanos;
        tickAtNanos = newsAtNanos;
    }

    /** Starts a round that asks all peers. The first call starts the rounds. */
    void onNews() {
        hasNews.set(true);
        queue();
    }

    /** Reports an answer that says the same as the previous one. */
    void onAnswer() {
        if (isUndecided) {
            queue();
        }
    }

    /** Reports an answer that differs from the previous one. It needs a decision, but no further question. */
    void onNewAnswer() {
        hasNewAnswer.set(true);
        queue();
    }

    private void onPermit() {
        hasPermit.set(true);
        queue();
    }

    /**
     * Starts the round for news that could not be queued for lack of memory. Call it regularly, because a resting
     * autopilot has no timer that would retry.
     */
    void resume() {
        if (hasNews.get()) {
            queue();
        }
    }

    private void queue() {
        if (isQueued.compareAndSet(false, true)) {
            try {
                lane.defer(this::runQueued);
            } catch (OutOfMemoryError _) {
                // The timer or the next call of resume makes up for it.
                isQueued.set(false);
            }
        }
    }

    private void runQueued() {
        isQueued.set(false);
        run();
    }

    private void run() {
        boolean hasRun = false;
        try {
            hasRun = PeriodicTask.attempt(name, this::round);
        } finally {
            if (!isResting && (waitsSinceNanos.isEmpty() || !hasRun)) {
                setTimer(hasRun ? delayNanos() : intervalNanos);
            }
        }
    }

    private void round() {
        boolean isAnswerNew = hasNewAnswer.getAndSet(false);
        if (isResting && isAnswerNew) {
            hasNews.set(true);
        }
        if (isResting && !hasNews.get()) {
            return;
        }
        boolean wakes = isResting;
        if (wakes) {
            isResting = false;
            work.wake();
        }
        GroupView now = work.observe();
        long nowNanos = host.nanoTime();
        isUndecided |= isAnswerNew;
        if (hasNews.getAndSet(false)) {
            newsAtNanos = nowNanos;
            mustAsk = true;
            isUndecided = true;
        }
        boolean isUrgent = work.isUrgent(now);
        if (wakes || waitsSinceNanos.isPresent()) {
            askWithPermit(now, nowNanos);
        } else if (nowNanos - tickAtNanos >= 0) {
            tick(now, nowNanos);
        } else if (isUrgent) {
            runEarly(now, nowNanos);
        }
        isUndecided &= isUrgent && waitsSinceNanos.isEmpty();
        looksSoon = (isUrgent && mustAsk) || work.expectsChange(now);
    }

    private void tick(GroupView now, long nowNanos) {
        tickAtNanos = nowNanos + intervalNanos;
        if (nowNanos - newsAtNanos >= intervalNanos) {
            isUndecided = false;
        }
        work.decide(now);
        isResting = work.tryRest(now, newsAtNanos);
        if (!isResting) {
            askWithPermit(now, nowNanos);
        }
    }

    private void runEarly(GroupView now, long nowNanos) {
        if (isUndecided && !mustAsk && work.isAnswered()) {
            isUndecided = false;
            // The last answer may have arrived a moment ago.
            work.decide(work.observe());
        } else if (mustAsk && mayAskEarly(nowNanos) && work.limiter(now).tryAcquire()) {
            ask(now, nowNanos);
        }
    }

    /** The next decision by the clock comes an interval after the question. */
    private void askWithPermit(GroupView now, long nowNanos) {
        RateLimiter limiter = work.limiter(now);
        if (hasPermit.getAndSet(false) || limiter.tryAcquire()) {
            waitsSinceNanos.ifPresent(since -> work.resume(nowNanos - since));
            isUndecided |= waitsSinceNanos.isPresent();
            waitsSinceNanos = OptionalLong.empty();
            tickAtNanos = nowNanos + intervalNanos;
            ask(now, nowNanos);
        } else {
            limiter.await(onPermit);
            waitsSinceNanos = OptionalLong.of(waitsSinceNanos.orElse(nowNanos));
        }
    }

    private void ask(GroupView now, long nowNanos) {
        mustAsk = false;
        askedAtNanos = nowNanos;
        work.ask(now);
    }

    /** Further questions would only add to the load of a peer that is late. */
    private boolean mayAskEarly(long nowNanos) {
        return nowNanos - askedAtNanos >= pauseNanos && work.isAnswered();
    }

    private long delayNanos() {
        long nowNanos = host.nanoTime();
        long untilTick = Math.max(DELAY_NANOS_MIN, tickAtNanos - nowNanos);
        return looksSoon ? Math.min(untilTick, Math.max(pauseNanos, nowNanos - newsAtNanos)) : untilTick;
    }

    private void setTimer(long delayNanos) {
        OptionalLong at = OptionalLong.of(host.nanoTime() + delayNanos);
        if (timerAtNanos.isEmpty() || at.getAsLong() - timerAtNanos.getAsLong() < 0) {
            PeriodicTask.after(lane, delayNanos, () -> {
                if (timerAtNanos.equals(at)) {
                    timerAtNanos = OptionalLong.empty();
                    run();
                }
            });
            timerAtNanos = at;
        }
    }
}

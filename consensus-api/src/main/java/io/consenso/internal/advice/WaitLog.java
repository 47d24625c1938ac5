// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.internal.advice;

import io.consenso.ForeignText;
import java.time.Duration;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.event.Level;

/**
 * Logs what a process waits for. A short wait is not logged. After that, a fault is a warning, and an expected wait is
 * information. A wait whose advice has stayed the same for minutes is <em>overdue</em>: it becomes a warning, and shows
 * its last resort. Thread-safe.
 */
@SuppressWarnings("exports") // only modules that log use it
public final class WaitLog {
    /** Exceeds the time that a slow process needs to restart. */
    private static final Duration OVERDUE_AFTER = Duration.ofMinutes(2);

    /** The same time in intervals of an autopilot with the default options. */
    private static final int OVERDUE_INTERVALS = 240;

    /** A wait whose advice keeps changing may be making progress, so it gets this many times as long. */
    private static final int CHANGING_FACTOR = 5;

    private final Logger log;
    private final String name;
    private final Level expectedLevel;
    private final long quietNanos;
    private final long overdueNanos;
    private Optional<Advice> advice = Optional.empty();
    private Optional<Line> logged = Optional.empty();
    private long waitSinceNanos;
    private long adviceSinceNanos;
    private long quietSinceNanos;

    /**
     * Tells an operator what a process waits for.
     *
     * @param text what was observed, and then the remedies that lose no data
     * @param isFault false if a healthy start, restart or replacement causes this wait too
     * @param lastResort a remedy that deletes data, and what it would lose; empty if there is none
     */
    public record Advice(String text, boolean isFault, String lastResort) {
        /** Returns the advice for a wait that normally ends by itself. */
        public static Advice expected(String text) {
            return new Advice(text, false, "");
        }

        /** Returns the advice for a wait that needs an operator. */
        public static Advice fault(String text) {
            return new Advice(text, true, "");
        }

        /** Returns a copy with this remedy, which the {@link WaitLog} withholds until the wait is overdue. */
        public Advice withLastResort(String remedy) {
            return new Advice(text, isFault, remedy);
        }

        /** Returns a copy whose text ends with this remark. */
        public Advice append(String remark) {
            return new Advice(text + remark, isFault, lastResort);
        }

        /** Returns both pieces of advice as one, with the first last resort. */
        public Advice and(Advice other) {
            return new Advice(
                    text + "; " + other.text,
                    isFault || other.isFault,
                    lastResort.isEmpty() ? other.lastResort : lastResort);
        }
    }

    private record Line(Level level, String text) {}

    /** Creates a log that shows each wait at once. */
    public WaitLog(Logger log, String name) {
        this(log, name, Level.INFO, 0, OVERDUE_AFTER.toNanos() / OVERDUE_INTERVALS);
    }

    /**
     * Creates a log for a caller that works at the pace of an autopilot.
     *
     * @param quietNanos the time before the first line, and between two lines
     */
    public WaitLog(Logger log, String name, Level expectedLevel, long quietNanos, long intervalNanos) {
        this.log = log;
        this.name = name;
        this.expectedLevel = expectedLevel;
        this.quietNanos = quietNanos;
        overdueNanos = OVERDUE_INTERVALS * intervalNanos;
    }

    /** Sets the present advice, which is empty if the wait has ended. Returns the text to show for it. */
    public synchronized Optional<String> update(Optional<Advice> next, long nowNanos) {
        if (advice.isEmpty()) {
            waitSinceNanos = nowNanos;
        }
        if (!next.equals(advice)) {
            adviceSinceNanos = nowNanos;
        }
        // An election during an expected wait can look like a fault for a moment.
        if (!next.map(Advice::isFault).equals(advice.map(Advice::isFault))
                && (advice.isEmpty() || !isEndless(nowNanos))) {
            quietSinceNanos = nowNanos;
        }
        advice = next;
        tick(nowNanos);
        return next.map(present -> text(present, nowNanos));
    }

    /** Returns the text of the advice, with its last resort if it is overdue. */
    public synchronized String text(Advice shown, long nowNanos) {
        boolean hasLastResort =
                !shown.lastResort().isEmpty() && advice.equals(Optional.of(shown)) && isOverdue(nowNanos);
        return hasLastResort ? shown.text() + ". " + shown.lastResort() : shown.text();
    }

    /** Logs the line that is due, if any. */
    public synchronized void tick(long nowNanos) {
        if (advice.isEmpty()) {
            logged.ifPresent(last -> log.atLevel(last.level == Level.WARN ? Level.INFO : last.level)
                    .log("{}: no longer waits", name));
            logged = Optional.empty();
        } else if (nowNanos - quietSinceNanos >= quietNanos) {
            boolean warns = advice.get().isFault() || isOverdue(nowNanos) || isEndless(nowNanos);
            Line line = new Line(warns ? Level.WARN : expectedLevel, text(advice.get(), nowNanos));
            // The steps that end a wait follow each other quickly, and need no lines.
            if (!logged.equals(Optional.of(line)) && (warns || nowNanos - adviceSinceNanos >= quietNanos)) {
                log.atLevel(line.level).log("{}: {}", name, ForeignText.line(line.text));
                logged = Optional.of(line);
                quietSinceNanos = nowNanos;
            }
        }
    }

    private boolean isOverdue(long nowNanos) {
        return nowNanos - adviceSinceNanos >= overdueNanos;
    }

    private boolean isEndless(long nowNanos) {
        return nowNanos - waitSinceNanos >= CHANGING_FACTOR * overdueNanos;
    }
}

// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.testkit.trial.internal.check;

import io.consenso.Bytes;
import io.consenso.Command;
import io.consenso.PeerId;
import io.consenso.testkit.history.Model;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * Compares the commands that all replicas apply. The first replica that applies the n-th command defines it; all others
 * must apply the same command with the same time, seed and reply. The time must never go back.
 */
public final class AgreementCheck {
    private final List<Applied> order = new ArrayList<>();
    private final Map<Long, Integer> timesApplied = new HashMap<>();
    private final Map<Long, Integer> places = new HashMap<>();
    private final Map<Long, Bytes> decisions = new HashMap<>();
    private final Map<Long, Bytes> replies = new HashMap<>();
    private final Map<Long, Command> commands = new HashMap<>();
    private final Consumer<AssertionError> finding;
    private final boolean comparesReplies;
    private final Map<Notice, Integer> notices = new LinkedHashMap<>();
    private long latestMillis = Long.MIN_VALUE;
    private LongSupplier millisMax = () -> Long.MAX_VALUE;
    private long millisMin = Long.MIN_VALUE;
    private int version = 1;

    /**
     * An applied command.
     *
     * @param index the index of the log entry
     * @param ordinal the position in the entry
     * @param operation the client's operation
     * @param reply a checksum of the reply and the compared part of the state
     * @param chain a checksum of this command and all before it
     * @param by the first replica that applied it
     */
    private record Applied(long index, int ordinal, long operation, long reply, long chain, PeerId by) {
        boolean isSameAs(Applied other) {
            return index == other.index
                    && ordinal == other.ordinal
                    && operation == other.operation
                    && reply == other.reply;
        }

        @Override
        public String toString() {
            return "operation " + operation + " at " + index + "." + ordinal + " with reply and state "
                    + Long.toHexString(reply) + " on " + by;
        }
    }

    /**
     * Creates a check that reports differences to this consumer.
     *
     * @param comparesReplies false if {@link Outcomes} does that
     */
    public AgreementCheck(Consumer<AssertionError> finding, boolean comparesReplies) {
        this.finding = finding;
        this.comparesReplies = comparesReplies;
    }

    /** A replica gets a notice after n commands. The first one has it from the log, not from a snapshot. */
    void noticed(int n, Notice notice) {
        notices.putIfAbsent(notice, n);
        if (notice instanceof Notice.Rise rise) {
            version = Math.max(version, rise.version());
        }
    }

    /** Sets the latest time that a command may have when it is first applied. */
    public void limitTime(LongSupplier limit) {
        millisMax = limit;
    }

    /** Sets the earliest time of the commands that no replica has applied yet. */
    public void requireTime(long earliest) {
        millisMin = earliest;
    }

    /** Returns the highest version that a state machine was told. */
    public int version() {
        return version;
    }

    /** Returns the notices in the order of the log, each with the number of commands before it. */
    Map<Notice, Integer> notices() {
        return notices;
    }

    /** A replica has applied its n-th command, counted from 0. */
    void applied(PeerId by, int n, Command command, long operation, Bytes reply, long digest) {
        long what = mix(mix(comparesReplies ? reply.crc32c() : 0, digest), mix(command.timeMillis(), command.seed()));
        Applied now = new Applied(command.index(), command.ordinal(), operation, what, chain(n, operation, what), by);
        if (n < order.size()) {
            Applied first = order.get(n);
            if (!first.isSameAs(now)) {
                finding.accept(
                        new AssertionError("replicas differ, first at command " + n + ": " + first + ", but " + now));
            }
            return;
        }
        if (command.timeMillis() < latestMillis) {
            finding.accept(new AssertionError("time goes back from " + latestMillis + " to " + command.timeMillis()
                    + " at command " + n + ": " + now));
        }
        if (command.timeMillis() > millisMax.getAsLong()) {
            finding.accept(new AssertionError("the log time " + command.timeMillis()
                    + " is ahead of all clocks but one, at command " + n + ": " + now));
        } else if (command.timeMillis() < millisMin) {
            finding.accept(new AssertionError("the log time " + command.timeMillis()
                    + " is behind all clocks but one, at command " + n + ": " + now));
        }
        latestMillis = command.timeMillis();
        if (n > order.size()) {
            finding.accept(
                    new AssertionError(by + " applied command " + n + " before any replica applied the previous one"));
            return;
        }
        places.putIfAbsent(operation, n);
        replies.putIfAbsent(operation, reply);
        commands.putIfAbsent(operation, Tagged.with(command, Bytes.EMPTY));
        order.add(now);
        int times = timesApplied.merge(operation, 1, Integer::sum);
        if (times > 1) {
            finding.accept(new AssertionError("applied " + times + " times: " + now));
        }
    }

    /** A replica has applied a command with this decision. All replicas must apply the same decision. */
    void decided(PeerId by, long operation, Bytes decision) {
        Bytes first = decisions.putIfAbsent(operation, decision);
        if (first != null && !first.equals(decision)) {
            finding.accept(new AssertionError(
                    "replicas differ in a decision: " + by + " applied operation " + operation + " with another one"));
        }
    }

    /** Returns how the request was applied; empty if it was not. */
    Optional<Model.Applied> appliedAs(long operation) {
        return Optional.ofNullable(commands.get(operation))
                .map(command -> new Model.Applied(command, Optional.ofNullable(decisions.get(operation))));
    }

    /** Returns the reply or rejection of the state machine, which the client may not have received. */
    Optional<Bytes> replyTo(long operation) {
        return Optional.ofNullable(replies.get(operation));
    }

    long chainOf(int n) {
        return n == 0 ? 0 : order.get(n - 1).chain;
    }

    /** A replica has restored a snapshot of the first n commands. */
    void restored(PeerId by, int n, long chain) {
        if (n > order.size() || chainOf(n) != chain) {
            finding.accept(new AssertionError(
                    by + " restored a snapshot of " + n + " commands that are not the first " + n + " applied"));
        }
    }

    int timesApplied(long operation) {
        return timesApplied.getOrDefault(operation, 0);
    }

    /** Returns the position of the operation among all commands, counted from 0. */
    int placeOf(long operation) {
        return places.getOrDefault(operation, -1);
    }

    public int size() {
        return order.size();
    }

    private long chain(int n, long operation, long what) {
        return n > order.size() ? 0 : mix(mix(chainOf(n), operation), what);
    }

    private static long mix(long one, long other) {
        long mixed = (one ^ other) * 0x9E3779B97F4A7C15L;
        return mixed ^ (mixed >>> 32);
    }
}

// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.clock;

import io.consenso.Membership;
import io.consenso.PeerId;
import io.consenso.Role;
import io.consenso.engine.EngineFactory;
import io.consenso.engine.Progress;
import io.consenso.runtime.internal.clock.GroupClock.Reading;
import io.consenso.runtime.internal.core.Holds;
import io.consenso.runtime.internal.core.apply.AppliedPosition;
import io.consenso.runtime.internal.core.loop.EntryFields;
import io.consenso.runtime.internal.core.loop.LoopTask;
import io.consenso.runtime.internal.core.loop.TaskContext;
import io.consenso.runtime.internal.node.ReplicaContext;
import io.consenso.runtime.internal.wire.Envelope;
import io.consenso.runtime.internal.wire.Format;
import io.consenso.runtime.internal.wire.Headers;
import io.consenso.runtime.proto.ClockReading;
import io.consenso.spi.Frame;
import io.consenso.spi.MalformedFrameException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Asks the voters for their wall clocks, and lets the {@link GroupClock} decide. Loop lane only.
 *
 * <p>A leader proposes nothing without a valid decision. A decision expires when the replica's own clock jumps, after
 * ten minutes, and when the replica becomes a candidate again. A candidate already asks, so that an election takes no
 * longer. A follower asks if a timer seems overdue, because its clock may be the reason. Further rounds run beside the
 * commands. A sleeping leader asks only when it has something to log, and the frames wake no replica.
 *
 * <p>A round needs a write quorum, without which the leader could commit nothing either.
 */
public final class ClockRounds extends LoopTask {
    private static final long PAUSE_NANOS = Duration.ofMinutes(1).toNanos();

    /** The pause if no majority has confirmed the own clock. */
    private static final long SHORT_PAUSE_NANOS = Duration.ofSeconds(5).toNanos();

    /**
     * How long a decision is valid. A drift moves the wall clock and the monotonic clock of a host alike, so only a
     * round finds it. In this time, 500 ppm make 0.3 s.
     */
    private static final long VALID_NANOS = Duration.ofMinutes(10).toNanos();

    private static final long ANSWER_NANOS_MIN = Duration.ofSeconds(10).toNanos();

    /** No difference of such times overflows. */
    private static final long MILLIS_MAX = 1L << 60;

    private final ReplicaContext context;
    private final EngineFactory<?> protocol;
    private final GroupClock clock;
    private final ClockAdvice advice;
    private final Holds.Hold unchecked;
    private final Holds.Hold uncheckedExpiry;
    private @Nullable Alarm alarm;

    /** The pause between two questions, and the wait for further answers after a quorum. */
    private final long waitNanos;

    /** An answer to an older question does not count. */
    private final long answerNanosMax;

    private final Map<PeerId, Answer> answers = new HashMap<>();
    private boolean isOpen;
    private long openedAtNanos = NEVER;
    private long askAtNanos;
    private long decideAtNanos = NEVER;
    private long nextRoundAtNanos = NEVER;
    private long validUntilNanos = Long.MIN_VALUE;
    private boolean isLeader;
    private boolean isLeaderOrCandidate;
    private boolean isAsleep;
    private long checkedMillis = Long.MIN_VALUE;

    /** Something that waits for a time of the group. */
    public interface Alarm {
        boolean isDue();

        /** Returns whether the alarm has announced that it is due, and still was when it last looked. */
        boolean wasDue();

        /** Returns whether a leader with the same time would have acted by now. */
        boolean isOverdue();

        /** Reports a new correction of the wall clock. */
        void clockDecided();
    }

    private record Answer(Reading reading, long askedAtNanos) {}

    public ClockRounds(TaskContext loop, EntryFields fields) {
        super(loop);
        context = loop.context();
        protocol = loop.setup().engine();
        clock = new GroupClock(context.node().host(), loop.appliedState().position());
        advice = new ClockAdvice(context, clock);
        unchecked = loop.holds().create("a comparison of the clocks", Holds.Scope.PROPOSALS);
        uncheckedExpiry = loop.holds().create("a comparison of the clocks", Holds.Scope.EXPIRY);
        waitNanos = loop.setup().timeoutNanos() / 4;
        answerNanosMax = Math.max(ANSWER_NANOS_MIN, 4 * loop.setup().timeoutNanos());
        fields.takeTimeFrom(() -> checkedMillis);
    }

    public GroupClock clock() {
        return clock;
    }

    public ClockAdvice advice() {
        return advice;
    }

    /** Sets the alarm, which must announce this task when it becomes due. Call it before the start. */
    public void setAlarm(Alarm waiting) {
        alarm = waiting;
    }

    /** Returns whether a leader may propose entries in this run. */
    private boolean isChecked() {
        return checkedMillis != Long.MIN_VALUE;
    }

    /** Reads the clock, and begins or continues a round. */
    @Override
    protected void beforeProposals(long nowNanos) {
        Progress progress = loop.progress();
        if (isLeader != (progress.role() == Role.LEADER)) {
            isLeader = !isLeader;
            advice.setLeader(isLeader);
        }
        boolean wasLeaderOrCandidate = isLeaderOrCandidate;
        isLeaderOrCandidate = isLeader || progress.role() == Role.CANDIDATE;
        if (isLeaderOrCandidate && !wasLeaderOrCandidate) {
            // Both clocks of a suspended machine may have stood still.
            validUntilNanos = Long.MIN_VALUE;
            isOpen = false;
        }
        boolean isAlarmDue = alarm != null && alarm.isDue();
        isAsleep = !loop.clock().isRunning() && !loop.entries().hasWaiting() && !isAlarmDue;
        boolean needsTime = isLeaderOrCandidate || (alarm != null && alarm.isOverdue());
        if (needsTime) {
            readClock(nowNanos);
        }
        if (isOpen) {
            answers.values().removeIf(answer -> nowNanos - answer.askedAtNanos() > answerNanosMax);
            decideIfPossible(progress, nowNanos);
        }
        if (isOpen && needsTime && nowNanos >= askAtNanos && !isAsleep) {
            ask(progress.membership(), nowNanos);
        }
        unchecked.set(isLeader && !isChecked());
        uncheckedExpiry.set(unchecked.isTaken());
    }

    private void readClock(long nowNanos) {
        boolean wasChecked = isChecked();
        checkedMillis = nowNanos < validUntilNanos ? clock.checkedMillis(nowNanos) : Long.MIN_VALUE;
        if (wasChecked && !isChecked()) {
            // Answers from before a jump of the own clock may lack a jump of the others.
            isOpen = false;
        }
        if (!isOpen && !isAsleep && (!isChecked() || nowNanos >= nextRoundAtNanos)) {
            open(nowNanos);
        }
    }

    private void open(long nowNanos) {
        isOpen = true;
        openedAtNanos = nowNanos;
        askAtNanos = nowNanos;
        decideAtNanos = NEVER;
        answers.clear();
    }

    private void ask(Membership members, long nowNanos) {
        askAtNanos = nowNanos + waitNanos;

        // A replica that has applied nothing may have started long before the others, and would ask them in vain
        // several times a
        // second. So it asks a peer only when a frame has told that peer's version.
        boolean asksAll = loop.appliedState().appliedIndex() > 0;
        for (PeerId voter : members.voters()) {
            if (isAwaited(voter) && (asksAll || loop.peers().of(voter).supports(Format.BASE))) {
                send(voter, ClockReading.newBuilder().setAskedAtNanos(nowNanos));
            }
        }
    }

    private boolean isAwaited(PeerId voter) {
        return !voter.equals(context.self()) && !answers.containsKey(voter);
    }

    private void send(PeerId to, ClockReading.Builder message) {
        loop.frames().send(to, Envelope.Kind.CLOCK, Frame.of(Headers.encode(message.build())));
    }

    private void decideIfPossible(Progress progress, long nowNanos) {
        Membership members = progress.membership();
        long own = clock.ownOffset();
        List<Reading> readings = new ArrayList<>();
        int awaited = 0;
        for (PeerId voter : members.voters()) {
            Answer answer = answers.get(voter);
            if (voter.equals(context.self())) {
                readings.add(new Reading(own, own));
            } else if (answer != null) {
                readings.add(answer.reading());
            }
            awaited += isAwaited(voter) ? 1 : 0;
        }
        int voters = members.voters().size();
        long agreeing =
                readings.stream().filter(reading -> reading.agreesWith(own)).count();
        boolean isConfirmed = agreeing >= members.majority();
        if (!isConfirmed && awaited > 0) {
            boolean hasQuorum = voters - awaited >= protocol.writeQuorum(members);
            decideAtNanos = hasQuorum ? Math.min(decideAtNanos, nowNanos + waitNanos) : NEVER;
            if (nowNanos < decideAtNanos) {
                return;
            }
        }
        // The log time may have to break a tie.
        boolean mayLackLogTime = progress.role() == Role.CANDIDATE
                || (isLeader && !loop.appliedState().hasAppliedInheritedLog());
        if (isConfirmed || agreeing == readings.size() || !mayLackLogTime) {
            clock.decide(own, readings, voters);
            close(members, isConfirmed || (awaited == 0 && agreeing == readings.size()), nowNanos);
        }
    }

    private void close(Membership members, boolean isSettled, long nowNanos) {
        isOpen = false;
        nextRoundAtNanos = nowNanos + (isSettled ? PAUSE_NANOS : SHORT_PAUSE_NANOS);
        validUntilNanos = nowNanos + VALID_NANOS;
        checkedMillis = clock.checkedMillis(context.host().nanoTime());
        if (alarm != null) {
            alarm.clockDecided();
        }
        advice.forgetAllBut(members.voters());
        advise();
    }

    private void advise() {
        long group = clock.groupOffset().orElseThrow();
        answers.forEach((peer, answer) ->
                advice.measured(peer, Duration.ofMillis(answer.reading().aheadOf(group))));
        advice.logNewFindings();
    }

    @Override
    protected boolean handles(Envelope.Kind kind) {
        return kind == Envelope.Kind.CLOCK;
    }

    /** Answers a question, or records an answer. */
    @Override
    protected void receive(PeerId from, Envelope envelope, long nowNanos) throws MalformedFrameException {
        ClockReading message =
                Headers.parse(envelope.content(), ClockReading.parser()).header();
        long askedAt = message.getAskedAtNanos();
        long millis = message.getWallMillis();
        if (!message.hasWallMillis()) {
            send(from, message.toBuilder().setWallMillis(context.host().wallMillis()));
        } else if (millis < -MILLIS_MAX || millis > MILLIS_MAX) {
            throw new MalformedFrameException("a clock shows " + millis);
        } else if (askedAt >= openedAtNanos && askedAt <= nowNanos && nowNanos - askedAt <= answerNanosMax) {
            Reading reading =
                    new Reading(AppliedPosition.offset(millis, nowNanos), AppliedPosition.offset(millis, askedAt));
            answers.putIfAbsent(from, new Answer(reading, askedAt));
            if (!isOpen) {
                advise();
            }
        }
    }

    /** Asks at once, because a question may have waited for the first frame of this peer. */
    @Override
    protected void onNewPeer() {
        askAtNanos = Long.MIN_VALUE;
    }

    @Override
    protected State state() {
        if (loop.isLeader() && !isChecked() && !isAsleep) {
            return State.BUSY;
        }
        return isLeaderOrCandidate || (alarm != null && alarm.wasDue()) ? State.WATCHING : State.IDLE;
    }

    @Override
    protected long dueAt(long nowNanos) {
        return isOpen && decideAtNanos > nowNanos ? decideAtNanos : NEVER;
    }

    @Override
    protected long wakeAt(long nowNanos) {
        return pollWhile(isLeader && !isChecked() && loop.clock().isRunning(), nowNanos);
    }
}

// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.migration;

import io.consenso.Membership;
import io.consenso.PeerId;
import io.consenso.runtime.internal.core.loop.TaskContext;
import io.consenso.runtime.internal.wire.Envelope;
import io.consenso.runtime.internal.wire.Headers;
import io.consenso.runtime.proto.MigrationAnswer;
import io.consenso.runtime.proto.MigrationPart;
import io.consenso.runtime.proto.MigrationQuestion;
import io.consenso.spi.Frame;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;

/**
 * One round in which a leader asks all members with data, including itself, whether they can use the result of a migration.
 * Answers are never stored, because a member may return with another build. Loop lane only.
 */
final class CheckRound {
    private static final long SLOW_NANOS = Duration.ofMillis(40).toNanos();
    private static final long REPEAT_NANOS = Duration.ofMillis(250).toNanos();
    private static final long TIMEOUT_NANOS_MIN = Duration.ofSeconds(1).toNanos();

    /** How long a member may be checking before that is reported, if no commands wait for it. */
    private static final long PENDING_NANOS_MAX = Duration.ofMinutes(1).toNanos();

    private final TaskContext loop;
    private final MigrationQuestion question;
    private final Set<PeerId> excused;
    private final Map<PeerId, MigrationAnswer> answers = new TreeMap<>();
    private final long startNanos;
    private long askAtNanos = Long.MIN_VALUE;

    /**
     * Creates a round about the parts before the last one, or about that part itself.
     *
     * @param excused the members for which the round does not wait
     */
    CheckRound(TaskContext loop, MigrationPart last, boolean includesPart, Set<PeerId> excused) {
        this.loop = loop;
        this.excused = excused;
        startNanos = loop.context().host().nanoTime();
        MigrationQuestion.Builder asked = MigrationQuestion.newBuilder()
                .setRound(loop.context().host().random().nextLong())
                .setVersion(last.getVersion())
                .setBase(last.getBase());
        question = (includesPart ? asked.setLastPart(last.getChanges()) : asked).build();
    }

    /** Sends or repeats the question, if that is due. The own member gets it through {@code self}. */
    void ask(Consumer<MigrationQuestion> self, long nowNanos) {
        if (nowNanos < askAtNanos) {
            return;
        }
        askAtNanos = nowNanos + REPEAT_NANOS;
        // A member answers only when it knows that the base is committed.
        loop.sendCommitNotices();
        for (PeerId member : undecided()) {
            if (member.equals(loop.context().self())) {
                self.accept(question);
            } else {
                loop.frames().send(member, Envelope.Kind.MIGRATION_QUESTION, Frame.of(Headers.encode(question)));
            }
        }
    }

    void answered(PeerId member, MigrationAnswer answer) {
        if (answer.getRound() == question.getRound() && undecided().contains(member)) {
            answers.put(member, answer);
        }
    }

    void forget(PeerId member) {
        answers.remove(member);
    }

    /** Returns the members that have neither agreed nor objected. */
    Set<PeerId> undecided() {
        Membership members = loop.progress().membership();
        Set<PeerId> undecided = new TreeSet<>(members.members().keySet());
        undecided.removeAll(members.witnesses());
        answers.forEach((member, answer) -> {
            if (!answer.getIsPending()) {
                undecided.remove(member);
            }
        });
        return undecided;
    }

    /** Returns whether answers are missing for longer than commands should usually wait. */
    boolean isSlow(long nowNanos) {
        return nowNanos - startNanos >= SLOW_NANOS && !undecided().isEmpty();
    }

    boolean isOver(long nowNanos) {
        boolean mayTakeLong =
                !question.hasLastPart() && answers.values().stream().anyMatch(MigrationAnswer::getIsPending);
        long timeoutNanos = mayTakeLong
                ? PENDING_NANOS_MAX
                : Math.max(TIMEOUT_NANOS_MIN, 2 * loop.setup().timeoutNanos());
        return excused.containsAll(undecided()) || nowNanos - startNanos >= timeoutNanos;
    }

    /** Returns why the migration must not end after this round. */
    Optional<String> obstacle(boolean needsSilentMembers) {
        for (Map.Entry<PeerId, MigrationAnswer> answer : answers.entrySet()) {
            if (answer.getValue().hasObjection()) {
                return Optional.of("the build of " + answer.getKey() + " cannot use the result; run the same corrected"
                        + " build on all members: " + answer.getValue().getObjection());
            }
        }
        Set<PeerId> missing = undecided();
        if (answers.keySet().stream().anyMatch(missing::contains)
                || missing.contains(loop.context().self())) {
            return Optional.of("it waits for " + missing + " to finish checking the result");
        }
        return missing.isEmpty() || !needsSilentMembers
                ? Optional.empty()
                : Optional.of(
                        "it waits for " + missing + " to confirm the result; start each of these members and let it"
                                + " catch up, or remove it from the group");
    }
}

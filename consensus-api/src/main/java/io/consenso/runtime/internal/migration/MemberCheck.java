// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.migration;

import io.consenso.Bytes;
import io.consenso.ForeignText;
import io.consenso.PeerId;
import io.consenso.UserData;
import io.consenso.runtime.internal.core.apply.AppliedState;
import io.consenso.runtime.internal.core.apply.StateAccess;
import io.consenso.runtime.internal.core.loop.LoopTask;
import io.consenso.runtime.internal.core.loop.TaskContext;
import io.consenso.runtime.internal.wire.Envelope;
import io.consenso.runtime.internal.wire.Headers;
import io.consenso.runtime.proto.MigrationAnswer;
import io.consenso.runtime.proto.MigrationQuestion;
import io.consenso.spi.Frame;
import io.consenso.spi.MalformedFrameException;
import java.time.Duration;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Answers the leader's question whether the build of this member can use the result of a migration. Loop lane only. */
public final class MemberCheck extends LoopTask {
    /** A leader that still needs the answer repeats its question within this time. */
    private static final long EXPIRY_NANOS = Duration.ofSeconds(5).toNanos();

    private final Migrations migrations;
    private final StateAccess apply;
    private final AppliedState.Watch watch;
    private @Nullable Request request;
    private boolean isRunning;
    private long notBeforeNanos = Long.MIN_VALUE;

    private record Request(MigrationQuestion question, Consumer<MigrationAnswer> reply, long expiryNanos) {}

    public MemberCheck(TaskContext loop, StateAccess apply, Migrations migrations) {
        super(loop);
        this.migrations = migrations;
        this.apply = apply;
        watch = apply.newWatch(this::announce);
    }

    @Override
    protected boolean handles(Envelope.Kind kind) {
        return kind == Envelope.Kind.MIGRATION_QUESTION;
    }

    @Override
    protected void receive(PeerId from, Envelope envelope, long nowNanos) throws MalformedFrameException {
        ask(
                Headers.parse(envelope.content(), MigrationQuestion.parser()).header(),
                answer -> loop.frames().send(from, Envelope.Kind.MIGRATION_ANSWER, Frame.of(Headers.encode(answer))),
                nowNanos);
    }

    /** Replaces any earlier question. */
    void ask(MigrationQuestion question, Consumer<MigrationAnswer> reply, long nowNanos) {
        request = new Request(question, reply, nowNanos + EXPIRY_NANOS);
        watch.from(question.getBase(), NEVER);
        activate();
    }

    @Override
    protected void afterProposals(long nowNanos) {
        Request asked = request;
        if (asked == null) {
            return;
        }
        if (nowNanos >= asked.expiryNanos()) {
            forget();
        } else if (!isRunning
                && nowNanos >= notBeforeNanos
                && apply.appliedIndex() >= asked.question().getBase()) {
            isRunning = true;
            apply.submitSlow(() -> {
                MigrationAnswer answer = check(asked.question());
                submit(() -> checked(asked, answer));
            });
        }
    }

    /** Returns null if the state is not the one that the question is about. Apply lane. */
    private @Nullable MigrationAnswer check(MigrationQuestion question) {
        int version = question.getVersion();
        if (!migrations.isReadable()
                || migrations.target() != version
                || (question.hasLastPart() && apply.appliedIndex() != question.getBase())) {
            return null;
        }
        MigrationAnswer.Builder answer = MigrationAnswer.newBuilder().setRound(question.getRound());
        try {
            if (!migrations.state().checkProgress(version)) {
                answer.setIsPending(true);
            } else if (question.hasLastPart()) {
                migrations
                        .state()
                        .checkLastPart(
                                version, Bytes.wrap(question.getLastPart().toByteArray()));
            }
        } catch (Throwable t) {
            if (migrations.haltIfDiskFailed()) {
                return null;
            }
            UserData.log(
                    "{}: objects to the migration to version {}", loop.context().name(), version, t);
            answer.setObjection(ForeignText.line(loop.context().describe(t)));
        }
        return answer.build();
    }

    private void checked(Request asked, @Nullable MigrationAnswer answer) {
        isRunning = false;
        if (answer == null) {
            notBeforeNanos = loop.context().host().nanoTime() + POLL_NANOS;
            return;
        }
        asked.reply().accept(answer);
        if (!answer.getIsPending() && request != null && request.question().getRound() == answer.getRound()) {
            forget();
        }
    }

    private void forget() {
        request = null;
        watch.from(NEVER, NEVER);
    }

    @Override
    protected State state() {
        return request == null ? State.IDLE : State.WATCHING;
    }

    @Override
    protected long wakeAt(long nowNanos) {
        return pollWhile(request != null, nowNanos);
    }
}

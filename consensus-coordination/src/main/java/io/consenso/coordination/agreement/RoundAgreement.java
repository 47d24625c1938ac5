// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.coordination.agreement;

import io.consenso.Bytes;
import io.consenso.PeerId;
import io.consenso.coordination.Member;
import io.consenso.coordination.ProcessRunner;
import io.consenso.coordination.Send;
import io.consenso.coordination.internal.CallbackLanes;
import io.consenso.spi.Host;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;

/** Runs an algorithm in synchronous rounds and completes the futures of the application. */
final class RoundAgreement<V> implements Agreement<V> {
    private final CompletableFuture<Decision<V>> decision = new CompletableFuture<>();
    private final CompletableFuture<Decision<V>> ended = new CompletableFuture<>();
    private final CallbackLanes callbacks;
    private final ProcessRunner<AgreementMessage, RoundProcess<V>> runner;
    private volatile Map<PeerId, Long> late = Map.of();

    private RoundAgreement(Member member, Rounds rounds, RoundAlgorithm<V> algorithm) {
        RoundProcess<V> process = new RoundProcess<>(
                member.others(), rounds, fixedBeginning(rounds, member.host()), algorithm, new Ending());
        callbacks = new CallbackLanes(member.group() + "/" + member.self(), member.host());
        runner = ProcessRunner.start(member, process, AgreementMessage.CODEC, this::onEnd);
    }

    /** Joins the agreement. Throws {@link IllegalArgumentException} if the fixed start time is in the past. */
    static <V> Agreement<V> join(Member member, Rounds rounds, RoundAlgorithm<V> algorithm) {
        return new RoundAgreement<>(member, rounds, algorithm);
    }

    /** Converts the fixed start time from the wall clock to the monotonic clock, which cannot be set. */
    private static OptionalLong fixedBeginning(Rounds rounds, Host host) {
        if (!(rounds.beginning() instanceof Rounds.AtMoment fixed)) {
            return OptionalLong.empty();
        }
        long untilMillis = fixed.moment().toEpochMilli() - host.wallMillis();
        if (untilMillis < 0) {
            throw new IllegalArgumentException("the start time " + fixed.moment() + " is in the past");
        }
        return OptionalLong.of(host.nanoTime() + untilMillis * 1_000_000);
    }

    @Override
    public CompletableFuture<Decision<V>> propose(Bytes value) {
        CompletableFuture<Decision<V>> result = new CompletableFuture<>();
        runner.call((process, now) -> {
            try {
                List<Send<AgreementMessage>> sends = process.propose(now, value);
                pass(decision, result);
                return sends;
            } catch (AgreementException e) {
                result.completeExceptionally(e);
                return List.of();
            }
        });
        // The runner drops calls after the end of the process, so complete the future here.
        pass(ended, result);
        return callbacks.handOver(result);
    }

    @Override
    public CompletableFuture<Decision<V>> begin() {
        runner.call(RoundProcess::begin);
        return decision();
    }

    @Override
    public CompletableFuture<Decision<V>> decision() {
        return callbacks.handOver(decision.copy());
    }

    @Override
    public boolean isDecided() {
        return decision.isDone() && !decision.isCompletedExceptionally();
    }

    @Override
    public Map<PeerId, Long> lateMessages() {
        return late;
    }

    @Override
    public void close() {
        runner.close();
        callbacks.closeAndWait();
    }

    private void onEnd(Throwable why) {
        AgreementException failure =
                new AgreementException("this process ended before it decided: " + why.getMessage());
        failure.initCause(why);
        decision.completeExceptionally(failure);
        ended.completeExceptionally(failure);
    }

    private static <T> void pass(CompletableFuture<T> from, CompletableFuture<T> to) {
        CompletableFuture<T> _ = from.whenComplete((value, thrown) -> {
            if (thrown == null) {
                to.complete(value);
            } else {
                to.completeExceptionally(thrown);
            }
        });
    }

    private final class Ending implements RoundProcess.Listener<V> {
        @Override
        public void onDecision(Decision<V> decided) {
            decision.complete(decided);
        }

        @Override
        public void onFailure(AgreementException why) {
            decision.completeExceptionally(why);
        }

        @Override
        public void onLate(Map<PeerId, Long> counted) {
            late = counted;
        }
    }
}

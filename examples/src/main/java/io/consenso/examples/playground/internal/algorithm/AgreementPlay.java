// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.playground.internal.algorithm;

import io.consenso.Bytes;
import io.consenso.PeerId;
import io.consenso.coordination.agreement.Agreement;
import io.consenso.coordination.agreement.Decision;
import io.consenso.coordination.agreement.FaultyCommander;
import io.consenso.coordination.agreement.Rounds;
import io.consenso.examples.playground.internal.run.Faults;
import io.consenso.examples.playground.internal.run.Outcome;
import io.consenso.examples.playground.internal.run.Play;
import io.consenso.examples.playground.internal.run.PlayEnvironment;
import io.consenso.examples.playground.internal.run.ProcessContext;
import io.consenso.examples.playground.internal.run.Timing;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;

/**
 * Processes that agree in rounds. All know when the first round begins.
 *
 * @param <V> the type of the values
 */
public final class AgreementPlay<V> extends Play<Agreement<V>> {
    private static final long LEAD_MILLIS = 10;
    private static final long LEAD_REAL_MILLIS = 400;
    private static final Duration OFFSET_MAX = Duration.ofMillis(2);
    private static final double DRIFT_MAX = 0.0002;

    private final AgreementKind<V> kind;
    private final AtomicLong beginsAtMillis = new AtomicLong();
    private final Map<PeerId, Decision<V>> decisions = new ConcurrentHashMap<>();
    private final Map<PeerId, String> failures = new ConcurrentHashMap<>();

    public AgreementPlay(AgreementKind<V> kind, List<PeerId> peers, Faults faults, String maxName, int crashesMax) {
        super(kind.title(), peers, faults);
        this.kind = kind;
        List<PeerId> faulty = Stream.concat(faults.crashing().stream(), kind.traitors().stream())
                .distinct()
                .toList();
        if (faulty.size() > crashesMax) {
            throw new IllegalArgumentException("at most " + maxName + " = " + crashesMax
                    + " processes may be faulty, these are " + faulty.size() + ": " + faulty);
        }
        if (!faults.restarts().isEmpty()) {
            throw new IllegalArgumentException(
                    "--restart is not possible here: a crashed process cannot take part again");
        }
    }

    /** By default, a process crashes after it has sent its messages of the first round. */
    @Override
    public long crashMillis(Timing timing) {
        return lead(timing) + timing.processingMax().toMillis() / 2 + 1;
    }

    private static long lead(Timing timing) {
        return timing.isReal() ? LEAD_REAL_MILLIS : LEAD_MILLIS;
    }

    @Override
    public Agreement<V> join(ProcessContext context) {
        long moment = context.member().host().wallMillis() + lead(context.timing());
        beginsAtMillis.compareAndSet(0, moment);
        Rounds rounds = new Rounds(
                context.timing().delayMax(),
                context.timing().processingMax(),
                DRIFT_MAX,
                new Rounds.AtMoment(Instant.ofEpochMilli(beginsAtMillis.get()), OFFSET_MAX));
        Agreement<V> agreement = kind.join(context, rounds);
        CompletableFuture<Decision<V>> _ = agreement.decision().whenComplete((decision, problem) -> {
            if (problem == null) {
                decided(context, decision);
            } else {
                failures.put(context.self(), context.self() + ": " + problem.getMessage());
                context.journal().log(context.self(), String.valueOf(problem.getMessage()));
            }
        });
        return agreement;
    }

    private void decided(ProcessContext context, Decision<V> decision) {
        boolean isTraitor = kind.traitors().contains(context.self());
        context.note(isTraitor ? "is a traitor" : "decides " + kind.text(decision.value()));
        for (FaultyCommander faulty : decision.faultyCommanders()) {
            if (!isTraitor) {
                context.journal()
                        .log(context.self(), "knows that " + faulty.commander() + " is faulty: " + faulty.reason());
            }
        }
        decisions.put(context.self(), decision);
    }

    @Override
    public void leave(Agreement<V> process) {
        process.close();
    }

    @Override
    public String describe(Bytes frame) {
        return Agreement.describe(frame);
    }

    @Override
    public void begin(PlayEnvironment<Agreement<V>> environment) {
        kind.proposals()
                .forEach((peer, value) -> environment.call(peer, agreement -> {
                    environment.journal().note(peer, "proposes " + value.toUtf8());
                    CompletableFuture<Decision<V>> _ = agreement.propose(value);
                }));
    }

    @Override
    public boolean isOver(PlayEnvironment<Agreement<V>> environment) {
        return environment.up().stream().allMatch(peer -> decisions.containsKey(peer) || failures.containsKey(peer));
    }

    @Override
    public Outcome outcome(PlayEnvironment<Agreement<V>> environment) {
        Map<PeerId, String> decided = new TreeMap<>(Comparator.comparing(PeerId::value));
        for (PeerId peer : environment.up()) {
            Decision<V> decision = decisions.get(peer);
            if (decision != null && !kind.traitors().contains(peer)) {
                decided.put(peer, kind.text(decision.value()));
            }
        }
        TreeSet<String> values = new TreeSet<>(decided.values());
        String expected = kind.expected(!faults().isEmpty());
        List<String> lines = new ArrayList<>();
        environment.up().stream().filter(failures::containsKey).forEach(peer -> lines.add(failures.get(peer)));
        boolean isRight = values.size() == 1
                && lines.isEmpty()
                && (expected.isEmpty() || values.first().equals(expected));
        lines.add(
                values.size() == 1
                        ? "all " + decided.size() + " correct processes decide " + values.first()
                        : "they DISAGREE: " + decided);
        if (!expected.isEmpty() && !isRight) {
            lines.add("it should be " + expected);
        }
        return new Outcome(isRight, lines, kind.formulas(environment.journal(), !faults().isEmpty()));
    }
}

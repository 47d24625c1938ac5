// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.playground.internal.algorithm;

import io.consenso.Bytes;
import io.consenso.PeerId;
import io.consenso.coordination.ProcessRunner;
import io.consenso.coordination.detector.FailureDetector;
import io.consenso.coordination.detector.HeartbeatDetector;
import io.consenso.coordination.detector.PhiAccrualDetector;
import io.consenso.coordination.detector.PhiAccrualOptions;
import io.consenso.examples.playground.internal.run.Faults;
import io.consenso.examples.playground.internal.run.Outcome;
import io.consenso.examples.playground.internal.run.Play;
import io.consenso.examples.playground.internal.run.PlayEnvironment;
import io.consenso.examples.playground.internal.run.ProcessContext;
import io.consenso.examples.playground.internal.run.Timing;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;

/** Processes that monitor each other with both failure detectors at once. */
public final class FailureDetectorsPlay extends Play<ProcessRunner<Long, HeartbeatProcess>> {
    private static final String TIMEOUT = "time";
    private static final String PHI = "phi";
    private static final int HEARTBEATS_BEFORE_CRASH = 4;

    private final double threshold;
    private final Set<Suspicion> suspicions = ConcurrentHashMap.newKeySet();

    private record Suspicion(String detector, PeerId by, PeerId peer) {}

    public FailureDetectorsPlay(List<PeerId> peers, Faults faults, double threshold) {
        super("Failure detectors: time-out and phi-accrual", peers, faults);
        this.threshold = threshold;
    }

    @Override
    public long crashMillis(Timing timing) {
        return HEARTBEATS_BEFORE_CRASH * timing.heartbeatEvery().toMillis() + 1;
    }

    @Override
    public ProcessRunner<Long, HeartbeatProcess> join(ProcessContext context) {
        Duration every = context.timing().heartbeatEvery();
        Duration deviationMin = every.dividedBy(context.timing().isReal() ? 2 : 10);
        Map<String, FailureDetector> detectors = new TreeMap<>(Map.of(
                TIMEOUT,
                new HeartbeatDetector(
                        every.multipliedBy(2).plus(context.timing().delayMax())),
                PHI,
                new PhiAccrualDetector(new PhiAccrualOptions(threshold, 200, deviationMin, every))));
        HeartbeatProcess process =
                new HeartbeatProcess(context.member().others(), every, detectors, (detector, peer, isSuspected) -> {
                    Suspicion suspicion = new Suspicion(detector, context.self(), peer);
                    boolean _ = isSuspected ? suspicions.add(suspicion) : suspicions.remove(suspicion);
                    context.note((isSuspected ? "suspects " : "trusts ") + peer + " by " + detector);
                });
        return ProcessRunner.start(context.member(), process, HeartbeatProcess.CODEC, _ -> {});
    }

    @Override
    public void leave(ProcessRunner<Long, HeartbeatProcess> process) {
        process.close();
    }

    @Override
    public String describe(Bytes frame) {
        return "Heartbeat " + frame.toLong();
    }

    @Override
    public long drawnFromMillis(Timing timing) {
        return faults().crashes().isEmpty() ? 0 : timing.heartbeatEvery().toMillis() * 3 - 5;
    }

    @Override
    public void begin(PlayEnvironment<ProcessRunner<Long, HeartbeatProcess>> environment) {
        // Only time has to pass.
    }

    @Override
    public boolean isOver(PlayEnvironment<ProcessRunner<Long, HeartbeatProcess>> environment) {
        return environment.elapsedMillis() > crashMillis(environment.timing())
                && missing(environment).isEmpty()
                && mistaken(environment).isEmpty();
    }

    /** Returns the crashed processes that a running process does not suspect. */
    private List<Suspicion> missing(PlayEnvironment<?> environment) {
        List<Suspicion> missing = new ArrayList<>();
        for (PeerId by : environment.up()) {
            for (PeerId peer : peers()) {
                if (!environment.isUp(peer)) {
                    missing.add(new Suspicion(TIMEOUT, by, peer));
                    missing.add(new Suspicion(PHI, by, peer));
                }
            }
        }
        missing.removeAll(suspicions);
        return missing;
    }

    private List<Suspicion> mistaken(PlayEnvironment<?> environment) {
        return suspicions.stream()
                .filter(suspicion -> environment.isUp(suspicion.by) && environment.isUp(suspicion.peer))
                .toList();
    }

    @Override
    public Outcome outcome(PlayEnvironment<ProcessRunner<Long, HeartbeatProcess>> environment) {
        List<PeerId> down =
                peers().stream().filter(peer -> !environment.isUp(peer)).toList();
        String who = down.isEmpty()
                ? "no process"
                : String.join(", ", down.stream().map(PeerId::value).toList());
        List<String> lines = List.of(String.format(
                Locale.ROOT,
                "the running processes suspect %s; %d suspicions missing, %d wrong",
                who,
                missing(environment).size(),
                mistaken(environment).size()));
        return new Outcome(
                missing(environment).isEmpty() && mistaken(environment).isEmpty(), lines, List.of());
    }
}

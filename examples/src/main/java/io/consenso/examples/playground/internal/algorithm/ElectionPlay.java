// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.playground.internal.algorithm;

import io.consenso.Bytes;
import io.consenso.PeerId;
import io.consenso.coordination.election.Election;
import io.consenso.coordination.election.Leadership;
import io.consenso.examples.playground.internal.run.Faults;
import io.consenso.examples.playground.internal.run.Outcome;
import io.consenso.examples.playground.internal.run.PeerMoment;
import io.consenso.examples.playground.internal.run.Play;
import io.consenso.examples.playground.internal.run.PlayEnvironment;
import io.consenso.examples.playground.internal.run.ProcessContext;
import io.consenso.examples.playground.internal.run.Timing;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;

/** Processes that elect a leader, and a new one when it crashes or resigns. */
public final class ElectionPlay extends Play<Election> {
    private static final long BEFORE_MILLIS = 1;

    private final ElectionKind kind;
    private final List<PeerMoment> resignations;
    private final List<PeerMoment> toResign;
    private final Map<PeerId, Optional<Leadership>> views = new ConcurrentHashMap<>();
    private final Map<Long, PeerId> leaders = new ConcurrentHashMap<>();
    private final List<String> violations = new CopyOnWriteArrayList<>();

    public ElectionPlay(ElectionKind kind, List<PeerId> peers, Faults faults, List<PeerMoment> resignations) {
        super(kind.title(), peers, faults);
        this.kind = kind;
        this.resignations = resignations;
        toResign = new CopyOnWriteArrayList<>(resignations);
    }

    @Override
    public long crashMillis(Timing timing) {
        return kind.settledMillis(timing);
    }

    @Override
    public Election join(ProcessContext context) {
        views.remove(context.self());
        Election election = kind.join(context);
        election.listen(leadership -> heard(context, leadership));
        return election;
    }

    private void heard(ProcessContext context, Optional<Leadership> leadership) {
        Optional<Leadership> before = views.put(context.self(), leadership);
        if (leadership.isEmpty() && (before == null || before.isEmpty())) {
            return;
        }
        context.journal()
                .leader(
                        context.self(),
                        leadership.map(Leadership::leader),
                        leadership.map(Leadership::epoch).orElse(0L));
        leadership.ifPresent(one -> {
            PeerId other = leaders.putIfAbsent(one.epoch(), one.leader());
            if (other != null && !other.equals(one.leader())) {
                violations.add(one.leader() + " and " + other + " both lead in epoch " + one.epoch());
            }
        });
    }

    @Override
    public void leave(Election process) {
        process.close();
    }

    @Override
    public String describe(Bytes frame) {
        return kind.describe(frame);
    }

    @Override
    public Set<String> chatter() {
        return kind.chatter();
    }

    /** The picture shows the first election only if there is no other. */
    @Override
    public long drawnFromMillis(Timing timing) {
        long first = Long.MAX_VALUE;
        for (PeerMoment crash : faults().crashes()) {
            first = Math.min(first, crash.number().orElse(crashMillis(timing)));
        }
        for (PeerMoment resignation : resignations) {
            first = Math.min(first, resignation.number().orElse(crashMillis(timing)));
        }
        return first == Long.MAX_VALUE ? 0 : Math.max(0, first - BEFORE_MILLIS);
    }

    @Override
    public void begin(PlayEnvironment<Election> environment) {
        for (PeerMoment resignation : resignations) {
            environment.at(resignation.number().orElse(crashMillis(environment.timing())), () -> {
                if (environment.isUp(resignation.peer())) {
                    environment.call(resignation.peer(), election -> resign(environment, resignation, election));
                } else {
                    toResign.remove(resignation);
                }
            });
        }
    }

    private void resign(PlayEnvironment<Election> environment, PeerMoment resignation, Election election) {
        PeerId peer = resignation.peer();
        boolean leads =
                election.current().filter(one -> one.leader().equals(peer)).isPresent();
        environment.journal().note(peer, leads ? "resigns" : "leads nothing");
        if (leads) {
            environment.journal().recount();
        }
        CompletableFuture<Void> _ = election.stepDown().whenComplete((_, _) -> toResign.remove(resignation));
    }

    @Override
    public boolean isOver(PlayEnvironment<Election> environment) {
        return toResign.isEmpty() && isSettled(environment);
    }

    /** Returns whether all running processes follow the same running leader. */
    private boolean isSettled(PlayEnvironment<Election> environment) {
        Set<Optional<PeerId>> followed = environment.up().stream()
                .map(peer -> views.getOrDefault(peer, Optional.empty()).map(Leadership::leader))
                .collect(Collectors.toSet());
        return followed.size() == 1
                && followed.iterator().next().filter(environment::isUp).isPresent();
    }

    @Override
    public Outcome outcome(PlayEnvironment<Election> environment) {
        List<PeerId> up = environment.up();
        Optional<Leadership> view =
                up.isEmpty() ? Optional.empty() : views.getOrDefault(up.getFirst(), Optional.empty());
        String line = isSettled(environment) && view.isPresent()
                ? "all running processes follow " + view.get().leader() + ", epoch "
                        + view.get().epoch()
                : "no leader that all follow";
        return new Outcome(
                isSettled(environment) && violations.isEmpty(),
                violations.isEmpty() ? List.of(line) : violations,
                kind.formulas(
                        environment.journal(),
                        peers().size(),
                        up.size(),
                        !faults().isEmpty() || !resignations.isEmpty()));
    }
}

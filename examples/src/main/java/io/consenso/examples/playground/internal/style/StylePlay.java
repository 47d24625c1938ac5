// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.playground.internal.style;

import io.consenso.Bytes;
import io.consenso.PeerId;
import io.consenso.examples.Protocol;
import io.consenso.examples.playground.internal.run.Faults;
import io.consenso.examples.playground.internal.run.Outcome;
import io.consenso.examples.playground.internal.run.PeerMoment;
import io.consenso.examples.playground.internal.run.Play;
import io.consenso.examples.playground.internal.run.PlayEnvironment;
import io.consenso.examples.playground.internal.run.ProcessContext;
import io.consenso.examples.playground.internal.run.ReplicatedService;
import io.consenso.examples.playground.internal.run.Timing;
import io.consenso.runtime.Replica;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;

/** Several replicas receive requests and replicate one state, in one of the styles of replication. */
public final class StylePlay extends Play<StylePlay.StyledReplica> {
    /** This long after the first request, that request is not committed yet. */
    private static final long CRASH_MILLIS = 4;

    /** A replica and its state. */
    record StyledReplica(Replica replica, RequestList list) {}

    private final ReplicationStyle style;
    private final Protocol protocol;
    private final List<PeerMoment> requests;
    private final ActionCounts actions = new ActionCounts();
    private final Map<PeerId, RequestList> lists = new ConcurrentHashMap<>();
    private final List<PeerMoment> unsettled;
    private final Set<String> answered = ConcurrentHashMap.newKeySet();

    public StylePlay(
            ReplicationStyle style, Protocol protocol, List<PeerId> peers, List<PeerMoment> requests, Faults faults) {
        super(style.title() + ", on " + protocol.word(), peers, faults);
        this.style = style;
        this.protocol = protocol;
        this.requests = List.copyOf(requests);
        unsettled = new CopyOnWriteArrayList<>(requests);
    }

    @Override
    public long crashMillis(Timing timing) {
        return firstMillis() + timing.millis(CRASH_MILLIS);
    }

    private long firstMillis() {
        return requests.stream()
                .mapToLong(request -> request.number().orElse(0))
                .min()
                .orElse(0);
    }

    /** The picture omits the election of the leader. */
    @Override
    public long drawnFromMillis(Timing timing) {
        return Math.max(0, firstMillis() - 1);
    }

    @Override
    public StyledReplica join(ProcessContext context) {
        RequestList list = style.list(context, actions);
        lists.put(context.self(), list);
        return new StyledReplica(ReplicatedService.replica(context, protocol, list.state()), list);
    }

    @Override
    public void leave(StyledReplica process) {
        process.replica().close();
    }

    @Override
    public String describe(Bytes frame) {
        return ReplicatedService.describe(protocol, frame);
    }

    @Override
    public Set<String> chatter() {
        return ReplicatedService.CHATTER;
    }

    @Override
    public void begin(PlayEnvironment<StyledReplica> environment) {
        environment.at(firstMillis(), environment.journal()::recount);
        for (int i = 0; i < requests.size(); i++) {
            PeerMoment request = requests.get(i);
            String name = "r" + (i + 1);
            environment.at(request.number().orElse(0), () -> ask(environment, request, name));
        }
    }

    private void ask(PlayEnvironment<StyledReplica> environment, PeerMoment request, String name) {
        PeerId peer = request.peer();
        environment.call(peer, process -> {
            environment.journal().note(peer, "asks for " + name);
            CompletableFuture<Bytes> _ = process.replica()
                    .propose(Bytes.ofUtf8(name))
                    .whenComplete((_, problem) -> settle(environment, request, name, problem));
        });
    }

    private void settle(
            PlayEnvironment<StyledReplica> environment, PeerMoment request, String name, @Nullable Throwable problem) {
        if (problem == null) {
            environment.journal().log(request.peer(), "has its answer to " + name);
            answered.add(name);
        } else {
            environment.journal().log(request.peer(), "gives " + name + " up: " + problem.getMessage());
        }
        unsettled.remove(request);
    }

    @Override
    public boolean isOver(PlayEnvironment<StyledReplica> environment) {
        // A crashed process does not wait for an answer.
        unsettled.removeIf(request -> !environment.isUp(request.peer())
                && environment.elapsedMillis() >= request.number().orElse(0));
        return unsettled.isEmpty() && violations(states(environment), answered).isEmpty();
    }

    private List<List<String>> states(PlayEnvironment<StyledReplica> environment) {
        return lists.entrySet().stream()
                .filter(list -> environment.isUp(list.getKey()))
                .map(list -> list.getValue().entries())
                .toList();
    }

    /** Returns the violations. There are none if all states are equal and contain each answered request once. */
    static List<String> violations(List<List<String>> states, Set<String> answered) {
        List<String> found = new ArrayList<>();
        if (states.stream().distinct().count() > 1) {
            found.add("the replicas differ: " + states);
        }
        for (List<String> state : states) {
            List<String> applied = state.stream().map(RequestList::request).toList();
            applied.stream()
                    .distinct()
                    .filter(request -> Collections.frequency(applied, request) > 1)
                    .forEach(request -> found.add(request + " is applied more than once: " + state));
            answered.stream()
                    .filter(request -> !applied.contains(request))
                    .sorted()
                    .forEach(request -> found.add(request + " was answered but is not applied: " + state));
        }
        return found.stream().distinct().toList();
    }

    @Override
    public Outcome outcome(PlayEnvironment<StyledReplica> environment) {
        List<List<String>> states = states(environment);
        List<String> violations = violations(states, answered);
        List<String> lines = new ArrayList<>(violations);
        if (violations.isEmpty()) {
            lines.add(answered.size() + " of " + requests.size() + " requests answered, each applied once; "
                    + (states.isEmpty() ? "no process is running" : "all running processes hold " + states.getFirst()));
        }
        lines.add(actions.summary());
        if (faults().isEmpty()) {
            lines.add(
                    "messages since the first request: " + environment.journal().countOfLate());
        }
        boolean isRight = violations.isEmpty() && (!faults().isEmpty() || answered.size() == requests.size());
        return new Outcome(isRight, lines, List.of());
    }
}

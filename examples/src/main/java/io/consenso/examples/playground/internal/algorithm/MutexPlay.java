// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.playground.internal.algorithm;

import io.consenso.Bytes;
import io.consenso.PeerId;
import io.consenso.coordination.mutex.ExpiringMutex;
import io.consenso.coordination.mutex.Mutex;
import io.consenso.coordination.mutex.MutexGrant;
import io.consenso.examples.playground.internal.run.Faults;
import io.consenso.examples.playground.internal.run.Outcome;
import io.consenso.examples.playground.internal.run.PeerMoment;
import io.consenso.examples.playground.internal.run.Play;
import io.consenso.examples.playground.internal.run.PlayEnvironment;
import io.consenso.examples.playground.internal.run.ProcessContext;
import io.consenso.examples.playground.internal.run.Timing;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;

/** Processes that request one resource, hold it for some time and release it. */
public final class MutexPlay extends Play<Mutex> {
    private static final long DEADLINE_MILLIS = 3_000;

    private final MutexKind kind;
    private final MutexLoad load;
    private final List<PeerMoment> unsettled;
    private final List<PeerId> granted = new CopyOnWriteArrayList<>();
    private final Set<PeerId> holders = ConcurrentHashMap.newKeySet();
    private final List<String> violations = new CopyOnWriteArrayList<>();

    public MutexPlay(MutexKind kind, MutexLoad load, Faults faults) {
        super(kind.title(), load.peers(), faults);
        this.kind = kind;
        this.load = load;
        unsettled = new CopyOnWriteArrayList<>(load.requests());
    }

    @Override
    public long crashMillis(Timing timing) {
        // During the first grant.
        return firstMillis() + timing.millis(load.holdMillis()) / 2 + 5;
    }

    private long firstMillis() {
        return load.requests().stream()
                .mapToLong(request -> request.number().orElse(0))
                .min()
                .orElse(0);
    }

    @Override
    public long drawnFromMillis(Timing timing) {
        return kind.isBeginningDrawn() ? 0 : Math.max(0, firstMillis() - 1);
    }

    @Override
    public Mutex join(ProcessContext context) {
        Mutex mutex = kind.join(context);
        if (mutex instanceof ExpiringMutex bounded) {
            bounded.listen(grant -> {
                holders.remove(context.self());
                context.note("loses " + grant.resource());
            });
        }
        return mutex;
    }

    @Override
    public void leave(Mutex process) {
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

    @Override
    public void begin(PlayEnvironment<Mutex> environment) {
        environment.at(firstMillis(), environment.journal()::recount);
        for (PeerMoment request : load.requests()) {
            environment.at(request.number().orElse(0), () -> ask(environment, request));
        }
    }

    private void ask(PlayEnvironment<Mutex> environment, PeerMoment request) {
        PeerId peer = request.peer();
        Duration deadline = Duration.ofMillis(environment.timing().millis(DEADLINE_MILLIS));
        environment.call(peer, mutex -> {
            environment.journal().note(peer, "asks for " + load.resource());
            CompletableFuture<MutexGrant> _ = mutex.acquire(load.resource(), deadline)
                    .whenComplete((grant, problem) -> answered(environment, request, grant, problem));
        });
    }

    private void answered(
            PlayEnvironment<Mutex> environment,
            PeerMoment request,
            @Nullable MutexGrant grant,
            @Nullable Throwable problem) {
        PeerId peer = request.peer();
        if (grant == null) {
            environment.journal().log(peer, "gives up: " + reason(problem));
            unsettled.remove(request);
            return;
        }
        environment.journal().note(peer, "holds " + grant.resource() + ", " + kind.token(grant.token()));
        granted.add(peer);
        Optional<PeerId> other = holders.stream()
                .filter(holder -> !holder.equals(peer) && environment.isUp(holder))
                .findFirst();
        other.ifPresent(holder -> violations.add(peer + " and " + holder + " hold it at once"));
        holders.add(peer);
        environment.at(
                environment.elapsedMillis() + environment.timing().millis(load.holdMillis()),
                () -> giveBack(environment, request, grant));
    }

    private static String reason(@Nullable Throwable problem) {
        Throwable cause =
                problem instanceof CompletionException && problem.getCause() != null ? problem.getCause() : problem;
        return cause == null ? "no reason" : String.valueOf(cause.getMessage());
    }

    private void giveBack(PlayEnvironment<Mutex> environment, PeerMoment request, MutexGrant grant) {
        environment.call(request.peer(), mutex -> {
            if (holders.remove(request.peer())) {
                environment.journal().note(request.peer(), "releases " + grant.resource());
            }
            CompletableFuture<Void> _ = mutex.release(grant).whenComplete((_, _) -> unsettled.remove(request));
        });
    }

    @Override
    public boolean isOver(PlayEnvironment<Mutex> environment) {
        // A crashed process neither waits nor holds the resource.
        holders.removeIf(peer -> !environment.isUp(peer));
        unsettled.removeIf(request -> !environment.isUp(request.peer())
                && environment.elapsedMillis() >= request.number().orElse(0));
        return unsettled.isEmpty();
    }

    @Override
    public Outcome outcome(PlayEnvironment<Mutex> environment) {
        String order = String.join(", ", granted.stream().map(PeerId::value).toList());
        String line = granted.size() + " of " + load.requests().size() + " requests granted"
                + (granted.isEmpty() ? "" : ", in the order " + order) + "; "
                + (violations.isEmpty() ? "never two holders at once" : String.join("; ", violations));
        boolean isRight = violations.isEmpty()
                && (!faults().isEmpty() || granted.size() == load.requests().size());
        return new Outcome(isRight, List.of(line), kind.formulas(environment.journal(), granted, !faults().isEmpty()));
    }
}

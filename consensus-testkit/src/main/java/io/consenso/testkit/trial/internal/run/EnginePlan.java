// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.testkit.trial.internal.run;

import io.consenso.Membership;
import io.consenso.PeerId;
import io.consenso.engine.EngineFactory;
import io.consenso.spi.Log;
import io.consenso.testkit.engine.EngineLimits;
import io.consenso.testkit.engine.EngineObserver;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/**
 * The engine of a trial, and what is expected of it.
 *
 * @param standard the engine of all runs, unless there is a maker
 * @param maker creates the engine of a run for the limits that the run has drawn
 * @param wrong returns an engine that a group with this number of voters must refuse
 * @param observers create the observers of a group from the durable logs of its replicas
 * @param quorum which replicas choose an entry when all of them have stored it
 */
public record EnginePlan(
        EngineFactory<?> standard,
        Optional<Function<EngineLimits, ? extends EngineFactory<?>>> maker,
        IntFunction<Optional<? extends EngineFactory<?>>> wrong,
        Duration electionTimeout,
        List<Function<Function<PeerId, Log>, ? extends EngineObserver<?>>> observers,
        BiPredicate<Membership, Set<PeerId>> quorum) {
    public EnginePlan {
        observers = List.copyOf(observers);
    }

    public EngineFactory<?> create(EngineLimits limits) {
        return maker.<EngineFactory<?>>map(make -> make.apply(limits)).orElse(standard);
    }

    public boolean drawsLimits() {
        return maker.isPresent();
    }

    /** Returns whether both quorums of a group of this size are majorities. */
    boolean usesMajorities(int size) {
        Membership all = Membership.of(IntStream.rangeClosed(1, size)
                .mapToObj(number -> PeerId.of("n" + number))
                .toList());
        return standard.writeQuorum(all) == all.majority() && standard.electionQuorum(all) == all.majority();
    }

    /** Creates the observers of a group. Their message type is not checked. */
    @SuppressWarnings("unchecked")
    <M> List<EngineObserver<M>> newObservers(Function<PeerId, Log> durable) {
        List<EngineObserver<M>> made = new ArrayList<>();
        observers.forEach(make -> made.add((EngineObserver<M>) make.apply(durable)));
        return made;
    }
}

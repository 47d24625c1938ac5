// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.testkit.trial.internal.environment;

import io.consenso.DiskState;
import io.consenso.EffectSource;
import io.consenso.MigratingState;
import io.consenso.ReplicatedState;
import io.consenso.StateMachine;
import io.consenso.ViewableState;
import io.consenso.testkit.history.Model;
import io.consenso.testkit.machine.Standalone;
import io.consenso.testkit.simulation.TemporaryFiles;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Creates the state machines of one run, and knows their features.
 *
 * @param factory creates a state machine; it asks for the directory only if it opens files of its own
 * @param isActive whether they are replicated actively
 * @param hasOwnFiles whether they ask for a directory
 * @param isDiskState whether they are a {@link DiskState}
 * @param hasEffects whether they are an {@link EffectSource}
 * @param hasViews whether they are a {@link ViewableState}
 * @param isCloseable whether they are {@link AutoCloseable}
 *
 * @param noticesVersions whether they override {@link ReplicatedState#versionRaised} or are a {@link MigratingState}
 */
public record Machines<S extends ReplicatedState>(
        Function<Supplier<Path>, S> factory,
        boolean isActive,
        boolean hasOwnFiles,
        boolean isDiskState,
        boolean hasEffects,
        boolean hasViews,
        boolean isCloseable,
        boolean noticesVersions) {

    /** Creates one state machine to learn the features. */
    public static <S extends ReplicatedState> Machines<S> of(Function<Supplier<Path>, S> factory) {
        try (TemporaryFiles files = new TemporaryFiles()) {
            AtomicBoolean hasAsked = new AtomicBoolean();
            S sample = factory.apply(() -> {
                hasAsked.set(true);
                return TemporaryFiles.create(files.newPath());
            });
            Machines<S> machines = new Machines<>(
                    factory,
                    sample instanceof StateMachine,
                    hasAsked.get(),
                    sample.feature(DiskState.class).isPresent(),
                    sample.feature(EffectSource.class).isPresent(),
                    sample.feature(ViewableState.class).isPresent(),
                    sample.feature(AutoCloseable.class).isPresent(),
                    overridesVersionRaised(sample)
                            || sample.feature(MigratingState.class).isPresent());
            Standalone.close(sample);
            return machines;
        }
    }

    private static boolean overridesVersionRaised(ReplicatedState state) {
        return Stream.of(state.getClass().getMethods())
                .anyMatch(method -> method.getName().equals("versionRaised")
                        && method.getDeclaringClass() != ReplicatedState.class);
    }

    public boolean hasFiles() {
        return hasOwnFiles || isDiskState;
    }

    /** Returns whether they are plain objects, which a {@link Model} can copy by their snapshots. */
    public boolean arePlain() {
        return !hasFiles() && !hasEffects && !hasViews && !isCloseable;
    }

    public S createPlain() {
        return factory.apply(() -> {
            throw new IllegalStateException("only some of the state machines ask for a directory");
        });
    }
}

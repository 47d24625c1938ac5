// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab.simulate;

import io.consenso.ReplicatedState;
import io.consenso.testkit.machine.DecidingRegisterMachine;
import io.consenso.testkit.machine.FeaturedRegisters;
import io.consenso.testkit.machine.PrimaryRegisterMachine;
import io.consenso.testkit.machine.RegisterMachine;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;

/** The replicated registers of a trial: one state machine for each style of replication. */
enum Registers {
    ACTIVE,
    SEMI_ACTIVE,
    PASSIVE;

    private static final String ALL = "all";

    /** Returns a new state machine without values. */
    ReplicatedState empty() {
        return switch (this) {
            case ACTIVE -> new RegisterMachine();
            case SEMI_ACTIVE -> new DecidingRegisterMachine();
            case PASSIVE -> new PrimaryRegisterMachine();
        };
    }

    /** Draws the state machine of a run. In this percentage of the runs it may have files, views and effects. */
    Supplier<ReplicatedState> draw(RandomGenerator random, int featuredPercent) {
        boolean isFeatured = random.nextInt(100) < featuredPercent;
        FeaturedRegisters.Features features = FeaturedRegisters.Features.draw(random);
        return isFeatured ? () -> FeaturedRegisters.of(empty(), features) : this::empty;
    }

    /** Returns the name of the style as used on the command line. */
    String word() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /**
     * Parses names that are separated by commas, or {@code all}. Ignores repetitions. Throws {@link
     * IllegalArgumentException} for an unknown name.
     */
    static List<Registers> allNamed(String names) {
        if (names.equals(ALL)) {
            return List.of(values());
        }
        return Arrays.stream(names.split(",", -1))
                .map(Registers::named)
                .distinct()
                .toList();
    }

    private static Registers named(String name) {
        return Arrays.stream(values())
                .filter(registers -> registers.word().equals(name))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("--style must be "
                        + Arrays.stream(values()).map(Registers::word).collect(Collectors.joining(", ")) + " or " + ALL
                        + ", not '" + name + "'"));
    }
}

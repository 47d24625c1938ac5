// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab.mutation;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import java.util.Properties;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class MutantSelectionTest {
    @Test
    void allMutantsAreSelectedByDefault() {
        assertThat(selected(Map.of())).containsExactly("vote-twice", "vote-not-kept", "early-commit");
    }

    @Test
    void aPathSelectsTheMutantsOfItsFileInAnyPackageOfTheModule() {
        assertThat(selected(Map.of("consenso.mutants.files", "README.md,m/src/main/java/io/x/internal/Voter.java")))
                .containsExactly("vote-twice", "vote-not-kept");
        assertThat(selected(Map.of("consenso.mutants.files", "m/NoVoter.java,other/Voter.java")))
                .isEmpty();
    }

    @Test
    void aMutantMustMatchBothNamesAndFiles() {
        assertThat(selected(Map.of("consenso.mutants.files", "Voter.java", "consenso.mutants.only", ".*t")))
                .containsExactly("vote-not-kept");
    }

    private static Stream<String> selected(Map<String, String> given) {
        Properties properties = new Properties();
        properties.putAll(given);
        return Stream.of(
                        new Mutant("vote-twice", "rule", "m/Voter.java", "a", "b"),
                        new Mutant("vote-not-kept", "rule", "m/Voter.java", "c", "d"),
                        new Mutant("early-commit", "rule", "m/Leader.java", "e", "f"))
                .filter(MutantSelection.of(properties)::includes)
                .map(Mutant::name);
    }
}

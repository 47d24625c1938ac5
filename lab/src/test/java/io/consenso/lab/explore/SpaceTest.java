// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab.explore;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.consenso.examples.Protocol;
import io.consenso.lab.explore.fault.Condition;
import io.consenso.lab.explore.fault.Family;
import io.consenso.lab.explore.fault.Fault;
import io.consenso.lab.explore.fault.Nodes;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** Tests the enumeration of cases. */
class SpaceTest {
    private static final Subject GROWTH = new Subject(Script.named("grow-3-5"), Protocol.RAFT, false);

    private static List<Case> all(Sample sample) {
        List<Case> cases = new ArrayList<>();
        for (Optional<Case> next = sample.next(); next.isPresent(); next = sample.next()) {
            cases.add(next.get());
        }
        return cases;
    }

    private static Sample sample(Family family, long seed) {
        return new Sample(GROWTH, new Symmetry(GROWTH.script()), family, Part.WHOLE, seed);
    }

    private static List<Fault> each(String format) {
        return IntStream.rangeClosed(1, 5)
                .mapToObj(node -> Fault.parse(format.replace("?", "n" + node)))
                .toList();
    }

    @Test
    void eachSetOfFaultsHasOneNumber() {
        Family triples = Family.choose("", each("down:?@0-"), 3);
        assertThat(LongStream.range(0, triples.size())
                        .mapToObj(triples.faults())
                        .map(Set::copyOf))
                .hasSize(10)
                .doesNotHaveDuplicates()
                .allMatch(faults -> faults.size() == 3);
    }

    @Test
    void symmetricCasesRunOnceAndStandForTheOthers() {
        Sample pairs = sample(Family.choose("", each("down:?@0-"), 2), 1);
        assertThat(all(pairs))
                .extracting(found -> found.hitBy(Condition.Kind.DOWN).toString())
                .containsExactlyInAnyOrder("n1,n2", "n1,n4", "n2,n3", "n2,n4", "n4,n5");
        assertThat(pairs.covered()).isEqualTo(10);
    }

    @Test
    void thePartsOfAFamilyHaveEachCaseOnceWhateverTheirSeeds() {
        Family pairs = Family.choose("", each("down:?@0-"), 2);

        assertThat(IntStream.rangeClosed(1, 3)
                        .mapToObj(part ->
                                new Sample(GROWTH, new Symmetry(GROWTH.script()), pairs, Part.parse(part + "/3"), part))
                        .flatMap(sample -> all(sample).stream())
                        .map(Case::faults))
                .containsExactlyInAnyOrderElementsOf(
                        all(sample(pairs, 7)).stream().map(Case::faults).toList());
    }

    @Test
    void aCompleteSampleCoversItsFamilyAndEachCaseCanBeReplayed() {
        Space space = new Space(GROWTH);
        for (String name : List.of("single", "leader-mute")) {
            Sample sample = sample(space.family(name), 1);
            List<Case> cases = all(sample);
            assertThat(sample.covered()).isEqualTo(sample.family().size()).isGreaterThan(cases.size());
            assertThat(cases.subList(0, 200))
                    .flatExtracting(Case::faults)
                    .allMatch(fault -> Fault.parse(fault.toString()).equals(fault));
        }
    }

    @Test
    void theSeedDeterminesTheOrder() {
        Family family = Family.choose("", each("down:?@0-"), 2).times(Family.choose("", each("hang:?@1-"), 1));
        assertThat(all(sample(family, 1))).isEqualTo(all(sample(family, 1)));
        assertThat(all(sample(family, 1)).stream().map(Case::faults).toList())
                .isNotEqualTo(all(sample(family, 2)).stream().map(Case::faults).toList());
    }

    @Test
    void allFoundersMayLoseTheirDisks() {
        Sample triples = sample(Family.choose("", each("empty:?@0"), 3), 1);

        assertThat(all(triples))
                .filteredOn(found -> found.hitBy(Condition.Kind.EMPTY).equals(Nodes.first(3)))
                .singleElement()
                .satisfies(found -> assertThat(Run.of(found).violation()).isEmpty());
        assertThat(triples.covered()).isEqualTo(10);
    }

    @Test
    void theFamiliesOfDisksHaveTheCasesThatNeedManyFaults() {
        Subject subject = new Subject(Script.named("replace-follower"), Protocol.RAFT, false);
        Space space = new Space(subject);
        Map.of(
                        "lost-disk", "down:n2@0-6 lose:Append:n1/n2,n4@4- rejoin:n3@6 down:n1@9-",
                        "split-disk", FirstSightMutantTest.SplitCase.FAULTS,
                        "returning-disk", "replace:n3@2 down:n2@2-9 return:n3@9")
                .forEach((name, text) -> {
                    Family family = space.family(name);
                    Set<Fault> wanted = Set.copyOf(Case.parse(subject, 0, text).faults());
                    assertThat(LongStream.range(0, family.size())
                                    .mapToObj(family.faults())
                                    .map(Set::copyOf)
                                    .anyMatch(wanted::equals))
                            .as(name)
                            .isTrue();
                });
    }

    @Test
    void malformedFaultsAreRefused() {
        for (String text : List.of(
                "down",
                "down:n1@3",
                "down:n1@3-3",
                "empty:n1@3-",
                "cut:n1@0-",
                "lose:n1/n2@0-",
                "fly:n1@0",
                "down:n6@0-")) {
            assertThatIllegalArgumentException()
                    .as(text)
                    .isThrownBy(() -> Case.parse(GROWTH, 1, text))
                    .withMessageContaining(text);
        }
    }
}

// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab.explore;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.consenso.examples.Protocol;
import io.consenso.lab.mutation.Mutant;
import io.consenso.lab.mutation.MutantLoader;
import io.consenso.lab.mutation.MutantSelection;
import io.consenso.paxos.TestedPaxos;
import io.consenso.raft.TestedRaft;
import io.consenso.testkit.TrialContract;
import io.consenso.testkit.engine.TestedEngine;
import io.consenso.testkit.faults.FaultKind;
import io.consenso.testkit.faults.FaultOptions;
import io.consenso.testkit.faults.FaultSchedule;
import io.consenso.testkit.trial.Trial;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;

/**
 * Plants the rules of 0.3, under which a replica counts the first storage that it meets under a name. They lose commands
 * in three ways, and the explorer and the trials must find each.
 */
class FirstSightMutantTest {
    private static final long SEED = Long.getLong("consenso.mutants.seed", 1);
    private static final int CASES_MAX = 10_000;
    private static final int SEEDS_MAX = 500;

    private static final List<Mutant> FIRST_SIGHT = List.of(
            new Mutant(
                    "first-storage-noted",
                    "No replica gets a storage id by meeting a peer.",
                    "consensus-api/GroupFormation.java",
                    "boolean isOther = peers.isOther(from, hello.storageId());",
                    """
                    if (hello.isOfMember() && peers.isMember(from) && peers.counted(from) == FoundingRecord.NONE) {
                        stored.revise(stored.record().orElse(from, hello.storageId()));
                    }
                    boolean isOther = peers.isOther(from, hello.storageId());"""),
            new Mutant(
                    "invited-without-the-record",
                    "An invitation tells the storages of all founders.",
                    "consensus-api/GroupFormation.java",
                    "enter(group, record.only(name -> record.isAgreed() || !name.equals(context.self())));",
                    """
                    enter(group, record.orElse(context.self(), stored.storageId()).only(name ->
                            !hello.isInvitation() || name.equals(hello.from()) || name.equals(context.self())));"""),
            new Mutant(
                    "any-member-admits-a-founder",
                    "Only a leader invites a late founder.",
                    "consensus-api/StorageIdProposal.java",
                    "progress.role() != Role.LEADER || !isLate",
                    "!peers.isListed() || !isLate"),
            new Mutant(
                    "records-never-compared",
                    "Members with different records are different groups.",
                    "consensus-api/Handshakes.java",
                    "stored.record().contradicts(hello.record())",
                    "false"));

    /** Without the check, a run goes on until a command is lost. */
    private static final Mutant UNCHECKED = new Mutant(
            "counted-storages-unchecked",
            "All replicas count the same storage.",
            "consensus-testkit/CountedStorages.java",
            "if (storageId != expected) {",
            "if (false) {");

    // The three ways, each as the report of the check.
    private static final String LATE_FOUNDER_COUNTS_A_NEW_DISK = "one storage: n3 counts the storage \\w+ for n[12] ";
    private static final String NEW_DISK_OF_A_LATE_FOUNDER_COUNTS = "one storage: n. counts the storage \\w+ for n3 ";
    private static final String NEW_VOTER_COUNTS_A_NEW_DISK = "one storage: n4 counts the storage \\w+ for n3 ";

    private static final String LOSS = "(durability|linearizability): ";

    @Test
    void everyMutantAppliesToTheSource() {
        MutantLoader loader = new MutantLoader();
        assertThat(withoutTheCheck())
                .allSatisfy(mutant ->
                        assertThatCode(() -> loader.mutatedSource(mutant)).doesNotThrowAnyException());
    }

    /** The explorer finds each way to count two storages. */
    @Tag("long")
    @TestFactory
    Stream<DynamicTest> everyMutantIsCaught() {
        if (FIRST_SIGHT.stream().noneMatch(MutantSelection.CURRENT::includes)) {
            return Stream.empty();
        }
        return eachFinds(
                FIRST_SIGHT,
                Search.class,
                onBothEngines(
                        "late+stay " + LATE_FOUNDER_COUNTS_A_NEW_DISK,
                        "late-join+stay " + NEW_DISK_OF_A_LATE_FOUNDER_COUNTS,
                        "late-auto+stay " + NEW_DISK_OF_A_LATE_FOUNDER_COUNTS,
                        "replace-follower " + NEW_VOTER_COUNTS_A_NEW_DISK));
    }

    @Tag("long")
    @TestFactory
    Stream<DynamicTest> theExplorerFindsTheCommandsThatLateFoundersLose() {
        return eachFinds(
                withoutTheCheck(),
                Search.class,
                onBothEngines(
                        "late+stay " + LOSS + ".*replace:n[12]@", "late-join+stay " + LOSS + ".*(empty|rejoin):n3@"));
    }

    /** This way needs a partition and an election before it loses a command, so few cases of its family do. */
    @Tag("long")
    @TestFactory
    Stream<DynamicTest> aCaseOfTheExplorerShowsTheCommandsThatANewVoterLoses() {
        return eachFinds(withoutTheCheck(), SplitCase.class, Stream.of("raft replace-follower " + LOSS));
    }

    @Tag("long")
    @TestFactory
    Stream<DynamicTest> theTrialsFindEachWayToCountTwoStorages() {
        return eachFinds(
                FIRST_SIGHT,
                Trials.class,
                onBothEngines(
                        "late-start.*wiped-disk late-start (n.) .*one storage: \\1 counts the storage \\w+ for (?!\\1)",
                        "late-start.(n.).[45].*cut.\\1.*wiped-disk.\\1 late-start (n.) .*one storage: n. counts the storage \\w+ for \\1",
                        "^(?!.*late-start).*leave.*wiped-disk one storage: n4 counts the storage \\w+ for n[123] "));
    }

    private static List<Mutant> withoutTheCheck() {
        return Stream.concat(FIRST_SIGHT.stream(), Stream.of(UNCHECKED)).toList();
    }

    private static Stream<String> onBothEngines(String... goals) {
        return Stream.of(goals).flatMap(goal -> Stream.of("raft " + goal, "paxos " + goal));
    }

    private static Stream<DynamicTest> eachFinds(
            List<Mutant> mutants, Class<? extends Finder> finder, Stream<String> goals) {
        ClassLoader classes = new MutantLoader().load(mutants);
        return goals.map(goal -> DynamicTest.dynamicTest(goal, () -> {
            String finding = MutantLoader.namesake(classes, finder).apply(goal);
            System.out.println(goal + " -> " + finding);
            assertThat(finding).isNotEmpty();
        }));
    }

    /** Takes an engine, a place and a pattern. Returns the first failure that has the pattern, or an empty text. */
    abstract static class Finder implements Function<String, String> {
        abstract Stream<String> failures(Protocol protocol, String place);

        @Override
        public String apply(String goal) {
            String[] words = goal.split(" ", 3);
            return failures(Protocol.named(words[0]), words[1])
                    .filter(Pattern.compile(words[2], Pattern.DOTALL).asPredicate())
                    .findFirst()
                    .orElse("");
        }

        static Stream<String> failureOf(Case explored) {
            return Run.of(explored).violation().map(found -> new Failure(explored, found).toString()).stream();
        }
    }

    /** Runs cases of the family {@code lost-disk}. */
    static final class Search extends Finder {
        @Override
        Stream<String> failures(Protocol protocol, String script) {
            Subject subject = new Subject(Script.named(script), protocol, false);
            Space space = new Space(subject);
            Sample sample = new Sample(subject, space.symmetry(), space.family("lost-disk"), Part.WHOLE, SEED);
            return Stream.generate(sample::next)
                    .limit(CASES_MAX)
                    .flatMap(Optional::stream)
                    .flatMap(Finder::failureOf)
                    .map(failure -> "case " + sample.run() + ": " + failure);
        }
    }

    /** Runs one case of {@code split-disk} with few seeds, so that it cannot come to depend on a rare one. */
    static final class SplitCase extends Finder {
        /**
         * n2 and n3 must acknowledge commands before n3 loses its disk. Their leader commits its no-op in phase 10, and
         * serves until the silence skips to phase 13.
         */
        static final String FAULTS = "cut:n3/n4@0-13 cut:n2,n3/n1,n4@5-14 replace:n3@13 down:n2@14-";

        private static final int SEEDS = 4;

        @Override
        Stream<String> failures(Protocol protocol, String script) {
            Subject subject = new Subject(Script.named(script), protocol, false);
            return LongStream.range(0, SEEDS)
                    .mapToObj(seed -> Case.parse(subject, seed, FAULTS))
                    .flatMap(Finder::failureOf);
        }
    }

    /** Runs trials of four replicas with random schedules. To save time, it skips those that lack the faults which the place describes. A failure begins with its schedule. */
    static final class Trials extends Finder {
        private static final Duration FAULTY = Duration.ofSeconds(6);

        @Override
        Stream<String> failures(Protocol protocol, String faults) {
            TestedEngine<?> engine = protocol == Protocol.RAFT ? new TestedRaft() : new TestedPaxos();
            Trial<?> trial =
                    TrialContract.trial(engine).replicas(4).groups(1).clients(1).faultyFor(FAULTY);
            Predicate<String> isWanted = Pattern.compile(faults).asPredicate();
            return LongStream.iterate(SEED, seed -> seed + 1)
                    .filter(seed -> isWanted.test(schedule(seed).text()))
                    .limit(SEEDS_MAX)
                    .boxed()
                    .flatMap(seed -> failureOf(trial, seed, schedule(seed)));
        }

        private static FaultSchedule schedule(long seed) {
            FaultOptions options = FaultOptions.everything(1)
                    .withKinds(Set.of(FaultKind.LATE_START, FaultKind.WIPED_DISK, FaultKind.LEAVE, FaultKind.CUT));
            return FaultSchedule.draw(new SplittableRandom(seed), options, 4, FAULTY);
        }

        private static Stream<String> failureOf(Trial<?> trial, long seed, FaultSchedule schedule) {
            try {
                trial.schedule(schedule).runOnce(seed);
                return Stream.empty();
            } catch (AssertionError e) {
                return Stream.of("seed " + seed + ", " + schedule.text() + System.lineSeparator() + e.getMessage());
            }
        }
    }
}

// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.testkit.trial.internal.run;

import io.consenso.Bytes;
import io.consenso.Membership;
import io.consenso.PeerId;
import io.consenso.Standing.Phase;
import io.consenso.autopilot.AutopilotOptions;
import io.consenso.runtime.Replica;
import io.consenso.testkit.faults.FaultKind;
import io.consenso.testkit.faults.FaultOptions;
import io.consenso.testkit.faults.FaultSchedule;
import io.consenso.testkit.faults.Faults;
import io.consenso.testkit.simulation.SimulatedCluster;
import io.consenso.testkit.simulation.Simulation;
import io.consenso.testkit.trial.internal.environment.Environment;
import io.consenso.testkit.trial.internal.environment.Verdict;
import io.consenso.testkit.trial.internal.operator.AutopilotFaults;
import io.consenso.testkit.trial.internal.operator.FoundingCheck;
import io.consenso.testkit.trial.internal.operator.ProcessOperator;
import io.consenso.testkit.trial.internal.operator.SteeringCheck;
import io.consenso.testkit.trial.internal.operator.Survival;
import io.consenso.testkit.trial.internal.operator.WantedLists;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.random.RandomGenerator;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Lets an autopilot run the group of a {@link Run}, and checks that it reaches the wanted members or says why not. */
final class AutopilotChecks {
    private static final List<Integer> INTERVAL_MILLIS = List.of(100, 200, 500);
    private static final String MAJORITY_LOST = "the majority is lost";

    /** No fault of a wall clock is mended. Other advice may come before and after that on clocks. */
    static final Pattern CLOCKS_ONLY =
            Pattern.compile("synchronize the clocks(?:[:;] the (?:clock of|log time is) [^;]+)+");

    private static final Pattern SAYS_LOST =
            Pattern.compile(MAJORITY_LOST + "|a group exists or has existed|may not found one|has met a group");
    private static final Pattern SAYS_DAMAGED = Pattern.compile(SAYS_LOST + "|has lost its data|damage");

    private final GroupChecks<?> group;
    private final SimulatedCluster<?> cluster;
    private final Simulation simulation;
    private final Verdict verdict;
    private final RandomGenerator random;
    private final Duration interval;
    private final boolean losesVolumes;
    private final boolean isSlow;
    private final WantedLists lists;
    private final FoundingCheck founding;
    private final SteeringCheck steering;
    private final Survival survival;
    private final AutopilotFaults faults;
    private final ProcessOperator operator;
    private final Map<String, Long> effects = new TreeMap<>();
    private boolean mayFound = true;
    private boolean hasWrongClocks;

    AutopilotChecks(GroupChecks<?> group, Environment environment, Verdict verdict, FaultOptions options) {
        losesVolumes = options.kinds().contains(FaultKind.LOST_DISK);
        this.group = group;
        this.verdict = verdict;
        cluster = group.cluster();
        simulation = cluster.simulation();
        random = simulation.random("autopilot");
        isSlow = environment.isSlow();
        interval = isSlow
                ? Duration.ofMillis(500).plus(environment.links().delayMin())
                : Duration.ofMillis(INTERVAL_MILLIS.get(random.nextInt(INTERVAL_MILLIS.size())));
        lists = new WantedLists(cluster, interval);
        founding = new FoundingCheck(cluster, lists, verdict::found);
        steering = new SteeringCheck(
                lists,
                founding,
                simulation::now,
                interval,
                environment.options().requestTimeout(),
                verdict::found);
        survival = new Survival(steering, founding);
        faults = new AutopilotFaults(cluster, lists, survival, this::count);
        operator = new ProcessOperator(cluster, lists::wanted, this::count);
    }

    /** Call it before the nodes start. */
    Faults start(FaultSchedule schedule, TrialPlan<?> plan) {
        hasWrongClocks =
                schedule.faults().stream().anyMatch(fault -> fault.kind().part() == FaultKind.Part.CLOCK);
        cluster.autopilot(lists::start, this::options);
        group.group().watchEngines(engine -> steering.watch(founding.watch(engine)));
        simulation.afterEachEvent(founding::observe);
        faults.start(plan.faultyFor(), losesVolumes && !plan.cluster().replacesStorage());
        if (random.nextBoolean()) {
            simulation.after(interval, () -> operator.followList(interval));
        }
        if (random.nextBoolean()) {
            forbidFoundingOnceFormed();
        }
        return schedule.applyTo(cluster, faults);
    }

    private AutopilotOptions options(PeerId peer) {
        AutopilotOptions options = new AutopilotOptions(interval, mayFound, interval.multipliedBy(40));
        founding.starts(peer, options);
        return options;
    }

    /** A process with data keeps its permission, which it could use only after its next start. */
    private void forbidFoundingOnceFormed() {
        if (steering.committed().isEmpty()) {
            simulation.after(interval, this::forbidFoundingOnceFormed);
            return;
        }
        simulation.note("founding is switched off");
        count("runs with founding switched off");
        mayFound = false;
        cluster.peers().stream()
                .filter(peer -> founding.phase(peer) == Phase.EMPTY)
                .forEach(operator::restart);
    }

    void diskLost(PeerId peer) {
        founding.diskLost(peer);
        steering.diskLost(peer);
    }

    /** Lets time pass. Returns false as soon as there is a second group that the manual allows, because no check fits then. */
    boolean pass(Duration time) {
        try {
            verdict.passUntil(founding::hasSecondGroup, time);
        } catch (AssertionError e) {
            // The other checks have seen the same event.
            if (!founding.hasSecondGroup()) {
                throw e;
            }
        }
        if (founding.hasSecondGroup()) {
            count("runs that end with an allowed second group");
        }
        return !founding.hasSecondGroup();
    }

    /**
     * After the faults, the group must reach any list, and then that of all nodes. Returns false if the run ends here,
     * because the group has lost too many disks.
     */
    boolean reachesWantedMembers() {
        faults.stop();
        Set<PeerId> all = new TreeSet<>(cluster.peers());
        return reaches(random.nextBoolean() ? lists.wanted() : lists.draw())
                && reaches(all)
                && (!mayShrinkInTime() || (shrinksWhileAMemberIsDown() && reaches(all)));
    }

    /** Elsewhere, the removals may take longer than the processes wait, or a witness may keep a leader from its election. */
    private boolean mayShrinkInTime() {
        return cluster.peers().size() > 3
                && cluster.peersWithData().equals(cluster.peers())
                && interval.compareTo(group.timeouts(1).dividedBy(5)) >= 0
                && !isSlow;
    }

    /** Three nodes stay, of which one is down. The others are closed at once, and must not take the majority with them. */
    private boolean shrinksWhileAMemberIsDown() {
        List<PeerId> kept = new ArrayList<>(cluster.peers());
        while (kept.size() > 3) {
            kept.remove(random.nextInt(kept.size()));
        }
        PeerId down = kept.get(random.nextInt(kept.size()));
        count("runs that shrink while a member is down");
        cluster.node(down).kill();
        if (!pass(group.timeouts(5))) {
            return false;
        }
        lists.agreeOn(new TreeSet<>(kept));
        operator.stopUnwanted();
        if (!await(() -> !operator.isClosing(), interval.multipliedBy(50))) {
            return false;
        }
        Set<PeerId> voters = steering.committed().orElseThrow().voters();
        require(voters.equals(lists.wanted()), "the unwanted members have stopped, but the voters are still " + voters);
        cluster.restart(down);
        // After its removal, a replica may still wait for its state machine. Only then can its process start again.
        if (!await(() -> !operator.isClosing(), group.timeoutsToCatchUp(20))) {
            return false;
        }
        require(!operator.isClosing(), "an unwanted member does not close");
        return true;
    }

    private boolean reaches(Set<PeerId> wanted) {
        lists.agreeOn(wanted);
        operator.startWanted();
        Duration patience = interval.multipliedBy(40).plus(group.timeouts(5));
        // Each founder waits for 240 intervals before it advises deleting its data.
        Duration withheld = interval.multipliedBy(founding.founders().isPresent() ? 0 : 240L * wanted.size());
        long deadline = simulation.now()
                + patience.multipliedBy(6)
                        .plus(withheld)
                        .plus(group.timeoutsToCatchUp(20).multipliedBy(wanted.size()))
                        .toNanos();
        while (true) {
            BooleanSupplier isReached = () -> wanted.stream().allMatch(peer -> isHealthyAmong(peer, wanted));
            if (!await(isReached, patience)) {
                return false;
            } else if (isReached.getAsBoolean()) {
                return true;
            } else if (!faults.isSurvived() && isExplained()) {
                servesNothingIfLost();
                return false;
            }
            require(
                    simulation.now() < deadline,
                    faults.isSurvived()
                            ? "the autopilot does not reach the members " + wanted
                            : "the autopilot does not say that the majority is lost");
            require(!faults.isSurvived() || !saysLostForCertain(), "the autopilot says wrongly that " + MAJORITY_LOST);
            operator.followAdvice(founding.founders().isPresent());
        }
    }

    /** Returns false if the run ends. */
    private boolean await(BooleanSupplier condition, Duration limit) {
        for (long end = simulation.now() + limit.toNanos(); simulation.now() < end && !condition.getAsBoolean(); ) {
            if (!pass(interval)) {
                return false;
            }
        }
        return true;
    }

    private boolean isOnlyAboutWrongClocks(String advice) {
        return hasWrongClocks && CLOCKS_ONLY.matcher(advice).matches();
    }

    private boolean isHealthyAmong(PeerId peer, Set<PeerId> wanted) {
        return cluster.replica(peer)
                .filter(replica -> replica.health().isReady()
                        && replica.advice().map(this::isOnlyAboutWrongClocks).orElse(true))
                .map(replica -> replica.status().membership())
                .filter(members -> members.voters().equals(wanted)
                        && members.members().keySet().equals(wanted)
                        && isStored(members))
                .isPresent();
    }

    private boolean isStored(Membership members) {
        return steering.committed().filter(members::equals).isPresent()
                && members.voters().stream().allMatch(voter -> founding.hasStorage(voter, members));
    }

    private boolean saysLostForCertain() {
        return lists.wanted().stream()
                .flatMap(peer -> operator.advice(peer).stream())
                .anyMatch(advice -> advice.startsWith(MAJORITY_LOST + ":"));
    }

    private boolean isExplained() {
        Pattern reason = survival.isLost() ? SAYS_LOST : SAYS_DAMAGED;
        return operator.advice().stream().anyMatch(reason.asPredicate());
    }

    private void servesNothingIfLost() {
        count("runs that end without a majority");
        if (survival.isLost()) {
            List<CompletableFuture<Bytes>> answers = cluster.peersWithData().stream()
                    .map(peer -> group.clients().first().ask(peer, false))
                    .toList();
            if (pass(group.timeouts(3))) {
                require(
                        answers.stream().noneMatch(answer -> answer.isDone() && !answer.isCompletedExceptionally()),
                        "a group without a majority acknowledges a command");
            }
        }
    }

    private void require(boolean condition, String otherwise) {
        if (!condition) {
            group.require(
                    false,
                    cluster.peers().stream()
                            .flatMap(peer -> cluster.replica(peer).stream().map(replica -> describe(peer, replica)))
                            .collect(Collectors.joining("", otherwise, "")));
        }
    }

    private static String describe(PeerId peer, Replica replica) {
        return System.lineSeparator() + peer + " " + replica.standing().phase() + ": "
                + replica.health().problem().or(replica::advice).orElse("all is well");
    }

    private void count(String effect) {
        effects.merge(effect, 1L, Long::sum);
    }

    /** Returns how many events may each have caused an election. */
    long causesOfElections() {
        return steering.changes()
                + effects.values().stream().mapToLong(count -> count).sum();
    }

    Map<String, Long> effects() {
        Map<String, Long> all = new TreeMap<>(effects);
        all.put("changes by the autopilot", steering.changes());
        return all;
    }
}

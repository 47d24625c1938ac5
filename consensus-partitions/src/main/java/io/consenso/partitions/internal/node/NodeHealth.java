// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.partitions.internal.node;

import io.consenso.Health;
import io.consenso.Membership;
import io.consenso.PeerId;
import io.consenso.Standing;
import io.consenso.internal.advice.WaitLog.Advice;
import io.consenso.partitions.internal.base.Names;
import io.consenso.partitions.internal.base.Settings;
import io.consenso.partitions.internal.load.CheckedFactory;
import io.consenso.partitions.proto.Duty;
import io.consenso.partitions.proto.NodeRecord;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;

/** Tells whether this node serves its share, and what the partitions wait for. Thread-safe. */
record NodeHealth(
        Settings settings,
        String self,
        LocalStore store,
        LocalReplicas replicas,
        Agent agent,
        DirectoryLink link,
        CheckedFactory factory,
        Function<Advice, String> wording) {
    Optional<String> advice() {
        return Stream.concat(awaited().map(wording).stream(), replicas.rivalAdvice().stream())
                .reduce((left, right) -> left + "; " + right);
    }

    Optional<Advice> awaited() {
        return Stream.of(
                        factory.problem().or(agent::problem).map(problem -> Advice.fault(self + ": " + problem)),
                        link.historyAdvice().map(Advice::fault),
                        link.advice().filter(_ -> !agent.isReplaced()),
                        ofBackup().map(Advice::expected),
                        mayNotFound().map(Advice::fault))
                .flatMap(Optional::stream)
                // The directory repeats the problem of this node.
                .reduce((left, right) -> left.text().contains(right.text()) ? left : left.and(right));
    }

    /** Returns why a backup that should continue does not. Its autopilot remembers the old group until a restart. */
    private Optional<String> ofBackup() {
        return agent.inventory().unready().stream()
                .flatMap(partition -> Stream.ofNullable(agent.desired().duties().get(partition)))
                .filter(duty -> duty.getWantedList().equals(List.of(self)))
                .flatMap(duty -> replicas.find(duty.getPartition()).stream())
                .filter(held -> held.phase() == Standing.Phase.RESTORED)
                .map(HeldReplica::replica)
                .flatMap(replica -> replica.advice().map(text -> replica.group() + ": " + text).stream())
                .findFirst();
    }

    private Optional<String> mayNotFound() {
        NodeRecord record = store.record();
        return record.hasDirectory()
                        && !record.getFounded()
                        && !settings.autopilots().mayFound()
                ? Optional.of(self + " may not found the partitions; restore a backup, or allow founding")
                : Optional.empty();
    }

    /** Returns the health of the copies. */
    Health health() {
        Map<Integer, Duty> duties = agent.desired().duties();
        NavigableMap<Integer, String> problems = new TreeMap<>();
        // Read before and after the running copies, because a copy may change sides meanwhile.
        Set<Integer> unloaded = new HashSet<>(replicas.unloaded());
        for (Map.Entry<Integer, HeldReplica> each : replicas.all().entrySet()) {
            int partition = each.getKey();
            HeldReplica held = each.getValue();
            Health health = held.replica().health();
            // The agent takes a replica from the map before it closes it.
            if (!health.isLive()
                    && held.fault().map(replicas::isFatal).orElse(true)
                    && replicas.find(partition).equals(Optional.of(held))) {
                return new Health(false, health.problem().map(problem -> settings.group(partition) + ": " + problem));
            }
            Duty duty = duties.get(partition);
            if (duty == null ? held.phase() == Standing.Phase.MEMBER : isNeeded(duty) || awaitsSuccessor(duty, held)) {
                health.problem()
                        .or(() -> Optional.of("a wanted node may have a later history")
                                .filter(_ -> held.isSuspended()))
                        .or(() -> held.serves() ? Optional.empty() : Optional.of("the directory has not confirmed it"))
                        .ifPresent(problem -> problems.put(partition, problem));
            }
        }
        duties.values().stream()
                .filter(this::isNeeded)
                .filter(duty -> replicas.find(duty.getPartition()).isEmpty())
                .forEach(duty -> problems.put(duty.getPartition(), "not started"));
        unloaded.addAll(replicas.unloaded());
        unloaded.forEach(partition -> {
            Duty duty = duties.get(partition);
            if (duty == null || duty.getHoldersList().contains(self)) {
                problems.put(partition, "not started");
            }
        });
        // Rule 10: no other node serves a failed partition either, and a rollout has no majority left to protect.
        if (replicas.all().tailMap(0).keySet().stream().anyMatch(partition -> !problems.containsKey(partition))) {
            duties.values().stream()
                    .filter(Duty::getFailed)
                    .map(Duty::getPartition)
                    .forEach(problems::remove);
        }
        // Rule 5: the partitions serve without the directory.
        problems.remove(Names.DIRECTORY);
        return new Health(
                true,
                problem(problems)
                        .or(this::missingCopy)
                        .map(problem ->
                                problem + advice().map(text -> "; " + text).orElse("")));
    }

    /** Rule 5: only a new disk needs the directory to become ready. */
    private Optional<String> missingCopy() {
        return store.record().getFilled() && link.isLongSilent()
                ? Optional.empty()
                : agent.desired().missingCopy();
    }

    /** A copy that only moves here is not needed yet. */
    private boolean isNeeded(Duty duty) {
        return duty.getWantedList().contains(self) && duty.getHoldersList().contains(self);
    }

    /** A leaving copy counts until its replacement is decided. */
    private boolean awaitsSuccessor(Duty duty, HeldReplica held) {
        Membership members = held.replica().status().membership();
        return duty.getHoldersList().contains(self)
                && members.isVoter(PeerId.of(self))
                && members.change().filter(Membership.Change::isDecided).isEmpty();
    }

    private Optional<String> problem(SortedMap<Integer, String> problems) {
        if (agent.isReplaced()) {
            return Optional.of("its data may be outdated");
        } else if (link.refusal().isPresent()) {
            return Optional.of("the directory refuses this node");
        } else if (!store.record().getFounded()) {
            return Optional.of("the partitions are not founded, or this node has not joined them yet");
        }
        return problems.entrySet().stream()
                .findFirst()
                .map(first -> settings.group(first.getKey()) + ": " + first.getValue()
                        + (problems.size() > 1 ? "; " + (problems.size() - 1) + " more partitions are not ready" : ""));
    }
}

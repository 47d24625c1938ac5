// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.spring.boot;

import io.consenso.Health;
import io.consenso.PeerId;
import io.consenso.Status;
import io.consenso.runtime.Node;
import io.consenso.runtime.Replica;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The health in a form for both versions of Actuator.
 *
 * @param status the code of one of Actuator's statuses
 */
record HealthReport(String status, Map<String, Object> details) {
    private record Probed(String name, boolean awaitsFounding, Health health) {}

    /**
     * Returns the health of a node, which is ready if all its groups and partitions are.
     *
     * @param allowsRollout whether to leave out those that await their founding, unless all do. They are founded only when
     *     all members run them, so a rolling restart that adds one would never end otherwise
     */
    static Health probe(Node node, PartitionSets sets, boolean allowsRollout) {
        // Each is asked once. The groups of an empty member begin to wait together, and must not all be left out.
        List<Probed> all = Stream.concat(
                        sets.otherReplicas(node).stream()
                                .map(each -> new Probed(each.group(), each.awaitsFounding(), each.health())),
                        sets.all().stream().map(each -> new Probed(each.name(), each.awaitsFounding(), each.health())))
                .toList();
        boolean exempts = allowsRollout && !all.stream().allMatch(Probed::awaitsFounding);
        return all.stream()
                .map(each -> named(each.name(), each.health(), exempts && each.awaitsFounding()))
                .filter(health -> !health.isReady())
                .min(Comparator.comparing(Health::isLive))
                .orElseGet(() -> new Health(true, Optional.empty()));
    }

    private static Health named(String name, Health health, boolean isExempt) {
        return new Health(
                health.isLive(),
                health.problem().filter(_ -> !isExempt || !health.isLive()).map(text -> name + ": " + text));
    }

    /** The problem of a user of the groups changes no status, because the replicas still answer. */
    static HealthReport of(String mode, Node node, PartitionSets sets, Health health, Stream<Health> users) {
        Map<String, Object> groups = new TreeMap<>();
        sets.otherReplicas(node).forEach(replica -> groups.put(replica.group(), details(replica)));
        String status = !health.isLive() ? "DOWN" : health.isReady() ? "UP" : "OUT_OF_SERVICE";
        Map<String, Object> details =
                new TreeMap<>(Map.of("mode", mode, "id", node.self().value(), "groups", groups));
        if (!sets.all().isEmpty()) {
            details.put("partitions", sets.details());
        }
        users.flatMap(user -> user.problem().stream())
                .findFirst()
                .ifPresent(problem -> details.put("problem", problem));
        return new HealthReport(status, details);
    }

    private static Map<String, Object> details(Replica replica) {
        Status status = replica.status();
        Map<String, Object> details = new LinkedHashMap<>();
        details.put("role", status.role().name());
        status.leader().ifPresent(leader -> details.put("leader", leader.value()));
        details.put(
                "voters",
                status.membership().voters().stream().map(PeerId::value).toList());
        details.put("appliedIndex", status.appliedIndex());
        replica.toleratedFailures().ifPresent(count -> details.put("toleratedFailures", count));
        replica.migration().ifPresent(migration -> details.put("migration", migration.toString()));
        replica.health().problem().ifPresent(problem -> details.put("problem", problem));
        replica.advice().ifPresent(advice -> details.put("advice", advice));
        List<String> holds = replica.holds();
        if (!holds.isEmpty()) {
            details.put("holds", holds);
        }
        return details;
    }
}

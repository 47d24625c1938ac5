// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Bytes;
import io.consenso.PeerId;
import io.consenso.coordination.service.Coordination;
import io.consenso.coordination.service.CoordinationMachine;
import io.consenso.coordination.service.CoordinationOptions;
import io.consenso.coordination.service.Grant;
import io.consenso.coordination.service.VersionedValue;
import io.consenso.coordination.service.proto.CoordinationQuery;
import io.consenso.coordination.service.proto.CoordinationReply;
import io.consenso.coordination.service.proto.QueueKind;
import io.consenso.coordination.service.proto.QueueQuery;
import io.consenso.coordination.service.proto.QueueReply;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Stream;

/** Checks samples of the coordination service: queues with their tokens, counters, maps and leases. */
final class CoordinationCheck {
    private static final String LOCK = "early-held";

    /** A client looks for expired leases four times within its own. */
    private static final Duration MONITOR_LEASE = Duration.ofMillis(400);

    private static final Duration LONG_LEASE = Duration.ofHours(1);

    private final Path sample;
    private final Expected expected;
    private final List<String> groups;
    private final Map<String, Long> newVersions = new HashMap<>();

    CoordinationCheck(Path sample, Expected expected) {
        this.sample = sample;
        this.expected = expected;
        groups = expected.words("groups");
    }

    void check() throws Exception {
        try (SampleNodes nodes = new SampleNodes(sample, expected)) {
            nodes.startAndCheck(_ -> new CoordinationMachine());
            checkQueues(nodes, queue -> expected.text("queue/" + queue));
            for (String group : groups) {
                Waiting.get(nodes.replica("a", group).checkpoint());
                SampleNodes.requireNewestLibrary(nodes.replica("a", group));
            }
        }
        // The node a restores a snapshot of today, in which the old clients still hold their locks.
        try (SampleNodes nodes = new SampleNodes(sample, expected)) {
            nodes.start(_ -> new CoordinationMachine());
            checkQueues(nodes, queue -> expected.text("queue/" + queue));
            takeOver(nodes);
        }
        try (SampleNodes nodes = new SampleNodes(sample, expected)) {
            nodes.start(_ -> new CoordinationMachine());
            checkQueues(nodes, _ -> "[]");
            for (String group : groups) {
                for (String id : nodes.members()) {
                    try (Coordination client = client(nodes, id, group, LONG_LEASE)) {
                        checkValues(client, group);
                        assertThat(Waiting.get(client.map("today").get("key")))
                                .as("the new entry of group %s on %s", group, id)
                                .contains(new VersionedValue(Bytes.ofUtf8("new"), newVersions.get(group)));
                    }
                }
            }
        }
    }

    /** Uses no client, because a client lets the old leases expire. */
    private void checkQueues(SampleNodes nodes, Function<String, String> requests) throws Exception {
        assertThat(expected.below("queue/")).isNotEmpty();
        for (String queue : expected.below("queue/").keySet()) {
            for (String id : nodes.members()) {
                assertThat(requests(nodes, id, queue))
                        .as("the requests of %s on %s", queue, id)
                        .hasToString(requests.apply(queue));
            }
        }
    }

    private static List<String> requests(SampleNodes nodes, String id, String queue) throws Exception {
        String[] groupKindAndName = queue.split("/", -1);
        CoordinationQuery query = CoordinationQuery.newBuilder()
                .setQueue(QueueQuery.newBuilder()
                        .setKind(QueueKind.valueOf(groupKindAndName[1]))
                        .setName(groupKindAndName[2]))
                .build();
        Bytes reply = Waiting.get(nodes.replica(id, groupKindAndName[0]).query(Bytes.wrap(query.toByteArray())));
        QueueReply found = CoordinationReply.parseFrom(reply.toArray()).getQueue();
        return Stream.concat(found.getGrantedList().stream(), found.getWaitingList().stream())
                .map(each -> each.getOwner() + " permits " + each.getPermits() + " token " + each.getToken())
                .toList();
    }

    /** Gets a lock of an old client when its lease has expired, with a higher token, and writes an entry. */
    private void takeOver(SampleNodes nodes) throws Exception {
        long start = System.nanoTime();
        Map<String, Coordination> clients = new HashMap<>();
        List<Coordination> monitors = new ArrayList<>();
        try {
            groups.forEach(group -> monitors.add(client(nodes, "a", group, MONITOR_LEASE)));
            groups.forEach(group -> clients.put(group, client(nodes, "b", group, LONG_LEASE)));
            Map<String, CompletableFuture<Grant>> grants = new HashMap<>();
            clients.forEach(
                    (group, client) -> grants.put(group, client.lock(LOCK).acquire(Waiting.LIMIT)));
            Waiting.get(CompletableFuture.anyOf(grants.values().toArray(CompletableFuture<?>[]::new)));
            assertThat(Duration.ofNanos(System.nanoTime() - start))
                    .as("the time until an old client lost a lock")
                    .isGreaterThanOrEqualTo(Duration.ofMillis(expected.number("lease millis")));
            for (String group : groups) {
                write(clients.get(group), Waiting.get(grants.get(group)), group);
            }
            for (String queue : expected.below("queue/").keySet()) {
                Waiting.until(
                        queue + " is empty", () -> requests(nodes, "b", queue).isEmpty());
            }
        } finally {
            clients.values().forEach(Coordination::close);
            monitors.forEach(Coordination::close);
        }
    }

    private void write(Coordination client, Grant grant, String group) throws Exception {
        checkValues(client, group);
        assertThat(grant.token())
                .as("a new token of group %s", group)
                .isGreaterThan(expected.number("last token/" + group));
        newVersions.put(group, Waiting.get(client.map("today").put("key", Bytes.ofUtf8("new"))));
        Waiting.get(grant.release());
    }

    private void checkValues(Coordination client, String group) throws Exception {
        for (Map.Entry<String, String> counter :
                expected.below("counter/" + group + "/").entrySet()) {
            assertThat(Waiting.get(client.counter(counter.getKey()).get()))
                    .as("the counter %s of group %s", counter.getKey(), group)
                    .hasToString(counter.getValue());
        }
        for (Map.Entry<String, String> entry :
                expected.below("entry/" + group + "/").entrySet()) {
            String[] mapAndKey = entry.getKey().split("/", -1);
            assertThat(Waiting.get(client.map(mapAndKey[0]).get(mapAndKey[1]))
                            .map(found -> "'" + found.value().toUtf8() + "', version " + found.version())
                            .orElse("none"))
                    .as("the entry %s of group %s", entry.getKey(), group)
                    .isEqualTo(entry.getValue());
        }
    }

    static Coordination client(SampleNodes nodes, String id, String group, Duration lease) {
        return Coordination.on(
                nodes.replica(id, group),
                (CoordinationMachine) nodes.state(id, group),
                CoordinationOptions.of(PeerId.of("today")).withLease(lease));
    }
}

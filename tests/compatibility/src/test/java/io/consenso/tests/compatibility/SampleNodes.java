// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Addresses;
import io.consenso.PeerId;
import io.consenso.ReplicatedState;
import io.consenso.autopilot.Autopilot;
import io.consenso.autopilot.WantedMembers;
import io.consenso.examples.Protocol;
import io.consenso.partitions.Partitions;
import io.consenso.runtime.Node;
import io.consenso.runtime.Replica;
import io.consenso.runtime.ReplicaOptions;
import io.consenso.spi.Storage;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Today's replicas on the directories of an unpacked sample, with the settings of their first start. */
final class SampleNodes implements AutoCloseable {
    private static final Duration ELECTION_TIMEOUT = Duration.ofMillis(300);

    /** The version that the programs of the samples declare, where their build has versions. */
    static final int VERSION = 2;

    static final int LIBRARY = ReplicaOptions.defaults().libraryVersion();

    private final Path sample;
    private final Expected expected;
    private final MemoryNetwork network = new MemoryNetwork();
    private final Deque<Node> nodes = new ArrayDeque<>();
    private final Map<String, Storage> storages = new HashMap<>();
    private final Map<List<String>, Replica> replicas = new HashMap<>();
    private final Map<List<String>, ReplicatedState> states = new HashMap<>();
    private final List<Autopilot> autopilots = new ArrayList<>();
    private final Map<String, Partitions> partitions = new HashMap<>();
    private final ReplicaOptions.Builder options = ReplicaOptions.builder();
    private List<String> founders;
    private List<String> joined;
    private Optional<String> wanted;
    private int version = VERSION;

    /** The founders without which the group was formed, while they stay away. */
    private List<String> absent = List.of();

    SampleNodes(Path sample, Expected expected) {
        this.sample = sample;
        this.expected = expected;
        founders = expected.words("founders");
        joined = expected.words("joined");
        wanted = expected.find("wanted");
    }

    /** Checks a replica that has served. Its group must have raised the library version before that. */
    static void requireNewestLibrary(Replica replica) {
        assertThat(replica.status().version().library())
                .as(
                        "the library version of group %s on %s",
                        replica.group(), replica.node().self())
                .isEqualTo(LIBRARY);
    }

    /** Makes this node the only voter, as after a restore. */
    void keepOnly(String id) {
        founders = List.of(id);
        joined = List.of();
        wanted = Optional.empty();
    }

    /** Gives another list of wanted members to the nodes that start from now on. */
    void want(String list) {
        wanted = Optional.of(list);
    }

    void archiveTo(String location) {
        options.archive(location);
    }

    void tolerateDivergence() {
        options.haltOnDivergence(false);
    }

    void declareVersion(int application) {
        version = application;
    }

    /** Starts the members for the first time. Checks the storage of each node before the nodes reach each other. */
    void startAndCheck(Function<String, ReplicatedState> newState) throws Exception {
        absent = expected.words("formed without");
        for (String id : expected.words("left")) {
            try (Storage storage = StorageCheck.open(sample, expected, id)) {
                StorageCheck.check(storage, expected, id);
            }
        }
        for (String id : members()) {
            Node node = open(id);
            StorageCheck.check(storages.get(id), expected, id);
            for (String group : expected.words("groups")) {
                start(node, group, newState.apply(group));
                // A single voter elects itself at once.
                if (members().size() > 1) {
                    StorageCheck.checkVote(storages.get(id).log(group), expected, id, group);
                }
            }
        }
        network.connect();
        for (String id : members()) {
            for (String group : expected.words("groups")) {
                StorageCheck.checkEpoch(replica(id, group), expected, id, group);
            }
        }
    }

    /** Starts the members, also those that have never run. */
    void start(Function<String, ReplicatedState> newState) throws IOException {
        network.connect();
        for (String id : members()) {
            Node node = open(id);
            for (String group : expected.words("groups")) {
                start(node, group, newState.apply(group));
            }
        }
    }

    /** Starts the replica of one node, which need not be a member. */
    Replica startOne(String id, String group, ReplicatedState state) throws IOException {
        network.connect();
        start(open(id), group, state);
        return replica(id, group);
    }

    /** Starts the partitions on all members, and returns them by node. */
    Map<String, Partitions> startPartitions(Partitions.StateMachineFactory newState) throws IOException {
        network.connect();
        for (String id : members()) {
            partitions.put(
                    id,
                    Partitions.builder(expected.text("groups"))
                            .partitions(Integer.parseInt(expected.text("partitions")))
                            .engine(expected.protocol().engine(Protocol.ELECTION_TIMEOUT))
                            .options(options())
                            .stateMachine(newState)
                            .start(open(id), WantedMembers.of(wanted.orElseThrow())));
        }
        return Map.copyOf(partitions);
    }

    /** Starts a node without replicas. */
    Node open(String id) throws IOException {
        boolean knowsOnlyItself = joined.contains(id) || wanted.isPresent();
        Set<PeerId> peers = peers(knowsOnlyItself ? List.of(id) : founders);
        Storage storage = StorageCheck.open(sample, expected, id);
        storages.put(id, storage);
        nodes.push(Node.start(network.transport(PeerId.of(id), address(id), peers), _ -> storage));
        return nodes.getFirst();
    }

    private String address(String id) {
        return wanted.stream()
                .flatMap(list -> Stream.of(list.split(",", -1)))
                .filter(member -> member.startsWith(id + "="))
                .map(member -> Addresses.withoutRole(member.substring(id.length() + 1)))
                .findFirst()
                .or(() -> expected.find("address/" + id))
                .orElse(id);
    }

    private void start(Node node, String group, ReplicatedState state) throws IOException {
        String id = node.self().value();
        Replica.Builder builder = node.replica(group)
                .engine(expected.protocol().engine(ELECTION_TIMEOUT))
                .witnesses(peers(expected.words("witnesses")))
                .stateMachine(state)
                .options(options());
        replicas.put(List.of(id, group), start(id, builder));
        states.put(List.of(id, group), state);
    }

    private ReplicaOptions options() {
        return options.requestTimeout(Waiting.LIMIT)
                .version(version)
                .snapshotOnClose(false)
                .compressSnapshots(expected.find("compressed").isPresent())
                .build();
    }

    private Replica start(String id, Replica.Builder builder) throws IOException {
        if (wanted.isPresent()) {
            Autopilot autopilot = Autopilot.start(builder, WantedMembers.of(wanted.orElseThrow()));
            autopilots.add(autopilot);
            return autopilot.replica();
        }
        if (!expected.words("formed without").contains(id)) {
            builder.formWithout(peers(expected.words("formed without")));
        }
        return (joined.contains(id) ? builder.join() : builder).start();
    }

    private static Set<PeerId> peers(List<String> ids) {
        return ids.stream().map(PeerId::of).collect(Collectors.toSet());
    }

    /** Returns whether a founder runs without which the group was formed. */
    boolean runsLateFounder() {
        return absent.isEmpty() && !expected.words("formed without").isEmpty();
    }

    List<String> members() {
        return Stream.concat(founders.stream(), joined.stream())
                .filter(id -> !expected.words("left").contains(id) && !absent.contains(id))
                .toList();
    }

    /** Returns the members that are no witnesses. */
    List<String> membersWithState() {
        return members().stream()
                .filter(id -> !expected.words("witnesses").contains(id))
                .toList();
    }

    Replica replica(String id, String group) {
        return replicas.get(List.of(id, group));
    }

    ReplicatedState state(String id, String group) {
        return states.get(List.of(id, group));
    }

    Storage storage(String id) {
        return storages.get(id);
    }

    @Override
    public void close() throws IOException {
        try (network) {
            partitions.values().forEach(Partitions::close);
            Autopilot.closeAll(autopilots);
            while (!nodes.isEmpty()) {
                nodes.pop().close();
            }
        }
    }
}

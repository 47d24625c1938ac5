// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.kv.internal.server;

import static java.util.Objects.requireNonNull;

import io.consenso.examples.kv.internal.cluster.ClusterNode;
import io.consenso.examples.kv.internal.cluster.Slots;
import io.consenso.examples.kv.internal.cluster.Topology;
import io.consenso.examples.kv.internal.request.Request;
import io.consenso.examples.kv.internal.store.Refusal;
import io.consenso.examples.kv.internal.store.Reply;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Answers CLUSTER. Each node appears as a master without replicas, because it follows the leaders of other slots, too. */
final class ClusterAnswers {
    /** Holds a host name, the name of a node and their framing. */
    private static final int ENTRY_BYTES = 384;

    private static final int NUMBER_BYTES = 6;

    private final Topology topology;

    ClusterAnswers(Topology topology) {
        this.topology = topology;
    }

    /** Returns how much the partitions and the nodes can add to a description of the server. */
    static long bytesMax(Topology topology, Request request) {
        boolean listsSlots = request.size() > 1 && request.upper(1).equals("SLOTS");
        return (long) topology.slots().partitions() * (listsSlots ? ENTRY_BYTES : 3 * NUMBER_BYTES)
                + 2L * ENTRY_BYTES * topology.nodes().size();
    }

    Reply answer(Request request) throws Refusal {
        if (request.size() == 1) {
            throw Refusal.arity("cluster");
        }
        String name = request.upper(1);
        Supplier<Reply> answer = switch (name) {
            case "SLOTS" -> this::slots;
            case "SHARDS" -> this::shards;
            case "NODES" -> this::nodes;
            case "INFO" -> this::info;
            case "MYID", "MYSHARDID" -> () -> Reply.bulk(topology.self().name());
            case "KEYSLOT" -> () -> new Reply.Int(Slots.of(request.word(2)));
            case "REPLICAS", "SLAVES" -> () -> new Reply.Array(List.of());
            case "MEET", "FORGET", "ADDSLOTS", "DELSLOTS", "SETSLOT", "REPLICATE", "FAILOVER", "RESET" ->
                throw new Refusal(
                        "ERR the slots move by themselves; to add or remove a node, change the list of --members");
            default -> throw request.unknownSubcommand();
        };
        Session.requireSubcommand(
                request, List.of("KEYSLOT", "REPLICAS", "SLAVES").contains(name) ? 3 : 2);
        return answer.get();
    }

    /** Lists all slots or none. Jedis refuses a list with a gap, so one failed partition would cut it off from the others. */
    private Reply slots() {
        List<Topology.Range> ranges = topology.claimedRanges().isEmpty() ? List.of() : topology.ranges();
        return new Reply.Array(ranges.stream().map(ClusterAnswers::describe).toList());
    }

    private static Reply describe(Topology.Range range) {
        ClusterNode master = range.master();
        Reply node = new Reply.Array(List.of(
                Reply.bulk(master.host()),
                new Reply.Int(master.port()),
                Reply.bulk(master.name()),
                new Reply.Pairs(List.of())));
        return new Reply.Array(List.of(new Reply.Int(range.first()), new Reply.Int(range.last()), node));
    }

    private Map<ClusterNode, List<Topology.Range>> rangesByNode() {
        Map<ClusterNode, List<Topology.Range>> all = new LinkedHashMap<>();
        topology.nodes().forEach(node -> all.put(node, new ArrayList<>()));
        topology.claimedRanges()
                .forEach(range -> requireNonNull(all.get(range.master())).add(range));
        return all;
    }

    private Reply shards() {
        List<Reply> shards = new ArrayList<>();
        rangesByNode().forEach((node, ranges) -> {
            List<Reply> ends = ranges.stream()
                    .<Reply>flatMap(range -> Stream.of(new Reply.Int(range.first()), new Reply.Int(range.last())))
                    .toList();
            shards.add(new Reply.Pairs(List.of(
                    Reply.bulk("slots"),
                    new Reply.Array(ends),
                    Reply.bulk("nodes"),
                    new Reply.Array(List.of(shardNode(node))))));
        });
        return new Reply.Array(shards);
    }

    private static Reply shardNode(ClusterNode node) {
        return new Reply.Pairs(List.of(
                Reply.bulk("id"), Reply.bulk(node.name()),
                Reply.bulk("port"), new Reply.Int(node.port()),
                Reply.bulk("ip"), Reply.bulk(node.host()),
                Reply.bulk("endpoint"), Reply.bulk(node.host()),
                Reply.bulk("role"), Reply.bulk("master"),
                Reply.bulk("replication-offset"), new Reply.Int(0),
                Reply.bulk("health"), Reply.bulk("online")));
    }

    private Reply nodes() {
        StringBuilder text = new StringBuilder();
        rangesByNode().forEach((node, ranges) -> {
            String flags = node.equals(topology.self()) ? "myself,master" : "master";
            text.append(
                    node.name() + " " + node.address() + "@" + node.peerPort() + " " + flags + " - 0 0 1 connected");
            ranges.forEach(range ->
                    text.append(" " + range.first() + (range.last() > range.first() ? "-" + range.last() : "")));
            text.append('\n');
        });
        return new Reply.Text(text.toString());
    }

    private Reply info() {
        int served = topology.servedSlots();
        List<Topology.Range> claimed = topology.claimedRanges();
        int assigned = claimed.stream()
                .mapToInt(range -> range.last() - range.first() + 1)
                .sum();
        long masters = claimed.stream().map(Topology.Range::master).distinct().count();
        return new Reply.Text(String.join(
                "\r\n",
                "cluster_state:" + (served == Slots.COUNT ? "ok" : "fail"),
                "cluster_slots_assigned:" + assigned,
                "cluster_slots_ok:" + served,
                "cluster_slots_pfail:0",
                "cluster_slots_fail:" + (Slots.COUNT - served),
                "cluster_known_nodes:" + topology.nodes().size(),
                "cluster_size:" + masters,
                "cluster_current_epoch:1",
                "cluster_my_epoch:1",
                ""));
    }
}

// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.kv.internal.server;

import io.consenso.Bytes;
import io.consenso.GroupCalls;
import io.consenso.examples.kv.internal.cluster.ClusterBackend;
import io.consenso.examples.kv.internal.cluster.ClusterNode;
import io.consenso.examples.kv.internal.cluster.Slots;
import io.consenso.examples.kv.internal.cluster.Topology;
import io.consenso.examples.kv.internal.request.Request;
import io.consenso.examples.kv.internal.store.KvCommand;
import io.consenso.examples.kv.internal.store.MemoryLimit;
import io.consenso.examples.kv.internal.store.Refusal;
import io.consenso.examples.kv.internal.store.Reply;
import io.consenso.examples.kv.internal.store.Usage;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/**
 * Serves partitions with the protocol of Redis Cluster. A node redirects a command if it knows another master. Otherwise the
 * command goes to the partition, which also works if that has moved meanwhile.
 */
final class ClusterService implements Service {
    private static final Session.Server SERVER = new Session.Server(
            "cluster",
            Stream.concat(
                            Stream.of(Verb.values()).map(Verb::describe),
                            Stream.of(
                                    Verb.describe("cluster", -2, "", 0, 0, 0),
                                    Verb.describe("asking", 1, "fast", 0, 0, 0),
                                    Verb.describe("readonly", 1, "loading stale fast", 0, 0, 0),
                                    Verb.describe("readwrite", 1, "loading stale fast", 0, 0, 0)))
                    .toList());
    private static final Bytes FULL = MemoryLimit.FULL.encode();

    private final ClusterBackend backend;

    /** Answers for the memory of this node, which is in no log. */
    private final Call.Target node;

    ClusterService(ClusterBackend backend) {
        this.backend = backend;
        node = new Call.Target((limit, _) -> setLimit(backend, limit), (_, _) -> usage(backend), () -> 0);
    }

    private static CompletableFuture<Bytes> setLimit(ClusterBackend backend, Bytes command) {
        backend.copies().setBytesMax(KvCommand.decode(command).arg(0).toLong());
        return CompletableFuture.completedFuture(Reply.Status.OK.encode());
    }

    private static CompletableFuture<Bytes> usage(ClusterBackend backend) {
        return CompletableFuture.completedFuture(backend.copies()
                .usage(backend.topology().get().mastered())
                .toReply()
                .encode());
    }

    @Override
    public Call call(Request request, Session session, ClientMemory clients) throws Refusal {
        String name = request.name();
        boolean isAsked = session.swapAsking(name.equals("ASKING") && request.size() == 1);
        return switch (name) {
            case "CLUSTER" ->
                new Call.Here(() -> new ClusterAnswers(backend.topology().get()).answer(request));
            case "ASKING", "READONLY", "READWRITE" -> setMode(request, session);
            default -> call(Verb.of(request), request, session, clients, isAsked);
        };
    }

    private static Call setMode(Request request, Session session) throws Refusal {
        String name = request.name();
        if (request.size() != 1) {
            throw Refusal.arity(name.toLowerCase(Locale.ROOT));
        }
        if (!name.equals("ASKING")) {
            session.setReadOnly(name.equals("READONLY"));
        }
        return Call.answered(Reply.Status.OK);
    }

    private Call call(Verb verb, Request request, Session session, ClientMemory clients, boolean isAsked)
            throws Refusal {
        if (verb.kind() == Verb.Kind.STORE) {
            return store(verb, request, isAsked || (session.isReadOnly() && verb.isReadOnly()));
        } else if (verb == Verb.INFO) {
            return Call.ofUsage(
                    node, true, answer -> Info.render(SERVER, sections(), clients, request, Usage.of(answer)));
        } else if (verb == Verb.CONFIG) {
            return Config.call(node, request, clients);
        }
        return session.call(SERVER, verb, request);
    }

    private Map<String, Map<String, Object>> sections() {
        Map<String, Map<String, Object>> sections = new LinkedHashMap<>();
        sections.put("Cluster", Map.of("cluster_enabled", 1));
        sections.put("Consenso", backend.status().get());
        return sections;
    }

    private Call store(Verb verb, Request request, boolean servesAnySlot) throws Refusal {
        Topology topology = backend.topology().get();
        KvCommand command = KvRequests.translate(verb, request);
        List<Bytes> keys = verb.keys(request);
        if (keys.isEmpty()) {
            return new MasteredPartitions(backend, topology).call(command);
        }
        Call.Target target = target(partition(topology, keys, servesAnySlot), command);
        return new Call.Store(target, command, false, KvRequests.finish(verb));
    }

    @Override
    public void checkStep(Verb verb, Request request, Session session) throws Refusal {
        List<Bytes> keys = verb.keys(request);
        if (keys.isEmpty()) {
            throw Transaction.notAllowed();
        }
        var _ = partition(
                backend.topology().get(), keys, session.isAsking() || (session.isReadOnly() && verb.isReadOnly()));
    }

    @Override
    public Call.Target target(List<Bytes> keys, KvCommand transaction) throws Refusal {
        return target(partition(backend.topology().get(), keys, true), transaction);
    }

    /** Returns the partition of keys that have one slot, or redirects the client. */
    private static int partition(Topology topology, List<Bytes> keys, boolean servesAnySlot) throws Refusal {
        int slot = Slots.of(keys.getFirst());
        for (Bytes key : keys.subList(1, keys.size())) {
            if (Slots.of(key) != slot) {
                throw new Refusal("CROSSSLOT Keys in request don't hash to the same slot");
            }
        }
        int partition = topology.slots().partitionOf(slot);
        ClusterNode master = topology.master(partition);
        if (!servesAnySlot && !master.equals(topology.self())) {
            throw new Refusal("MOVED " + slot + " " + master.address());
        }
        return partition;
    }

    /** A command is refused before it enters the log, because the copies would differ if each asked its own node. */
    private Call.Target target(int partition, KvCommand command) {
        GroupCalls calls = backend.partitions().apply(partition);
        return new Call.Target(
                (encoded, version) -> command.has(backend.copies()
                                .fullness(partition, backend.topology().get())::refuses)
                        ? CompletableFuture.completedFuture(FULL)
                        : calls.propose(encoded, version),
                calls::query,
                () -> backend.copies().longestValueBytes(partition));
    }

    @Override
    public long descriptionBytes(Request request) {
        boolean isDescription = request.name().equals("CLUSTER") || Verb.describesServer(request);
        return isDescription
                ? Verb.DESCRIPTION_BYTES
                        + ClusterAnswers.bytesMax(backend.topology().get(), request)
                : 0;
    }

    @Override
    public void batch(Runnable action) {
        action.run();
    }
}

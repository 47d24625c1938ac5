// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.kv.internal.server;

import io.consenso.ForeignText;
import io.consenso.PeerId;
import io.consenso.Status;
import io.consenso.examples.kv.internal.request.Request;
import io.consenso.examples.kv.internal.store.Reply;
import io.consenso.examples.kv.internal.store.Usage;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** The answer to INFO, in the format of Redis, with sections about this server. */
final class Info {
    private static final Set<String> EVERYTHING = Set.of("ALL", "EVERYTHING", "DEFAULT");
    private static final int VALUE_LENGTH_MAX = 8_000;

    private Info() {}

    /**
     * Returns the requested sections.
     *
     * @param own the sections about the replica or the partitions
     * @param usage empty if the store has not answered
     */
    static Reply render(
            Session.Server server,
            Map<String, Map<String, Object>> own,
            ClientMemory clients,
            Request request,
            Optional<Usage> usage) {
        StringBuilder text = new StringBuilder();
        sections(server.mode(), own, clients, usage).forEach((name, fields) -> {
            if (isWanted(name.toUpperCase(Locale.ROOT), request)) {
                text.append(text.isEmpty() ? "# " : "\r\n# ").append(name).append("\r\n");
                fields.forEach((key, value) -> text.append(key)
                        .append(':')
                        .append(ForeignText.line(value.toString(), VALUE_LENGTH_MAX))
                        .append("\r\n"));
            }
        });
        return new Reply.Text(text.toString());
    }

    private static boolean isWanted(String section, Request request) {
        return request.size() == 1
                || IntStream.range(1, request.size())
                        .mapToObj(request::option)
                        .anyMatch(word -> word.equals(section) || EVERYTHING.contains(word));
    }

    private static Map<String, Map<String, Object>> sections(
            String mode, Map<String, Map<String, Object>> own, ClientMemory clients, Optional<Usage> usage) {
        Map<String, Object> server = new LinkedHashMap<>();
        server.put("redis_version", Session.REDIS_VERSION);
        server.put("redis_mode", mode);
        server.put("process_id", ProcessHandle.current().pid());
        Map<String, Object> connections = new LinkedHashMap<>();
        connections.put("connected_clients", clients.connections());
        connections.put("maxclients", clients.connectionsMax());
        Map<String, Map<String, Object>> sections = new LinkedHashMap<>();
        sections.put("Server", server);
        sections.put("Clients", connections);
        sections.put("Memory", memory(clients, usage));
        sections.putAll(own);
        sections.put("Keyspace", usage.map(Info::keyspace).orElse(Map.of()));
        return sections;
    }

    private static Map<String, Object> memory(ClientMemory clients, Optional<Usage> usage) {
        Map<String, Object> fields = new LinkedHashMap<>();
        usage.ifPresent(known -> {
            fields.put("used_memory", known.bytes());
            fields.put("maxmemory", Long.toUnsignedString(known.bytesMax()));
        });
        fields.put("maxmemory_policy", "noeviction");
        fields.put("mem_clients_normal", clients.lentBytes());
        return fields;
    }

    static Map<String, Object> ofReplica(Backend backend, Optional<Usage> usage) {
        Status status = backend.status().get();
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("node", backend.nodeId());
        fields.put("engine", status.engine());
        fields.put("role", status.role().name().toLowerCase(Locale.ROOT));
        fields.put("leader", status.leader().map(PeerId::value).orElse(""));
        fields.put("epoch", status.epoch());
        fields.put("commit_index", status.commitIndex());
        fields.put("applied_index", status.appliedIndex());
        fields.put("snapshot_index", status.snapshotIndex());
        fields.put("version", status.version().application());
        fields.put("library_version", status.version().library());
        fields.put("voters", names(status.membership().voters()));
        fields.put("witnesses", names(status.membership().witnesses()));
        fields.put("learners", names(status.membership().learners()));
        fields.put("pending", status.pending());
        fields.put("commands_wait_for", String.join(",", backend.holds().get()));
        fields.put("unsynced_bytes", status.unsyncedBytes());
        fields.put("frames_dropped", status.framesDropped());
        latency(fields, "fsync", status.fsync());
        latency(fields, "apply", status.apply());
        fields.put(
                "state_digest",
                usage.map(known -> String.format(Locale.ROOT, "%016x@%d", known.digest(), known.index()))
                        .orElse("unavailable"));
        fields.put("fault", status.fault().map(Throwable::toString).orElse(""));
        return fields;
    }

    private static void latency(Map<String, Object> fields, String name, Status.Latency latency) {
        fields.put(name + "_count", latency.count());
        fields.put(name + "_p50_micros", latency.p50Micros());
        fields.put(name + "_p99_micros", latency.p99Micros());
        fields.put(name + "_max_micros", latency.maxMicros());
    }

    private static Map<String, Object> keyspace(Usage usage) {
        return usage.keys() == 0
                ? Map.of()
                : Map.of("db0", "keys=" + usage.keys() + ",expires=" + usage.expiring() + ",avg_ttl=0");
    }

    private static String names(Set<PeerId> peers) {
        return peers.stream().map(PeerId::value).collect(Collectors.joining(","));
    }
}

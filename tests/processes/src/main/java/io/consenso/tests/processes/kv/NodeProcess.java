// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.processes.kv;

import io.consenso.examples.LocalProcess;
import io.consenso.tests.processes.cluster.ProcessCluster;
import java.nio.file.Path;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.exceptions.JedisException;

/** A process with a node of the key-value store. */
final class NodeProcess extends LocalProcess {
    private final int port;

    /** Creates the process without starting it. Clients connect to this port. */
    NodeProcess(String id, List<String> command, Path log, int port) {
        super(id, command, log);
        this.port = port;
    }

    /** Returns the port for clients. */
    int port() {
        return port;
    }

    Jedis connect() {
        return new Jedis("127.0.0.1", port, 15_000);
    }

    /** Returns the fields of INFO, or an empty map if the node does not answer. */
    Map<String, String> info() {
        Map<String, String> fields = new HashMap<>();
        try (Jedis jedis = connect()) {
            jedis.info().lines().filter(line -> line.contains(":")).forEach(line -> {
                int colon = line.indexOf(':');
                fields.put(line.substring(0, colon), line.substring(colon + 1));
            });
        } catch (JedisException _) {
            return Map.of();
        }
        return Collections.unmodifiableMap(fields);
    }

    /** Returns how many lines of the log contain the text. */
    long timesLogged(String text) {
        return ProcessCluster.timesLogged(this, text);
    }

    /** Returns a numeric field of INFO, or -1 if it is missing. */
    long number(String field) {
        return Long.parseLong(info().getOrDefault(field, "-1"));
    }
}

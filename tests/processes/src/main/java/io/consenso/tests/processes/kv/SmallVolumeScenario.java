// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.processes.kv;

import static io.consenso.tests.processes.cluster.Checks.print;

import io.consenso.examples.Protocol;
import io.consenso.tests.processes.cluster.Scenario;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.exceptions.JedisDataException;
import redis.clients.jedis.exceptions.JedisException;
import redis.clients.jedis.params.SetParams;

/**
 * Three nodes with default options, each on a volume of 128 MiB, write twenty times that much without an operator. Then
 * they start on completely full volumes, serve reads, and continue when the space returns. No node may end.
 */
public final class SmallVolumeScenario implements Scenario {
    private static final long VOLUME_BYTES = 128 << 20;
    private static final int VALUE_BYTES = 1 << 19;
    private static final int VALUES = (int) (20 * VOLUME_BYTES / VALUE_BYTES);
    private static final int KEYS = 4;
    private static final int REPLACE_EVERY = 17;

    @Override
    public String name() {
        return "small volumes";
    }

    @Override
    public void run(Path launcher, Protocol protocol, Path temporary) throws Exception {
        Path data = temporary.toRealPath();
        List<Path> directories = Stream.of("a", "b", "c").map(data::resolve).toList();
        try (SmallVolumes volumes = SmallVolumes.mount(VOLUME_BYTES, directories);
                KvCluster cluster = new KvCluster(
                        volumes.inside(launcher.toAbsolutePath().toString(), "node"), protocol, data, List.of())) {
            cluster.start();
            write(cluster, 0, VALUES);
            String digest = cluster.awaitSameDigest();
            if (cluster.awaitLeader().number("commit_index") < VALUES) {
                throw new IllegalStateException("not all values went through the log");
            }
            print("  %,d MiB written; all nodes at %s", ((long) VALUES * VALUE_BYTES) >> 20, digest);

            cluster.stop();
            for (Path directory : directories) {
                volumes.fill(directory);
            }
            cluster.start();
            for (NodeProcess node : cluster.nodes()) {
                cluster.await("a read from " + node.id(), () -> hasValue(node, VALUES - 1));
            }
            print("  all nodes have started on full volumes, and serve reads");

            for (Path directory : directories) {
                volumes.free(directory);
            }
            write(cluster, VALUES, VALUES + 100);
            cluster.awaitSameDigest();
            cluster.stop();
        }
    }

    /** Repeats a write while it is refused, as long as the cluster waits for anything. */
    private static void write(KvCluster cluster, int from, int to) throws InterruptedException {
        int[] next = {from};
        while (next[0] < to) {
            int first = next[0];
            cluster.await("the write of value " + first, () -> {
                cluster.leader().ifPresent(leader -> next[0] = writeUntilRefused(leader, first, to));
                return next[0] > first;
            });
        }
    }

    private static int writeUntilRefused(NodeProcess node, int from, int to) {
        int next = from;
        try (Jedis jedis = node.connect()) {
            for (; next < to; next++) {
                // Each value goes through the log, but few replace one: the digest of the store takes most of the time.
                SetParams condition =
                        next % REPLACE_EVERY == 0 || next == to - 1 ? new SetParams() : new SetParams().nx();
                jedis.set(key(next), value(next), condition);
            }
        } catch (JedisDataException e) {
            if (!String.valueOf(e.getMessage()).matches("(TRYAGAIN|CLUSTERDOWN|UNKNOWN) .*")) {
                throw e;
            }
        }
        return next;
    }

    private static boolean hasValue(NodeProcess node, int number) {
        try (Jedis jedis = node.connect()) {
            if (!Arrays.equals(jedis.get(key(number)), value(number))) {
                throw new IllegalStateException(node.id() + " has lost value " + number);
            }
            return true;
        } catch (JedisException _) {
            return false;
        }
    }

    private static byte[] key(int number) {
        return new byte[] {(byte) ('a' + number % KEYS)};
    }

    private static byte[] value(int number) {
        return ByteBuffer.allocate(VALUE_BYTES).putInt(number).array();
    }
}

// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab.diskstate;

import io.consenso.Bytes;
import io.consenso.Command;
import io.consenso.ReplicatedState;
import io.consenso.StateMachine;
import io.consenso.examples.Protocol;
import io.consenso.lab.measure.LocalNodes;
import io.consenso.lab.measure.RealLoad;
import io.consenso.runtime.Node;
import io.consenso.runtime.Replica;
import io.consenso.runtime.ReplicaOptions;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.random.RandomGenerator;

/** Three nodes in this process, whose group overwrites random keys: with 128 bytes in the heap, or with 1 KiB on disk. */
final class LoadedGroup implements AutoCloseable {
    static final String NAME = "rows";
    private static final int KEYS = 100_000;
    private static final int IN_FLIGHT = 1024;

    private final LocalNodes nodes = new LocalNodes(3);
    private final boolean isOnDisk;
    private final Replica leader;

    LoadedGroup(Protocol protocol, boolean isOnDisk, ReplicaOptions options) throws IOException, InterruptedException {
        this.isOnDisk = isOnDisk;
        List<Replica> replicas = new ArrayList<>();
        for (Node node : nodes.all()) {
            replicas.add(node.replica(NAME)
                    .engine(protocol.engine(Duration.ofSeconds(1)))
                    .options(options)
                    .stateMachine(machine(isOnDisk))
                    .start());
        }
        leader = LocalNodes.awaitLeaders(replicas, 1).getFirst();
    }

    static ReplicatedState machine(boolean isOnDisk) {
        return isOnDisk ? new Rows() : new Slots();
    }

    RealLoad startLoad() {
        return RealLoad.counted(IN_FLIGHT, _ -> leader.propose(command(ThreadLocalRandom.current())));
    }

    private Bytes command(RandomGenerator random) {
        if (isOnDisk) {
            return Rows.put(random.nextInt(KEYS));
        }
        ByteBuffer command = ByteBuffer.allocate(Slots.BYTES).putLong(random.nextInt(KEYS));
        while (command.hasRemaining()) {
            command.putLong(random.nextLong());
        }
        return Bytes.wrap(command.array());
    }

    long commitIndex() {
        return leader.status().commitIndex();
    }

    @Override
    public void close() throws IOException {
        nodes.close();
    }

    private static final class Slots implements StateMachine {
        static final int BYTES = 128;

        private byte[] values = new byte[KEYS * BYTES];

        @Override
        public Bytes apply(Command command) {
            int key = (int) command.payload().slice(0, Long.BYTES).toLong();
            command.payload().asByteBuffer().get(values, key * BYTES, BYTES);
            return Bytes.EMPTY;
        }

        @Override
        public Bytes query(Bytes query) {
            return Bytes.EMPTY;
        }

        @Override
        public Snapshot snapshot() {
            return Bytes.wrap(values.clone())::writeTo;
        }

        @Override
        public void restore(InputStream in) throws IOException {
            values = in.readAllBytes();
        }
    }
}

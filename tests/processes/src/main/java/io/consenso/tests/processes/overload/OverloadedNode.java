// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.processes.overload;

import static io.consenso.tests.processes.cluster.ProcessCluster.FOUNDERS;

import io.consenso.Bytes;
import io.consenso.Command;
import io.consenso.PeerId;
import io.consenso.StateMachine;
import io.consenso.Status;
import io.consenso.examples.LocalProcess;
import io.consenso.examples.Protocol;
import io.consenso.runtime.Node;
import io.consenso.runtime.Replica;
import io.consenso.runtime.ReplicaOptions;
import io.consenso.storage.rocksdb.RocksStorage;
import io.consenso.transport.netty.NettyTransport;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** A member with default limits that serves remote clients. It prints its status four times per second. */
public final class OverloadedNode {
    static final String GROUP = "crowd";

    /** Precedes the role, the epoch and the applied index. */
    static final String STATUS = "status: ";

    static final String HALTED = "fault: ";

    private OverloadedNode() {}

    /** The arguments are the id, the engine, the directory and the ports of all members. */
    public static void main(String[] args) throws IOException, InterruptedException {
        LocalProcess.exitWithParent();
        Map<PeerId, InetSocketAddress> peers = new HashMap<>();
        for (int i = 0; i < FOUNDERS.size(); i++) {
            peers.put(
                    PeerId.of(FOUNDERS.get(i)),
                    new InetSocketAddress(InetAddress.getLoopbackAddress(), Integer.parseInt(args[3 + i])));
        }
        try (Node node =
                Node.start(NettyTransport.bind(PeerId.of(args[0]), peers), RocksStorage.at(Path.of(args[2])))) {
            Replica replica = node.replica(GROUP)
                    .engine(Protocol.named(args[1]).engine(Protocol.ELECTION_TIMEOUT))
                    .options(ReplicaOptions.builder().servesClients(true).build())
                    .stateMachine(new Sum())
                    .start();
            Status status = replica.status();
            for (; status.fault().isEmpty(); status = replica.status()) {
                System.out.println(STATUS + status.role() + " " + status.epoch() + " " + status.appliedIndex());
                TimeUnit.MILLISECONDS.sleep(250);
            }
            System.out.println(HALTED + status.fault());
        }
    }

    /** Adds the first eight bytes of each command. A query is empty for the sum, or the length of an answer. */
    private static final class Sum implements StateMachine {
        private long sum;

        @Override
        public Bytes apply(Command command) {
            sum += command.payload().slice(0, Long.BYTES).toLong();
            return Bytes.ofLong(sum);
        }

        @Override
        public Bytes query(Bytes query) {
            return query.length() == 0 ? Bytes.ofLong(sum) : Bytes.wrap(new byte[(int) query.toLong()]);
        }

        @Override
        public Snapshot snapshot() {
            return Bytes.ofLong(sum)::writeTo;
        }

        @Override
        public void restore(InputStream in) throws IOException {
            sum = Bytes.readFrom(in).toLong();
        }
    }
}

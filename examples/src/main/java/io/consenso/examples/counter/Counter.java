// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.counter;

import io.consenso.*;
import io.consenso.autopilot.*;
import io.consenso.raft.Raft;
import io.consenso.runtime.Node;
import io.consenso.storage.rocksdb.RocksStorage;
import io.consenso.transport.netty.NettyTransport;
import java.io.*;
import java.net.*;
import java.nio.file.Path;
import java.util.Map;

final class Counter extends SimpleStateMachine<Long, Long> {
    private long value;

    Counter() { super(Codec.LONG, Codec.LONG); }

    @Override protected Long apply(Long amount) { return value += amount; }
    @Override protected Long answer() { return value; }
    @Override public Snapshot snapshot() { return Bytes.ofLong(value)::writeTo; }
    @Override public void restore(InputStream in) throws IOException { value = Bytes.readFrom(in).toLong(); }

    public static void main(String[] args) throws Exception {
        var members = WantedMembers.parse("a=127.0.0.1:7001, b=127.0.0.1:7002, c=127.0.0.1:7003");
        var self = PeerId.of(args.length == 1 ? args[0] : "none");
        if (!members.read().containsKey(self)) throw new IllegalArgumentException("pass one of " + members.read().keySet());
        var own = URI.create("//" + members.read().get(self));
        var address = InetSocketAddress.createUnresolved(own.getHost(), own.getPort());
        var storage = RocksStorage.at(Path.of("data/counter/raft", args[0]));
        var state = new Counter();
        try (var node = Node.start(NettyTransport.bind(self, Map.of(self, address)), storage);
                var autopilot = Autopilot.start(node.replica("counter").engine(Raft.engine()).stateMachine(state), members)) {
            var counter = autopilot.replica().typed(state.schema());
            var started = counter.query(); // waits 10 s for a leader, so 30 tries give the others five minutes to start
            for (int i = 1; i < 30; i++) started = started.exceptionallyCompose(failure -> counter.query());
            System.out.println(self + " counts " + started.thenCompose(count -> counter.propose(1L)).get());
            System.in.read(); // a member until Enter is pressed or the input ends
        }
    }
}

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
import java.net.InetSocketAddress;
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
        var self = PeerId.of(args[0]);
        var address = InetSocketAddress.createUnresolved("127.0.0.1", 7001 + "abc".indexOf(args[0]));
        var members = WantedMembers.parse("a=127.0.0.1:7001, b=127.0.0.1:7002, c=127.0.0.1:7003");
        var storage = RocksStorage.at(Path.of("data/counter/raft", args[0]));
        var state = new Counter();
        try (var node = Node.start(NettyTransport.bind(self, Map.of(self, address)), storage);
                var autopilot = Autopilot.start(node.replica("counter").engine(Raft.engine()).stateMachine(state), members)) {
            var counter = autopilot.replica().typed(state.schema());
            while (counter.query().handle((count, failure) -> failure != null).get()) Thread.sleep(100); // the others start
            System.out.println(self + " counts " + counter.propose(1L).get());
            System.in.read(); // a member until Enter is pressed or the input ends
        }
    }
}

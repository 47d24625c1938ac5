// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.repair;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Bytes;
import io.consenso.PeerId;
import io.consenso.runtime.Node;
import io.consenso.runtime.Replica;
import io.consenso.runtime.ReplicaOptions;
import io.consenso.storage.rocksdb.RocksOptions;
import io.consenso.storage.rocksdb.RocksStorage;
import io.consenso.tests.fixtures.FreePorts;
import io.consenso.tests.runtime.fixture.EngineTest;
import io.consenso.tests.runtime.fixture.HookedMachine;
import io.consenso.transport.netty.NettyOptions;
import io.consenso.transport.netty.NettyTransport;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the copying of entries on real files, whose storage knows only the range of its damage. */
@Tag("process")
class RepairOnDiskTest extends EngineTest {
    private static final PeerId A = PeerId.of("a");
    private static final PeerId B = PeerId.of("b");
    private static final int COMMANDS = 200;

    @TempDir
    Path data;

    private Map<PeerId, InetSocketAddress> addresses;

    @Test
    void oneOfTwoNodesCopiesOldEntriesAndItsLastOne() throws Exception {
        addresses = Map.of(A, FreePorts.nextAddress(), B, FreePorts.nextAddress());
        try (Node a = start(A);
                Node b = start(B)) {
            replica(a);
            Replica second = replica(b);
            for (int i = 1; i <= COMMANDS; i++) {
                second.propose(Bytes.ofUtf8(text(i))).get();
            }
        }
        for (int command : List.of(10, 11, 150, COMMANDS)) {
            flipBit(text(command));
        }

        for (int starts = 1; starts <= 2; starts++) {
            try (Node a = start(A);
                    Node b = start(B)) {
                replica(a);
                assertThat(replica(b).propose(Bytes.EMPTY).get().toLong()).isEqualTo(COMMANDS + starts);
            }
        }
    }

    private static String text(int command) {
        return "command " + command + ".";
    }

    private void flipBit(String text) throws IOException {
        int flipped = 0;
        try (Stream<Path> files = Files.list(data.resolve("b/log/journal"))) {
            for (Path file : files.toList()) {
                byte[] content = Files.readAllBytes(file);
                int at = new String(content, StandardCharsets.ISO_8859_1).indexOf(text);
                if (at >= 0) {
                    content[at] ^= 1;
                    Files.write(file, content);
                    flipped++;
                }
            }
        }
        assertThat(flipped).isPositive();
    }

    private Node start(PeerId id) throws IOException {
        RocksOptions small = RocksOptions.builder().journalBytesMax(4 << 20).build();
        return Node.start(
                NettyTransport.bind(NettyOptions.builder(id, addresses).build()),
                RocksStorage.at(data.resolve(id.value()), small));
    }

    private Replica replica(Node node) throws IOException {
        return node.replica("journal")
                .engine(engine())
                .stateMachine(new HookedMachine(new HookedMachine.Hooks()))
                .options(ReplicaOptions.builder().snapshotOnClose(false).build())
                .start();
    }
}

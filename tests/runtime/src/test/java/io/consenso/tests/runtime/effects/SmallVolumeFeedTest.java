// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.effects;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.consenso.Bytes;
import io.consenso.PeerId;
import io.consenso.raft.Raft;
import io.consenso.runtime.Node;
import io.consenso.runtime.Replica;
import io.consenso.runtime.ReplicaOptions;
import io.consenso.storage.rocksdb.RocksStorage;
import io.consenso.transport.netty.NettyTransport;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Emits more events than a real volume holds, in a process that has mounted it. */
@Tag("process")
@EnabledOnOs(OS.LINUX)
class SmallVolumeFeedTest {
    private static final String MOUNT = "mount -t tmpfs -o size=256m tmpfs \"$0\" && exec \"$@\"";

    @TempDir
    private Path directory;

    @ParameterizedTest
    @ValueSource(ints = {1, 16})
    void noCommandFailsAndTheLogReportsTheDroppedEvents(int groups) throws Exception {
        String volume = Files.createDirectory(directory.resolve("volume")).toString();
        assumeTrue(runOn(volume, "true") == 0, "a small volume needs user namespaces");
        String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        String classes = System.getProperty("java.class.path");

        int status = runOn(
                volume,
                java,
                "-Xmx256m",
                "-XX:TieredStopAtLevel=1",
                "-cp",
                classes,
                getClass().getName(),
                volume,
                "" + groups);

        String output = Files.readString(directory.resolve("output"));
        assertThat(status).as(output).isZero();
        assertThat(output).contains("the feed drops its oldest events");
    }

    private int runOn(String volume, String... program) throws Exception {
        List<String> command = new ArrayList<>(List.of("unshare", "-rm", "sh", "-c", MOUNT, volume));
        command.addAll(List.of(program));
        Process process = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve("output").toFile())
                .start();
        try {
            return process.onExit().get(5, TimeUnit.MINUTES).exitValue();
        } finally {
            process.destroyForcibly().waitFor();
        }
    }

    /** Takes the volume and the number of groups. */
    public static void main(String[] args) throws Exception {
        PeerId self = PeerId.of("a");
        var address = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
        ReplicaOptions options = ReplicaOptions.builder()
                .feedBytesMax(1 << 20)
                .requestTimeout(Duration.ofMinutes(1))
                .build();
        try (Node node = Node.start(
                NettyTransport.bind(self, Map.of(self, address)), RocksStorage.at(Path.of(args[0], "data")))) {
            List<Replica> replicas = new ArrayList<>();
            for (int i = 0; i < Integer.parseInt(args[1]); i++) {
                replicas.add(node.replica("g" + i)
                        .engine(Raft.engine())
                        .stateMachine(new Noise())
                        .options(options)
                        .start());
            }
            for (int mebibytes = 1; mebibytes <= 400; mebibytes++) {
                replicas.get(mebibytes % replicas.size())
                        .propose(Bytes.ofUtf8("emit"))
                        .get();
                if (mebibytes % 100 == 0) {
                    // A snapshot keeps the files of events that are dropped later.
                    replicas.forEach(replica -> replica.checkpoint().join());
                }
            }
        }
    }
}

// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.spring.boot;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.PeerId;
import io.consenso.coordination.service.Coordination;
import io.consenso.runtime.Node;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("process")
@Tag("long")
class StandbysTest {
    @RegisterExtension
    final Apps apps = new Apps();

    @TempDir
    Path directory;

    private final String voter = Apps.address();
    private final String standby = Apps.address();
    private final String list = "a=" + voter + ", d=" + standby + "/standby";

    private List<String> member(String id, String source) {
        return List.of(
                "consenso.id=" + id,
                "consenso.data=" + directory.resolve(id),
                "consenso.autopilot.members=" + source,
                "consenso.autopilot.interval=100ms");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aStandbyServesAllGroupsWithoutAVote(boolean isFile) throws IOException {
        String source = isFile ? "file:" + Files.writeString(directory.resolve("members"), list) : list;
        var first = apps.start(Tally.class, member("a", source), "consenso.autopilot.address=" + voter);
        var second = apps.start(
                Tally.class,
                member("d", source),
                isFile ? List.of("consenso.autopilot.address=" + standby) : List.of());

        Apps.eventually(() -> assertThat(List.of(first, second)).allMatch(Apps::isReady));
        assertThat(Apps.add(first, 1)).isOne();
        assertThat(Apps.add(second, 2)).isEqualTo(3);
        assertThat(second.getBean(Coordination.class)
                        .lock("door")
                        .acquire(Duration.ofMinutes(2))
                        .join())
                .isNotNull();
        assertThat(second.getBean(Node.class).groups())
                .containsOnlyKeys("tally", "coordination")
                .allSatisfy((_, replica) ->
                        assertThat(replica.status().membership().learners()).containsExactly(PeerId.of("d")));
    }

    @Test
    void whatCannotHaveStandbysFailsTheStart() {
        assertThat(apps.failure(Tally.class, Apps.member("a", list + " # far", directory)))
                .contains("consenso.members cannot have stand-bys", "Set consenso.autopilot.members");
        assertThat(apps.failure(PartitionsTest.Orders.class, member("a", list), "consenso.partitions=2"))
                .contains("partitions cannot have stand-bys", "archive");
        assertThat(apps.failure(Tally.class, member("d", "d=" + standby + "/standby")))
                .contains("consenso.autopilot.members is invalid", "needs a voter");
        assertThat(directory).isEmptyDirectory();
    }

    @Test
    void aRunningStandbyShowsThatTheGroupIsNotNew() throws IOException {
        String doubtful = "consenso.form-without=c";
        assertThat(apps.failure(Tally.class, member("a", list), doubtful)).contains("has no effect");

        try (ServerSocket running = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
            String source = "a=" + voter + ", d=127.0.0.1:" + running.getLocalPort() + "/standby";
            assertThat(apps.start(Tally.class, member("a", source), doubtful).isActive())
                    .isTrue();
        }
    }
}

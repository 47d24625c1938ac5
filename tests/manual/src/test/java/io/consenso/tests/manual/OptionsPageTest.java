// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.manual;

import static io.consenso.tests.manual.OptionTables.GIVEN_NUMBER;
import static io.consenso.tests.manual.OptionTables.GIVEN_PEER;
import static io.consenso.tests.manual.OptionTables.OWN_ADDRESS;
import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Bytes;
import io.consenso.autopilot.AutopilotOptions;
import io.consenso.client.ClientOptions;
import io.consenso.coordination.agreement.ByzantineOptions;
import io.consenso.coordination.agreement.ConsistencyOptions;
import io.consenso.coordination.agreement.SynchronousOptions;
import io.consenso.coordination.detector.PhiAccrualOptions;
import io.consenso.coordination.election.BullyElectionOptions;
import io.consenso.coordination.election.RingElectionOptions;
import io.consenso.coordination.mutex.CentralServerOptions;
import io.consenso.coordination.mutex.RicartAgrawalaOptions;
import io.consenso.coordination.mutex.TokenRingOptions;
import io.consenso.coordination.service.CoordinationOptions;
import io.consenso.paxos.PaxosOptions;
import io.consenso.raft.RaftOptions;
import io.consenso.runtime.NodeOptions;
import io.consenso.runtime.Replica;
import io.consenso.runtime.ReplicaOptions;
import io.consenso.spi.MemoryBudget;
import io.consenso.storage.rocksdb.RocksOptions;
import io.consenso.testkit.faults.FaultOptions;
import io.consenso.testkit.simulation.DiskOptions;
import io.consenso.testkit.simulation.LinkOptions;
import io.consenso.tests.manual.Page.Row;
import io.consenso.transport.netty.NettyOptions;
import io.consenso.transport.netty.TlsOptions;
import java.io.IOException;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks that docs/reference/options.md and docs/reference/limits.md have the setters, defaults and limits of the code. */
class OptionsPageTest {
    private static final Page OPTIONS = Page.read("docs/reference/options.md");
    private static final Page LIMITS = Page.read("docs/reference/limits.md");
    private static final List<Object> DEFAULTS = List.of(
            NodeOptions.defaults(),
            ReplicaOptions.defaults(),
            RaftOptions.defaults(),
            PaxosOptions.defaults(),
            NettyOptions.builder(GIVEN_PEER, Map.of(GIVEN_PEER, OWN_ADDRESS)).build(),
            TlsOptions.in(Path.of("tls")),
            RocksOptions.defaults(),
            ClientOptions.defaults(),
            AutopilotOptions.defaults(),
            CoordinationOptions.of(GIVEN_PEER),
            CentralServerOptions.of(GIVEN_PEER),
            TokenRingOptions.defaults(),
            RicartAgrawalaOptions.defaults(),
            RingElectionOptions.defaults(),
            BullyElectionOptions.defaults(),
            PhiAccrualOptions.of(Duration.ofSeconds(1)),
            SynchronousOptions.of(GIVEN_NUMBER),
            ByzantineOptions.oral(GIVEN_PEER, GIVEN_NUMBER, Bytes.EMPTY),
            ConsistencyOptions.of(GIVEN_NUMBER),
            FaultOptions.everything(GIVEN_NUMBER),
            DiskOptions.ssd(),
            LinkOptions.reliable());

    @Test
    void theTablesHaveEverySetterWithItsDefault() {
        assertThat(OptionTables.problems(OPTIONS, DEFAULTS)).isEmpty();
    }

    @Test
    void everyClassOfOptionsInTheLibraryIsCompared() throws IOException {
        List<String> names = new ArrayList<>();
        try (var modules = Files.newDirectoryStream(Page.ROOT, "{consensus-*,integrations}")) {
            for (Path module : modules) {
                try (Stream<Path> files = Files.walk(module)) {
                    files.filter(file ->
                                    module.relativize(file).toString().matches("(\\w+.)?src.main.java.*Options\\.java"))
                            .map(file -> String.valueOf(file.getFileName()))
                            .forEach(names::add);
                }
            }
        }
        assertThat(DEFAULTS)
                .map(options -> options.getClass().getSimpleName() + ".java")
                .containsExactlyInAnyOrderElementsOf(names);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '#', textBlock = """
            `pendingMax(commands, bytes)`  # `pendingCommandsMax`        # pendingCommandsMax is no setter
            `pendingMax(commands, bytes)`  # `pendingCommandsMax`        # pendingMax has no row
            `pendingMax(commands, bytes)`  # `pendingMax`                # has 2 parameters
            `commandBytesMax` | 4 MiB      # `commandBytesMax` | 8 MiB   # commandBytesMax does not have the default
            50 ms; 250 ms                  # 50 ms; 250 s                # reconnect does not have the default
            50 ms; 250 ms                  # 50 ms                       # reconnect does not have the default
            `fsync` | true                 # `fsync` | false             # fsync does not have the default
            `version` | 1                  # `version` | none            # version does not have the default
            `leaseReads` | none            # `leaseReads` | 0.01         # leaseReads does not have the default
            `withLease` | 10 s             # `withLease` | 10            # withLease does not have the default
            """)
    void reportsAWrongRow(String right, String wrong, String problem) {
        Page changed = new Page(OPTIONS.name(), OPTIONS.text().replace(right, wrong));

        assertThat(OptionTables.problems(changed, DEFAULTS)).anyMatch(found -> found.contains(problem));
    }

    @Test
    void thePageHasEveryMethodOfTheBuilderOfReplicas() {
        List<String> otherWays = Page.read("docs/reference/other-ways.md").rows("other way").stream()
                .flatMap(row -> Stream.of(row.cell("other way").split(", ")))
                .toList();

        assertThat(OPTIONS.rows("builder method"))
                .map(row -> row.cell("builder method"))
                .hasSameElementsAs(OptionTables.settersOf(Replica.Builder.class).stream()
                        .map(Method::getName)
                        .filter(name -> !otherWays.contains(name))
                        .toList());
    }

    @Test
    void aLimitThatIsAnOptionShowsOnlyItsName() {
        List<String> setters = OPTIONS.rows("setter").stream()
                .map(row -> row.cell("setter").replaceFirst("\\(.*", ""))
                .toList();

        assertThat(LIMITS.rows("option")).isEmpty();
        assertThat(LIMITS.rows("limit"))
                .map(row -> row.cell("limit"))
                .filteredOn(limit -> limit.matches(".*\\b[a-z]+[A-Z].*"))
                .isNotEmpty()
                .isSubsetOf(setters);
    }

    @Test
    void theSharesAreThoseOfTheBudget() {
        MemoryBudget budget = MemoryBudget.of(10_000);

        assertThat(LIMITS.rows("share"))
                .map(row -> row.cell("share"))
                .containsExactlyInAnyOrderElementsOf(MemoryBudget.Use.all().stream()
                        .map(use -> budget.bytesMax(use) / 100 + "%")
                        .toList());
    }

    @Test
    void theMemoryOfAClientIsThatOfTheTransport() throws ReflectiveOperationException {
        Field field = Class.forName("io.consenso.transport.netty.internal.flow.ConnectionLimit")
                .getDeclaredField("BUDGET_BYTES_PER_CLIENT");
        field.setAccessible(true);

        assertThat(LIMITS.text()).containsIgnoringWhitespaces("each needs " + (field.getInt(null) >> 10) + " KiB");
    }

    @ParameterizedTest
    @CsvSource(textBlock = """
            replies that a group stores,   runtime.internal.core.request.ReplyMemory,        BYTES_MAX
            stored replies of an idle,     runtime.internal.core.request.Sessions,           REPLY_MILLIS_MAX
            sessions of a group,           runtime.internal.core.request.Sessions,           SESSIONS_MAX
            the message of Rejected,       ConsensusException$Rejected,                 MESSAGE_LENGTH_MAX
            members of a Multi-Paxos,      paxos.internal.wire.Ballot,                  MEMBERS_MAX
            peers of a node,               transport.netty.internal.connection.HandshakeRules,              PEERS_MAX
            remote clients of a node,      transport.netty.internal.flow.ConnectionLimit,             CLIENTS_MAX
            calls of Admin,                runtime.internal.remote.RemoteCalls,         ADMIN_CALLS_MAX
            a change of the members,       runtime.internal.membership.MembershipRequests,  COMPLETION_NANOS_MAX
            checkpoint(),                  runtime.internal.snapshot.Snapshots,    CHECKPOINT_TIMEOUT
            the hand-over,                 runtime.internal.node.ReplicaContext,        HAND_OVER_NANOS_MAX
            """)
    void fixedLimitsAreTheConstantsOfTheCode(String what, String type, String constant)
            throws ReflectiveOperationException {
        Field field = Class.forName("io.consenso." + type).getDeclaredField(constant);
        field.setAccessible(true);
        Object value = field.get(null);
        if (constant.contains("NANOS")) {
            value = Duration.ofNanos(field.getLong(null));
        } else if (constant.contains("MILLIS")) {
            value = Duration.ofMillis(field.getLong(null));
        }
        Class<?> unit = value instanceof Duration ? Duration.class : field.getType();

        assertThat(LIMITS.rows("limit"))
                .filteredOn(row -> row.cell("what").startsWith(what))
                .map((Row row) -> Quantity.parse(row.cell("limit"), unit))
                .containsExactly(value);
    }
}

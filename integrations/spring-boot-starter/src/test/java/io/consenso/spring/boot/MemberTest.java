// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.spring.boot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.consenso.Addresses;
import io.consenso.Bytes;
import io.consenso.Codec;
import io.consenso.GroupCalls;
import io.consenso.PeerId;
import io.consenso.Schema;
import io.consenso.client.Client;
import io.consenso.coordination.service.Coordination;
import io.consenso.coordination.service.Grant;
import io.consenso.runtime.Node;
import io.consenso.runtime.Replica;
import io.consenso.runtime.ReplicaListener;
import io.consenso.runtime.ReplicaOptions;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;

/** Tests members and remote clients with real ports and disks. */
@Tag("process")
@ExtendWith(OutputCaptureExtension.class)
class MemberTest {
    private static final List<String> IDS = List.of("a", "b", "c");

    @RegisterExtension
    final Apps apps = new Apps();

    @TempDir
    Path directory;

    private final String members = Apps.threeMembers();
    private final String address = Apps.address();

    private List<String> member(String id) {
        return Apps.member(id, members, directory);
    }

    private List<String> alone() {
        return Apps.member("a", "a=" + address, directory);
    }

    @ParameterizedTest
    @ValueSource(strings = {"raft", "paxos"})
    void threeMembersReplicateAndGoOnWithoutOne(String engine) {
        var first = apps.start(Tally.class, member("a"), "consenso.engine=" + engine);
        assertThat(Apps.isReady(first)).isFalse();
        var all = List.of(
                first,
                apps.start(Tally.class, member("b"), "consenso.engine=" + engine),
                apps.start(Tally.class, member("c"), "consenso.engine=" + engine));
        assertThat(all.stream().map(context -> Apps.add(context, 1))).containsExactly(1L, 2L, 3L);
        Apps.eventually(() -> assertThat(all).allMatch(Apps::isReady));
        Replica replica = Apps.replica(first, "tally");
        assertThat(replica.status().engine()).containsIgnoringCase(engine);
        Grant grant = first.getBean(Coordination.class)
                .lock("door")
                .acquire(Duration.ofMinutes(2))
                .join();

        first.close();

        assertThat(grant.isHeld()).isFalse();
        assertThat(Apps.add(all.get(1), 1)).isEqualTo(4);
        assertThat(Apps.add(apps.start(Tally.class, member("a"), "consenso.engine=" + engine), 1))
                .isEqualTo(5);
    }

    static class Leaders implements ReplicaCustomizer, ReplicaListener {
        final List<String> seen = new CopyOnWriteArrayList<>();

        @Override
        public void customize(String group, Replica.Builder replica, ReplicaOptions.Builder options) {
            if (group.equals("tally")) {
                replica.listener(this);
            }
        }

        @Override
        public void onLeader(Optional<PeerId> leader, long epoch) {
            leader.ifPresent(id -> seen.add(id.value()));
        }
    }

    @Test
    void aLeaderHandsOverBeforeItStops() {
        apps.start(Tally.class, member("b"));
        apps.start(Tally.class, member("c"));
        // A hand-over has two seconds, which a busy machine may miss once.
        Apps.eventually(() -> {
            List<String> seen;
            try (var a = apps.start(Tally.class, Leaders.class, member("a"))) {
                Apps.add(a, 1);
                assertThat(a.getBean(Replica.class).admin().transferLeadership(PeerId.of("a")))
                        .succeedsWithin(Duration.ofMinutes(1));
                seen = a.getBean(Leaders.class).seen;
                Apps.eventually(() -> assertThat(seen).last().isEqualTo("a"));
            }
            assertThat(seen).last().isNotEqualTo("a");
        });
    }

    static class Added {
        @Bean
        GroupBeansTest.Echo added() {
            return new GroupBeansTest.Echo();
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @Tag("long")
    void aRollingRestartAddsAGroupAndCanBeRolledBack(boolean hasAutopilot) {
        Function<String, List<Object>> version1 = id -> hasAutopilot
                ? List.of(
                        Tally.class,
                        member(id),
                        "consenso.members=",
                        "consenso.autopilot.members=" + members,
                        "consenso.autopilot.interval=200ms")
                : List.of(Tally.class, member(id));
        List<String> guarded = hasAutopilot
                ? List.of("consenso.autopilot.founding=false", "consenso.autopilot.new-groups=added")
                : List.of();
        List<ConfigurableApplicationContext> all = new ArrayList<>(
                IDS.stream().map(id -> apps.start(version1.apply(id))).toList());
        Apps.eventually(() -> assertThat(all).allMatch(Apps::isReady));

        for (int i = 0; i < IDS.size(); i++) {
            all.get(i).close();
            var upgraded = apps.start(version1.apply(IDS.get(i)), Added.class, guarded);
            all.set(i, upgraded);
            Apps.eventually(() -> assertThat(Apps.isReady(upgraded)).isTrue());
        }

        assertThat(Apps.replica(all.getFirst(), "added")
                        .propose(Bytes.ofUtf8("hello"))
                        .join()
                        .toUtf8())
                .isEqualTo("hello");
        all.getFirst().close();
        assertThat(Apps.add(apps.start(version1.apply("a")), 1)).isEqualTo(1);
    }

    @Test
    void aMemberThatRestartsBeforeItsGroupsAreFormedIsNotReady() {
        apps.start(Tally.class, member("a")).close();

        assertThat(Apps.isReady(apps.start(Tally.class, member("a")))).isFalse();
    }

    @Test
    void aMajorityCanFormTheGroupsWithoutTheLastMember() {
        apps.start(Tally.class, member("a"), "consenso.form-without=c");

        assertThat(Apps.add(apps.start(Tally.class, member("b"), "consenso.form-without=c"), 1))
                .isEqualTo(1);
    }

    @Test
    void readinessCanIgnoreTheReplicas() {
        assertThat(Apps.isReady(apps.start(Tally.class, member("a"), "consenso.affects-readiness=false")))
                .isTrue();
    }

    @Test
    void anAutopilotThatMayNotFoundWaitsAndOneThatMayReadsItsFile() throws IOException {
        Path file = Files.writeString(directory.resolve("wanted"), "a=" + address);
        var pilot = List.of(
                Tally.class,
                alone(),
                "consenso.members=",
                "consenso.autopilot.members=file:" + file,
                "consenso.autopilot.address=" + address,
                "consenso.autopilot.interval=100ms");
        try (var forbidden = apps.start(pilot, "consenso.autopilot.founding=false")) {
            Apps.eventually(
                    () -> assertThat(Apps.replica(forbidden, "tally").advice().orElse(""))
                            .contains("may not found"));
            assertThat(Apps.isReady(forbidden)).isFalse();
        }
        assertThat(Apps.add(apps.start(pilot), 1)).isEqualTo(1);
    }

    @Test
    void aWitnessKeepsTheMajority() {
        var all = IDS.stream()
                .map(id -> apps.start(Tally.class, member(id), "consenso.witnesses=c"))
                .toList();
        Apps.add(all.get(0), 1);
        Apps.add(all.get(1), 1);
        Apps.eventually(() -> assertThat(all).allMatch(Apps::isReady));

        all.get(0).close();

        assertThat(Apps.replica(all.get(2), "tally").isWitness()).isTrue();
        assertThat(Apps.add(all.get(1), 1)).isEqualTo(3);
    }

    @ReplicatedGroup("renamed")
    static class Renamed extends Tally {}

    @Test
    void aRenamedGroupDoesNotBeginEmptyByAccident() {
        try (var before = apps.start(Tally.class, alone())) {
            Apps.add(before, 5);
        }

        assertThat(apps.failure(Renamed.class, alone()))
                .contains("[tally]", "[renamed] would begin empty", "@ReplicatedGroup(\"tally\")");
        try (var givenUp = apps.start(Renamed.class, alone(), "consenso.retired-groups=tally")) {
            assertThat(Apps.add(givenUp, 1)).isEqualTo(1);
        }
        assertThat(Apps.add(apps.start(Tally.class, alone()), 1)).isEqualTo(6);
    }

    @ReplicatedGroup("tally")
    static class ReadsTooMuch extends Tally {
        @Override
        public void restore(InputStream in) throws IOException {
            throw new EOFException();
        }
    }

    @ReplicatedGroup("tally")
    static class ParsesWrongly extends Tally {
        @Override
        public void restore(InputStream in) {
            throw new NumberFormatException("no number");
        }
    }

    @Test
    void aRestoreThatThrowsIsNotBlamedOnTheProperties() {
        try (var before = apps.start(Tally.class, alone())) {
            Apps.add(before, 5);
            Apps.replica(before, "tally").checkpoint().join();
        }

        assertThat(apps.failure(ReadsTooMuch.class, alone()))
                .contains("EOFException", "restore()", "Check that this build")
                .doesNotContain("properties");
        assertThat(apps.failure(ParsesWrongly.class, alone()))
                .contains("no number", "restore()")
                .doesNotContain("properties");
    }

    @Test
    void aFailedStartSaysWhyAndLeavesNoThreadPortOrLock() throws IOException {
        int port = Addresses.parse(address).getPort();
        Set<Thread> before = Thread.getAllStackTraces().keySet();
        try (ServerSocket taken = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
            assertThat(apps.failure(Tally.class, alone()))
                    .contains("cannot listen on", ":" + taken.getLocalPort(), "Stop the process");
        }
        try (var running = apps.start(Tally.class, alone())) {
            Apps.add(running, 1);
            assertThat(Thread.getAllStackTraces().keySet())
                    .as("keeps the JVM alive")
                    .anyMatch(thread -> !before.contains(thread) && !thread.isDaemon());
            assertThat(apps.failure(Tally.class, alone()))
                    .contains("consenso.data", "Stop the node or the tool that uses it", "@InMemoryConsenso");
        }
        assertThat(apps.failure(Tally.class, alone(), "consenso.id=b", "consenso.members=b=" + address))
                .contains("consenso.data", "the id of the peer");
        assertThat(apps.failure(Tally.class, alone(), "consenso.engine=paxos"))
                .contains("cannot start", "raft", "consenso.engine");
        assertThat(apps.failure(Tally.class, alone(), "consenso.members=a=" + address + ",b=" + Apps.address()))
                .contains("cannot start", "consenso.members");
        assertThatThrownBy(() -> apps.start(Tally.class, FailsLate.class, alone()))
                .hasRootCauseMessage("of the application");

        assertThat(Apps.isFree(port)).isTrue();
        Apps.eventually(() -> assertThat(Thread.getAllStackTraces().keySet())
                .filteredOn(thread -> !before.contains(thread)
                        && !thread.getName().startsWith("ForkJoinPool")
                        && !thread.getName().startsWith("CompletableFuture"))
                .isEmpty());
        assertThat(Apps.add(apps.start(Tally.class, alone()), 1)).isEqualTo(2);
    }

    record FailsLate(Replica replica) {
        FailsLate {
            throw new IllegalStateException("of the application");
        }
    }

    static class Customizers {
        // tag::customizer[]
        @Bean
        ReplicaCustomizer version2() {
            return (group, _, options) -> {
                if (group.equals("tally")) {
                    options.version(2);
                }
            };
        }
        // end::customizer[]

        @Bean
        NettyOptionsCustomizer frames() {
            return options -> options.frameBytesMax(20_000_000);
        }

        @Bean
        RocksOptionsCustomizer storage() {
            return options -> options.cluster("customized");
        }
    }

    @Test
    void customizersReachReplicaTransportAndStorage() {
        try (var context = apps.start(Tally.class, Customizers.class, alone())) {
            Apps.eventually(() -> assertThat(
                            context.getBean(Replica.class).status().version().application())
                    .isEqualTo(2));
            assertThat(context.getBean(Node.class).transport().frameBytesMax()).isEqualTo(20_000_000);
        }
        assertThat(apps.failure(Tally.class, alone())).contains("customized");
    }

    @Test
    void theVersionIsThatOfTheApplicationsGroups() {
        try (var context = apps.start(Tally.class, alone(), "consenso.replica.version=2")) {
            Map<String, Replica> groups = context.getBean(Node.class).groups();
            Apps.eventually(() -> assertThat(groups.values())
                    .allMatch(replica -> replica.status().version().library() > 1));

            // It takes effect in a later entry than the version of the library.
            Apps.eventually(
                    () -> assertThat(groups.get("tally").status().version().application())
                            .isEqualTo(2));
            assertThat(groups.get("coordination").status().version().application())
                    .isEqualTo(1);
        }
    }

    static class SeenOptions implements ReplicaCustomizer {
        private final Map<String, ReplicaOptions> byGroup = new ConcurrentHashMap<>();

        @Override
        public void customize(String group, Replica.Builder replica, ReplicaOptions.Builder options) {
            byGroup.put(group, options.build());
        }
    }

    @Test
    void aPropertyLetsRepliesWaitForTheirSeal() {
        try (var context =
                apps.start(Tally.class, SeenOptions.class, alone(), "consenso.replica.reply-after-seal=true")) {
            assertThat(context.getBean(SeenOptions.class).byGroup.values())
                    .isNotEmpty()
                    .allMatch(ReplicaOptions::replyAfterSeal);
        }
    }

    @Test
    void propertiesSetTheRetentionOfTheFeed() {
        try (var context = apps.start(
                Tally.class,
                SeenOptions.class,
                alone(),
                "consenso.replica.consumer-backlog-bytes-max=30GB",
                "consenso.replica.feed-retention=7d",
                "consenso.replica.feed-retention-bytes=20GB")) {
            assertThat(context.getBean(SeenOptions.class).byGroup.values())
                    .isNotEmpty()
                    .allSatisfy(options -> {
                        assertThat(options.feedRetention()).contains(Duration.ofDays(7));
                        assertThat(options.feedRetentionBytes()).isEqualTo(20L << 30);
                        assertThat(options.consumerBacklogBytesMax()).isEqualTo(30L << 30);
                    });
        }
    }

    static class OnlySchema {
        // tag::schema[]
        @Bean
        @ReplicatedGroup("tally")
        Schema<Long, Bytes, Long, Bytes> tallySchema() {
            return Schema.of(Codec.LONG, Codec.LONG);
        }
        // end::schema[]
    }

    @Test
    void aRemoteClientRunsFromTheSameBeansOrFromASchema() {
        var member =
                apps.start(Tally.class, alone(), "consenso.serves-clients=true", "consenso.coordination.lease=10m");
        var same = apps.start(
                Tally.class, alone(), "consenso.client.addresses=" + address, "consenso.coordination.lease=10m");
        var thin = apps.start(OnlySchema.class, "consenso.client.addresses=" + address);

        assertThat(List.of(Apps.add(member, 1), Apps.add(same, 1), Apps.add(thin, 1)))
                .containsExactly(1L, 2L, 3L);
        assertThat(same.getBean(GroupCalls.class)).isInstanceOf(Client.class);
        assertThat(same.getBeanNamesForType(Node.class)).isEmpty();
        Apps.eventually(
                () -> assertThat(thin.getBean(Groups.class).report().status()).isEqualTo("UP"));

        same.getBean(Coordination.class)
                .lock("door")
                .acquire(Duration.ofMinutes(2))
                .join();
        same.close();
        assertThat(member.getBean(Coordination.class)
                        .lock("door")
                        .acquire(Duration.ofMinutes(2))
                        .join()
                        .isHeld())
                .isTrue();

        var stranger = apps.start(Renamed.class, "consenso.client.addresses=" + address);
        Apps.eventually(() -> assertThat(
                        stranger.getBean(Groups.class).report().details().get("problem"))
                .asString()
                .contains("but not [renamed]"));
        assertThat(apps.failure(OnlySchema.class))
                .contains("has a Schema, but no state machine", "consenso.client.addresses");
    }

    @Test
    void aClientSaysThatMembersMustServeIt(CapturedOutput output) {
        apps.start(Tally.class, alone());
        var client = apps.start(Tally.class, "consenso.client.addresses=" + address);

        Apps.eventually(() -> assertThat(output).contains("Members need consenso.serves-clients=true"));
        assertThat(client.getBean(Groups.class).report().status()).isEqualTo("DOWN");
        assertThat(Apps.isReady(client)).isTrue();
    }
}

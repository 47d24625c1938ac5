// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.spring.boot;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.PeerId;
import io.consenso.Standing;
import io.consenso.client.Client;
import io.consenso.runtime.Backup;
import io.consenso.runtime.Node;
import io.consenso.spi.Storage;
import io.consenso.spring.boot.locks.ShedLockAutoConfiguration;
import io.consenso.spring.boot.locks.SpringIntegrationAutoConfiguration;
import io.consenso.storage.rocksdb.RocksStorage;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import java.util.function.Function;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.integration.support.locks.LockRegistry;
import org.springframework.util.FileSystemUtils;

/** Tests what an operator does with an application that has three groups. */
@Tag("process")
class OperationTest {
    private static final List<String> IDS = List.of("a", "b", "c");
    private static final Duration PATIENCE = Duration.ofMinutes(2);

    @RegisterExtension
    final Apps apps = new Apps();

    @TempDir
    Path directory;

    private final String members = Apps.threeMembers();

    @ImportAutoConfiguration({
        ConsensoAutoConfiguration.class,
        ShedLockAutoConfiguration.class,
        SpringIntegrationAutoConfiguration.class
    })
    static class Locks {}

    private List<Object> fixed(String id) {
        return List.of(Tally.class, Locks.class, Apps.member(id, members, directory), "consenso.serves-clients=true");
    }

    private List<Object> steered(String id) {
        return List.of(
                fixed(id),
                "consenso.members=",
                "consenso.autopilot.members=" + members,
                "consenso.autopilot.interval=200ms");
    }

    private List<ConfigurableApplicationContext> startAll(Function<String, List<Object>> member) {
        List<ConfigurableApplicationContext> all = new ArrayList<>(
                IDS.stream().map(id -> apps.start(member.apply(id))).toList());
        Apps.eventually(() -> assertThat(all).allMatch(OperationTest::servesAllGroups));
        return all;
    }

    private static boolean servesAllGroups(ApplicationContext context) {
        return context.getBean(Node.class).groups().values().stream()
                .allMatch(replica -> replica.health().isReady());
    }

    private ConfigurableApplicationContext client(Object... more) {
        return apps.start(Tally.class, Locks.class, "consenso.client.addresses=" + members.replaceAll(".=", ""), more);
    }

    private static Lock lock(ApplicationContext context, String name) {
        return context.getBean(LockRegistry.class).obtain(name);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @Tag("long")
    void aProcessThatStopsDoesNotReleaseTheLockOfAJobThatStillRuns(boolean isRemote) throws InterruptedException {
        String lease = "consenso.coordination.lease=10m";
        var all = startAll(id -> List.of(fixed(id), lease));
        var stopping = isRemote ? client(lease) : all.get(0);
        Lock ofJob = lock(stopping, "export");
        CompletableFuture<Boolean> isHeld = new CompletableFuture<>();
        CompletableFuture<Boolean> mayEnd = new CompletableFuture<>();
        new Thread(() -> {
                    ofJob.lock();
                    isHeld.complete(true);
                    mayEnd.join();
                })
                .start();
        try {
            assertThat(isHeld).succeedsWithin(PATIENCE);

            stopping.close();

            assertThat(lock(all.get(1), "another").tryLock(2, TimeUnit.MINUTES)).isTrue();
            lock(all.get(1), "another").unlock();
            assertThat(lock(all.get(1), "export").tryLock(1, TimeUnit.SECONDS)).isFalse();
        } finally {
            mayEnd.complete(true);
        }
    }

    @Test
    void aMemberThatHasLostOneGroupIsNotReadyUntilItIsReplaced() throws IOException {
        var all = startAll(this::fixed);
        Apps.add(all.getFirst(), 5);
        all.get(2).close();
        // As consenso repair does.
        try (Storage storage = RocksStorage.at(directory.resolve("c")).open(PeerId.of("c"))) {
            storage.removeGroup("tally");
        }

        var c = apps.start(fixed("c"));

        Apps.eventually(() -> assertThat(List.of("coordination", "shedlock"))
                .allMatch(group -> Apps.replica(c, group).health().isReady()));
        assertThat(Apps.isReady(c)).isFalse();
        Apps.eventually(
                () -> assertThat(Apps.replica(all.getFirst(), "tally").admin().replaceStorage(PeerId.of("c")))
                        .succeedsWithin(PATIENCE));
        Apps.eventually(() -> assertThat(Apps.isReady(c)).isTrue());
        assertThat(Apps.add(c, 1)).isEqualTo(6);
    }

    @Test
    void aMemberWithAnEmptyDiskReturnsWhenEveryGroupHasReplacedIt() throws IOException {
        var all = startAll(this::fixed);
        all.get(2).close();
        FileSystemUtils.deleteRecursively(directory.resolve("c"));
        Apps.add(all.getFirst(), 5);
        var c = apps.start(fixed("c"));
        assertThat(Apps.isReady(c)).isFalse();

        for (String group : List.of("coordination", "shedlock", "tally")) {
            Apps.eventually(
                    () -> assertThat(Apps.replica(all.getFirst(), group).admin().replaceStorage(PeerId.of("c")))
                            .succeedsWithin(PATIENCE));
        }

        Apps.eventually(() -> assertThat(Apps.isReady(c)).isTrue());
        assertThat(Apps.add(c, 1)).isEqualTo(6);
    }

    @Test
    void anEmptyMemberDoesNotStopTheRolloutOfANewGroup() throws IOException {
        var all = startAll(this::steered);
        all.get(2).close();
        FileSystemUtils.deleteRecursively(directory.resolve("c"));

        var c = apps.start(steered("c"), MemberTest.Added.class);

        Apps.eventually(() -> assertThat(List.of("coordination", "shedlock", "tally"))
                .allMatch(group -> Apps.replica(c, group).health().isReady()));
        assertThat(Apps.replica(c, "added").standing().phase()).isEqualTo(Standing.Phase.EMPTY);
        Apps.eventually(() -> assertThat(Apps.isReady(c)).isTrue());
    }

    @Test
    void theBackupOfOneGroupIsRestoredBesideEmptyLocks() throws IOException {
        var before = startAll(this::steered);
        Apps.add(before.getFirst(), 5);
        ByteArrayOutputStream backup = new ByteArrayOutputStream();
        try (var client = client()) {
            client.getBean("consenso.tally.calls", Client.class)
                    .admin()
                    .backup(backup)
                    .join();
        }
        before.forEach(ConfigurableApplicationContext::close);
        for (String id : IDS) {
            FileSystemUtils.deleteRecursively(directory.resolve(id));
        }
        try (Storage storage = RocksStorage.at(directory.resolve("a")).open(PeerId.of("a"))) {
            Backup.restore(new ByteArrayInputStream(backup.toByteArray()), storage, "tally", PeerId.of("a"));
        }
        assertThat(apps.failure(fixed("a"))).contains("contains a backup", "consenso.autopilot.members");

        var after = startAll(id -> List.of(
                steered(id),
                "consenso.autopilot.founding=false",
                "consenso.autopilot.new-groups=coordination,shedlock"));

        assertThat(Apps.add(after.get(2), 1)).isEqualTo(6);
    }
}

// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.spring.boot;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Bytes;
import io.consenso.GroupCalls;
import io.consenso.ReadMode;
import io.consenso.coordination.service.Coordination;
import io.consenso.spring.boot.OperationTest.Locks;
import io.consenso.spring.integration.ConsensoLeaderInitiator;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.LockProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.availability.ApplicationAvailability;
import org.springframework.boot.availability.LivenessState;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;

/** Tests how locks and roles last and end. */
@Tag("process")
class LeasesTest {
    @RegisterExtension
    final Apps apps = new Apps();

    @TempDir
    Path directory;

    private static boolean leadsAll(ApplicationContext context) {
        return context.getBeansOfType(ConsensoLeaderInitiator.class).values().stream()
                .allMatch(initiator -> initiator.getContext().isLeader());
    }

    private static LivenessState liveness(ApplicationContext context) {
        return context.getBean(ApplicationAvailability.class).getState(LivenessState.class, LivenessState.CORRECT);
    }

    private ConfigurableApplicationContext member(String address, String volume) {
        return apps.start(
                Tally.class,
                Locks.class,
                Apps.member("a", "a=" + address, directory.resolve(volume)),
                "consenso.serves-clients=true");
    }

    @Test
    void aPropertyKeepsTheLocksOfShedLockAlive() {
        var app = apps.start(Locks.class, "consenso.local=true", "consenso.shedlock.keep-alive=on");
        var job = new LockConfiguration(Instant.now(), "job", Duration.ofMillis(600), Duration.ZERO);
        GroupCalls group = Apps.replica(app, "shedlock");
        // On a busy machine, a lock may end before its first extension.
        Apps.eventually(() -> {
            var lock = app.getBean(LockProvider.class).lock(job);
            assertThat(lock).isPresent();
            long until = untilMillis(group);
            Apps.eventually(() -> assertThat(System.currentTimeMillis()).isGreaterThan(until));
            long extended = untilMillis(group);
            lock.orElseThrow().unlock();
            assertThat(extended).isGreaterThan(until);
        });
    }

    @Test
    void theHealthOfAProcessWithReplicasNamesTheProblemOfItsCoordination() {
        var app = apps.start(Locks.class, "consenso.local=true");
        app.getBean(Coordination.class).closeAsync().join();
        assertThat(app.getBean(Groups.class).report().details())
                .extractingByKey("problem")
                .asString()
                .contains("coordination service is closed");
    }

    private static long untilMillis(GroupCalls group) {
        return group.query(Bytes.ofUtf8("job"), ReadMode.LINEARIZABLE).join().toLong();
    }

    @Test
    @Tag("long")
    void afterTheMembersBeginAgainAClientFollowsOrAsksForARestart() {
        String address = Apps.address();
        var first = member(address, "first");
        List<String> client = List.of("consenso.client.addresses=" + address, "consenso.coordination.lease=2s");
        var ending = apps.start(Locks.class, client, "consenso.leader.roles=import");
        var idle = apps.start(Tally.class, client);
        var following = apps.start(
                Tally.class,
                Locks.class,
                client,
                "consenso.leader.roles=export",
                "consenso.client.follows-new-histories=true");
        Apps.eventually(() -> assertThat(List.of(ending, following)).allMatch(LeasesTest::leadsAll));
        Apps.add(idle, 5);
        Apps.add(following, 5);

        first.close();
        Apps.eventually(() -> assertThat(leadsAll(following)).isFalse());
        assertThat(liveness(ending)).isEqualTo(LivenessState.CORRECT);
        member(address, "second");

        for (var ended : List.of(ending, idle)) {
            Apps.eventually(
                    () -> assertThat(ended.getBean(Groups.class).report().details())
                            .extractingByKey("problem")
                            .asString()
                            .contains("formed again", "Restart the application"));
            assertThat(liveness(ended)).isEqualTo(LivenessState.BROKEN);
        }
        Apps.eventually(() -> assertThat(leadsAll(following)).isTrue());
        assertThat(following.getBean(Groups.class).report().status()).isEqualTo("UP");
        assertThat(Apps.add(following, 1)).isEqualTo(1);
    }

    @Test
    @Tag("long")
    @ExtendWith(OutputCaptureExtension.class)
    void rolesLocksAndClientsShareTheShutdownTimeout(CapturedOutput output) {
        String address = Apps.address();
        var member = member(address, "first");
        var client = apps.start(
                Locks.class,
                "consenso.client.addresses=" + address,
                "consenso.coordination.lease=10m",
                "consenso.request-timeout=10m",
                "consenso.shutdown-timeout=600ms",
                "consenso.leader.roles=a,b,c,d,e,f");
        Apps.eventually(() -> assertThat(leadsAll(client)).isTrue());
        member.close();
        // An initiator that still waited for the group would give up its role with a warning.
        client.getBeansOfType(ConsensoLeaderInitiator.class)
                .values()
                .forEach(initiator -> initiator.setReleaseTimeout(Duration.ofMinutes(10)));
        assertThat(CompletableFuture.runAsync(client::close)).succeedsWithin(Duration.ofMinutes(1));
        assertThat(output.getAll()).doesNotContain("Giving up the role");
    }
}

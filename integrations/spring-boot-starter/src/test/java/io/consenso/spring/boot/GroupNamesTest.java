// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.spring.boot;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Schema;
import io.consenso.coordination.service.Coordination;
import io.consenso.runtime.Node;
import io.consenso.spring.boot.locks.ShedLockAutoConfiguration;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.LockProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.annotation.Bean;

/** Tests groups of the application that have the names of the starter's groups. */
@Tag("slow")
class GroupNamesTest {
    @RegisterExtension
    final Apps apps = new Apps();

    @ImportAutoConfiguration({ConsensoAutoConfiguration.class, ShedLockAutoConfiguration.class})
    static class WithShedLock {}

    @ReplicatedGroup("coordination")
    static class OwnCoordination extends Tally {}

    @ReplicatedGroup("shedlock")
    static class OwnShedLock extends Tally {}

    @Test
    void aCollisionNamesThePropertyThatEndsIt() {
        assertThat(apps.failure(OwnCoordination.class)).contains("consenso.coordination.group");
        assertThat(apps.failure(OwnShedLock.class, WithShedLock.class)).contains("consenso.shedlock.group");
        assertThat(apps.failure("consenso.coordination.group=${NO_SUCH}")).contains("with consenso.coordination.group");
    }

    static class OwnSchema {
        @Bean
        @ReplicatedGroup("coordination")
        Schema<?, ?, ?, ?> schema() {
            return new Tally().schema();
        }
    }

    @Test
    @ExtendWith(OutputCaptureExtension.class)
    void aSchemaWithTheNameIsOnlyLogged(CapturedOutput log) {
        apps.start(OwnSchema.class);

        assertThat(log).contains("'schema'", "consenso.coordination.group");
    }

    @Test
    void theGroupsOfTheStarterGiveWay() {
        var app = apps.start(
                OwnCoordination.class,
                OwnShedLock.class,
                WithShedLock.class,
                "consenso.coordination.group=locks",
                "consenso.shedlock.group=jobs");
        var job = new LockConfiguration(Instant.now(), "job", Duration.ofHours(1), Duration.ZERO);

        assertThat(app.getBean(Node.class).groups()).containsOnlyKeys("coordination", "shedlock", "locks", "jobs");
        assertThat(app.getBean(LockProvider.class).lock(job)).isPresent();
        assertThat(app.getBean(Coordination.class)
                        .lock("door")
                        .acquire(Duration.ofMinutes(2))
                        .join()
                        .isHeld())
                .isTrue();
    }

    @Test
    @Tag("process")
    void aMemberRefusesToLeaveItsLocksBehind(@TempDir Path directory) {
        List<String> member = Apps.member("a", "a=" + Apps.address(), directory);
        apps.start(member).close();

        assertThat(apps.failure(member, "consenso.coordination.group=locks"))
                .contains("consenso.coordination.group", "consenso.retired-groups=coordination");
        apps.start(member, "consenso.coordination.group=locks", "consenso.retired-groups=coordination")
                .close();
        assertThat(apps.failure(member, "consenso.retired-groups=coordination"))
                .contains("consenso.coordination.group");
    }

    @Test
    @Tag("process")
    void aMemberRefusesToReturnToTheDefaultName(@TempDir Path directory) {
        List<String> member = Apps.member("a", "a=" + Apps.address(), directory);
        apps.start(WithShedLock.class, member, "consenso.shedlock.group=jobs").close();

        assertThat(apps.failure(WithShedLock.class, member))
                .contains("consenso.shedlock.group", "consenso.retired-groups=jobs");
    }
}

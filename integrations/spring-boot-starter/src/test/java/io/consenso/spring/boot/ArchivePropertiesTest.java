// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.spring.boot;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.partitions.Partitions;
import io.consenso.runtime.Replica;
import io.consenso.runtime.ReplicaOptions;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

class ArchivePropertiesTest {
    @RegisterExtension
    final Apps apps = new Apps();

    @TempDir
    Path directory;

    static class SeenOptions implements ReplicaCustomizer, PartitionsCustomizer {
        private final Map<String, ReplicaOptions> byName = new ConcurrentHashMap<>();

        @Override
        public void customize(String group, Replica.Builder replica, ReplicaOptions.Builder options) {
            byName.put(group, options.build());
        }

        @Override
        public void customize(String name, Partitions.Builder partitions, ReplicaOptions.Builder options) {
            byName.put(name, options.build());
        }
    }

    @Test
    void groupsAndPartitionsOfAMemberGetTheArchive() {
        assertThat(options(
                        member(),
                        "consenso.archive.retention=30d",
                        "consenso.archive.interval=2s",
                        "consenso.archive.backlog-bytes-max=3GB"))
                .containsKeys("tally", "orders")
                .allSatisfy((_, options) -> {
                    assertThat(options.archive())
                            .contains(directory.resolve("archive").toString());
                    assertThat(options.archiveRetention()).isEqualTo(Duration.ofDays(30));
                    assertThat(options.archiveInterval()).isEqualTo(Duration.ofSeconds(2));
                    assertThat(options.archiveBacklogBytesMax()).isEqualTo(3L << 30);
                });
    }

    @Test
    void anArchiveThatFailsShowsInTheHealthOfAMemberThatStaysUp() {
        try (var context =
                apps.start(Tally.class, member(), "consenso.archive.location=" + directory.resolve("no/such"))) {
            Apps.eventually(() -> {
                HealthReport report = context.getBean(Groups.class).report();
                assertThat(report.details().toString()).contains("cannot archive the log");
                assertThat(report.status()).isEqualTo("UP");
            });
        }
    }

    @Test
    void replicasInMemoryGetNone() {
        assertThat(options("consenso.local=true"))
                .containsKeys("tally", "orders")
                .allSatisfy((_, options) -> assertThat(options.archive()).isEmpty());
    }

    @Test
    void mistakesFailTheStart() {
        assertThat(apps.failure(Tally.class, member(), "consenso.archive.location=tape://a"))
                .contains("consenso.archive.location", "tape");
        assertThat(apps.failure(Tally.class, member(), "consenso.archive.retention=3600"))
                .contains("has no unit");
        assertThat(apps.failure(Tally.class, member(), "consenso.archive=" + directory))
                .contains("consenso.archive");
    }

    @Test
    void anApplicationKeepsVariablesOfItsOwn() {
        assertThat(options(Apps.variables(Map.of("CONSENSO_LOCATION", "Berlin", "CONSENSO_RETENTION", "3"))))
                .isNotEmpty();
    }

    private List<String> member() {
        return Apps.member("a", "a=" + Apps.address(), directory);
    }

    private Map<String, ReplicaOptions> options(Object... settings) {
        try (var context = apps.start(
                Tally.class,
                PartitionsTest.Orders.class,
                SeenOptions.class,
                "consenso.partitions=1",
                "consenso.copies=1",
                "consenso.archive.location=" + directory.resolve("archive"),
                settings)) {
            return context.getBean(SeenOptions.class).byName;
        }
    }
}

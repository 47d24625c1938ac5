// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.spring.boot;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.runtime.ReplicaOptions;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.springframework.context.annotation.Bean;

@Tag("process")
class VersionPropertiesTest {
    @RegisterExtension
    final Apps apps = new Apps();

    static class Seen {
        final Map<String, List<Object>> versions = new HashMap<>();

        private void note(String name, ReplicaOptions options) {
            versions.put(name, List.of(options.version(), options.oldestVersion(), options.autoRaiseVersion()));
        }

        @Bean
        ReplicaCustomizer ofGroups() {
            return (group, _, options) -> note(group, options.build());
        }

        @Bean
        PartitionsCustomizer ofPartitions() {
            return (name, _, options) -> note(name, options.build());
        }
    }

    @Test
    void theVersionsApplyToTheApplicationAndTheSwitchToAllGroups() {
        var app = apps.start(
                Tally.class,
                PartitionsTest.Orders.class,
                Seen.class,
                "consenso.partitions=1",
                "consenso.replica.version=3",
                "consenso.replica.oldest-version=2",
                Apps.variables(Map.of("CONSENSO_REPLICA_AUTO_RAISE_VERSION", "off")));

        assertThat(app.getBean(Seen.class).versions)
                .containsEntry("tally", List.of(3, 2, false))
                .containsEntry("orders", List.of(3, 2, false))
                .containsEntry("coordination", List.of(1, 1, false));
        assertThat(Apps.add(app, 1)).isEqualTo(1);
    }

    @Test
    void anOldestVersionAboveTheNewestIsRefused() {
        assertThat(apps.failure(Tally.class, "consenso.replica.oldest-version=2"))
                .contains("oldestVersion");
    }

    @Test
    void anOlderLibraryVersionIsRefused() {
        assertThat(apps.failure(Tally.class, "consenso.replica.library-version=5"))
                .contains("libraryVersion must be");
    }
}

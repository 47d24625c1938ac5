// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Tag("process")
@Timeout(180)
class EventCommandTest {
    @Test
    void skipsOneEventOfOnePartition(@TempDir Path directory) throws IOException {
        try (PartitionedNodes nodes = new PartitionedNodes(directory)) {
            nodes.machine = RemoveConsumerTest.Echo::new;
            nodes.found("a", "b", "c");
            for (String id : List.of("a", "b", "c")) {
                nodes.on(id).typed(RemoveConsumerTest.SCHEMA).consumeAll("hook", _ -> {
                    throw new IOException("answered 422");
                });
            }
            nodes.await(0, "show-event hook @a", "fails at no event");
            nodes.writeValues("a");
            List<String> before = offeredSkips(nodes);
            assertThat(nodes.run(0, "show-event hook @b --json")).contains("answered 422", "\"event\":");
            assertThat(nodes.run(0, "show-event hook @c --group=orders.2-of-4")).contains("event: ", before.get(2));
            assertThat(nodes.run(1, before.get(2) + " @a --group=orders.1-of-4"))
                    .contains("nothing is skipped");

            assertThat(nodes.await(0, before.get(2) + " @a"))
                    .contains(before.get(2).replace("skip-event hook", "has skipped the event"));
            List<String> after = offeredSkips(nodes);
            assertThat(after)
                    .contains(before.get(0), before.get(1), before.get(3))
                    .doesNotContain(before.get(2));
            assertThat(nodes.run(1, before.get(2) + " @a")).contains("nothing is skipped");
            assertThat(offeredSkips(nodes)).isEqualTo(after);
            assertThat(nodes.run(1, "show-event other @a")).contains("no consumer other, only [hook]");
            assertThat(nodes.run(2, "skip-event hook next @a")).contains("not a position");
        }
    }

    private static List<String> offeredSkips(PartitionedNodes nodes) {
        return nodes.await(0, "show-event hook @a", "0-of-4: to", "1-of-4: to", "2-of-4: to", "3-of-4: to")
                .lines()
                .filter(line -> line.contains("skip-event"))
                .map(line -> line.substring(line.indexOf("skip-event")))
                .toList();
    }
}

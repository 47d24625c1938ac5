// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.cli;

import io.consenso.EventPosition;
import io.consenso.cli.internal.RemotePartitions;
import io.consenso.cli.internal.RemotePartitions.Outcome;
import io.consenso.cli.internal.ShownEvent;
import io.consenso.client.Admin;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullUnmarked;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** Shows or skips the event at which a named consumer fails. */
@NullUnmarked // picocli fills the fields
abstract class EventCommand extends GroupCommand {
    @Parameters(index = "0", paramLabel = "CONSUMER", description = "The name of the consumer.")
    String consumer;

    List<Outcome<List<ShownEvent>>> askAll(RemotePartitions partitions, Findings failed) {
        var outcomes = partitions.onEach(PARTITIONS_AT_ONCE, admin -> ShownEvent.ask(admin, consumer));
        outcomes.forEach(failed::addFailure);
        return outcomes;
    }

    @Command(name = "show-event", description = "Prints the event at which a named consumer fails.")
    static final class Show extends EventCommand {
        @Override
        int run(Admin admin) {
            List<ShownEvent> events = ShownEvent.ask(admin, consumer);
            return print(events.isEmpty() ? none() : events.getFirst().lines(), events);
        }

        @Override
        int runOnAll(RemotePartitions partitions) {
            Findings failed = new Findings();
            var outcomes = askAll(partitions, failed);
            List<String> lines = new ArrayList<>(failed.lines());
            for (var outcome : outcomes) {
                for (ShownEvent event : outcome.value().orElse(List.of())) {
                    event.lines().forEach(line -> lines.add(outcome.group() + ": " + line));
                }
            }
            print(lines.isEmpty() ? none() : lines, rowsOf(outcomes));
            return failed.isEmpty() ? 0 : Consenso.FAILED;
        }

        private List<String> none() {
            return List.of("the consumer " + consumer + " fails at no event");
        }
    }

    @NullUnmarked // picocli fills the fields
    @Command(name = "skip-event", description = "Lets a named consumer continue after the event at which it fails.")
    static final class Skip extends EventCommand {
        @Parameters(index = "1", paramLabel = "POSITION", description = "The position that show-event prints.")
        private String position;

        @Override
        int run(Admin admin) {
            admin.skipEvent(consumer, EventPosition.parse(position)).join();
            return print(
                    "the consumer " + consumer + " has skipped the event " + position, Map.of("skipped", position));
        }

        /** The position has the id of its partition. */
        @Override
        int runOnAll(RemotePartitions partitions) {
            String wanted = EventPosition.parse(position).toString();
            Findings failed = new Findings();
            for (var outcome : askAll(partitions, failed)) {
                if (outcome.value().orElse(List.of()).stream()
                        .anyMatch(event -> event.position().equals(wanted))) {
                    return run(partitions.admin(outcome.number()));
                }
            }
            throw new IllegalStateException("no partition reports that " + consumer + " fails at " + wanted
                    + ", so nothing is skipped" + (failed.isEmpty() ? "" : "; " + String.join("; ", failed.lines())));
        }
    }
}

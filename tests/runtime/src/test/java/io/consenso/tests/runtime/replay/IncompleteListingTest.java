// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.replay;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Bytes;
import io.consenso.Command;
import io.consenso.StateMachine;
import io.consenso.runtime.internal.history.commandlog.CommandReader;
import io.consenso.runtime.internal.history.commandlog.LogNotices;
import io.consenso.runtime.internal.history.commandlog.LogSource;
import io.consenso.runtime.internal.history.commandlog.LoggedCommand;
import io.consenso.runtime.internal.history.store.Archive;
import io.consenso.runtime.internal.history.store.Moment;
import io.consenso.spi.ArchiveStore;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Reads the commands from a server that ends some listings early, as SeaweedFS does among delete markers. */
class IncompleteListingTest extends ArchivedGroupTest implements LogNotices {
    private final List<String> problems = new ArrayList<>();

    @BeforeEach
    void archiveCommandsAroundASnapshot() {
        start(Echo::new);
        send("before");
        snapshot();
        send("after");
        simulation.run(Duration.ofMinutes(2));
    }

    @Test
    void theLogAfterTheOldestSnapshotIsFound() throws IOException {
        assertThat(commandsWithout(".*/log/.*/0+1")).containsExactly("after");
        assertThat(problems).isEmpty();
    }

    @Test
    void anUnlistedLogIsReported() throws IOException {
        assertThat(commandsWithout(".*/log/.*")).isEmpty();
        assertThat(problems).singleElement().asString().contains("are missing");
    }

    @Test
    void anUnlistedHistoryIsReportedWithAndWithoutAHeartbeat() throws IOException {
        assertThat(commandsWithout(".*/(log|snapshots)/.*")).isEmpty();
        assertThat(commandsWithout(".*/(log/|snapshots/|heartbeat).*")).isEmpty();
        assertThat(problems).hasSize(2).allMatch(problem -> problem.contains("the listing is incomplete"));
    }

    private List<String> commandsWithout(String hidden) throws IOException {
        try (ArchiveStore store = ArchiveStore.open(archive.toString())) {
            LogSource source = LogSource.archived(
                    new Archive(new Hiding(store, hidden)), cluster.name(), Optional.empty(), Moment.LATEST, 1 << 20);
            CommandReader reader = new CommandReader(source, Moment.parse("0"), Moment.LATEST, this);
            reader.findEnd();
            List<String> commands = new ArrayList<>();
            for (LoggedCommand command = reader.next(); command != null; command = reader.next()) {
                commands.add(command.payload().toUtf8());
            }
            return commands;
        }
    }

    @Override
    public void note(String text) {}

    @Override
    public void incomplete(String text) {
        problems.add(text);
    }

    /** Hides the objects whose keys match, and the listings that start at such a key. */
    private record Hiding(ArchiveStore store, String hidden) implements ArchiveStore {
        @Override
        public List<String> list(String prefix, String after, int countMax) throws IOException {
            return after.matches(hidden) ? List.of() : store.list(prefix, after, countMax);
        }

        @Override
        public Optional<Bytes> get(String key) throws IOException {
            return key.matches(hidden) ? Optional.empty() : store.get(key);
        }

        @Override
        public void put(String key, Bytes content) {
            throw new UnsupportedOperationException();
        }

        @Override
        public void delete(String key) {
            throw new UnsupportedOperationException();
        }
    }

    private static final class Echo implements StateMachine {
        @Override
        public Bytes apply(Command command) {
            return command.payload();
        }

        @Override
        public Bytes query(Bytes query) {
            return query;
        }

        @Override
        public Snapshot snapshot() {
            return Bytes.ofLong(0)::writeTo;
        }

        @Override
        public void restore(InputStream in) throws IOException {
            in.skipNBytes(Long.BYTES);
        }
    }
}

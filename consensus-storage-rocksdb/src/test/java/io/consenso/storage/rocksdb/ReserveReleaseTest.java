// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb;

import static io.consenso.internal.disk.SpaceState.ENOUGH;
import static io.consenso.internal.disk.SpaceState.LOW;
import static io.consenso.internal.disk.SpaceState.RELEASED;
import static io.consenso.internal.disk.SpaceState.SCARCE;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.consenso.internal.disk.SpaceState;
import io.consenso.storage.rocksdb.internal.space.SpaceBudget;
import io.consenso.storage.rocksdb.internal.space.SpaceBudget.Use;
import io.consenso.storage.rocksdb.internal.space.Volume;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;

/** Tests the budget of a simulated volume, whose reserve is 64 MiB. */
final class ReserveReleaseTest {
    private static final long MIB = 1 << 20;

    private final AtomicLong free = new AtomicLong();
    private final SpaceBudget budget = new SpaceBudget(
            "a", new Volume(() -> 1024 * MIB, free::get), RocksStorage.spaceLimits(RocksOptions.defaults()));

    @TempDir
    private Path directory;

    @BeforeEach
    void acceptReleases() {
        budget.acceptReleases(directory);
    }

    private SpaceState stateWith(long freeMebibytes) {
        free.set(freeMebibytes * MIB);
        return budget.measure();
    }

    /** The claim is 1.25 times the compactions. */
    private void setStates(long storedMebibytes, long compactionMebibytes) {
        budget.setStates(new SpaceBudget.States(storedMebibytes * MIB, 0, compactionMebibytes * MIB));
    }

    private Path request() throws IOException {
        return Files.createFile(directory.resolve("USE-RESERVE"));
    }

    @Test
    void commandsLeaveTheClaimOfTheStatesFree() {
        setStates(500, 80);

        assertThat(stateWith(300)).isEqualTo(ENOUGH);
        assertThat(stateWith(164)).isEqualTo(SCARCE);
        assertThat(stateWith(163)).isEqualTo(LOW);
    }

    @Test
    void eachRequestReleasesHalfOfTheRestUntilSpaceReturns() throws IOException {
        assertThat(stateWith(60)).isEqualTo(LOW);
        assertThat(budget.awaitsDeletions()).isFalse();

        Path request = request();
        assertThat(stateWith(60)).isEqualTo(RELEASED);
        assertThat(request).doesNotExist();
        assertThat(budget.awaitsDeletions()).isTrue();
        assertThat(stateWith(29)).isEqualTo(LOW);

        request();
        assertThat(stateWith(29)).isEqualTo(RELEASED);

        assertThat(stateWith(128)).isEqualTo(SCARCE);
        assertThat(budget.awaitsDeletions()).isFalse();
        assertThat(stateWith(60)).isEqualTo(LOW);
    }

    @Test
    void oneRequestIsEnoughWhateverTheClaimAndTheCompactionsTake() throws IOException {
        budget.setStates(new SpaceBudget.States(400 * MIB, 40 * MIB, 480 * MIB));
        assertThat(stateWith(640)).isEqualTo(LOW);

        request();
        assertThat(stateWith(640)).isEqualTo(RELEASED);
        setStates(400, 520);
        assertThat(stateWith(600)).as("after a flush").isEqualTo(RELEASED);

        long afterCompaction = 600 - budget.roomFor(Use.MANUAL_COMPACTION) / MIB;
        assertThat(afterCompaction).isLessThan(100);
        assertThat(stateWith(afterCompaction)).isEqualTo(RELEASED);
    }

    @Test
    void aRequestBeforeTheStatesOpenIsEnoughToo() throws IOException {
        request();
        assertThat(stateWith(600)).isEqualTo(SCARCE);

        setStates(400, 480);
        budget.onStateOpened();

        assertThat(stateWith(600)).isEqualTo(RELEASED);
    }

    @Test
    void commandsThatAddDataGetOnlyTheAllowance() throws IOException {
        setStates(400, 480);
        request();
        assertThat(stateWith(600)).isEqualTo(RELEASED);

        setStates(410, 490);
        budget.setLogBytes(12 * MIB);
        assertThat(stateWith(578)).isEqualTo(RELEASED);
        setStates(411, 491);
        assertThat(stateWith(577)).isEqualTo(LOW);

        setStates(311, 491);
        assertThat(stateWith(577)).as("after a sweep").isEqualTo(RELEASED);
        setStates(371, 551);
        assertThat(stateWith(617))
                .as("with fewer rows, which need a larger compaction")
                .isEqualTo(LOW);
    }

    @Test
    void theAllowanceStaysIfAMigrationTakesTheSpaceThatHasReturned() throws IOException {
        setStates(400, 80);
        request();
        assertThat(stateWith(400)).isEqualTo(SCARCE);

        setStates(636, 80);
        assertThat(stateWith(164)).isEqualTo(RELEASED);
        setStates(650, 94);
        assertThat(stateWith(140)).isEqualTo(RELEASED);
    }

    @ParameterizedTest
    @ValueSource(strings = {"use-reserve", "USE-RESERVE.txt", "Use_Reserve.TXT"})
    void otherSpellingsWork(String name) throws IOException {
        Path request = Files.createFile(directory.resolve(name));

        assertThat(stateWith(60)).isEqualTo(RELEASED);
        assertThat(request).doesNotExist();
    }

    @Test
    void aSimilarFileStaysAndIsReportedOnce() throws IOException {
        Path similar = Files.createFile(directory.resolve("USE-RESERVE.off"));
        Logger logger = (Logger) LoggerFactory.getLogger(RocksStorage.class);
        Level level = logger.getLevel();
        ListAppender<ILoggingEvent> log = new ListAppender<>();
        log.start();
        logger.setLevel(Level.WARN);
        logger.addAppender(log);
        try {
            assertThat(stateWith(100)).isEqualTo(SCARCE);
            assertThat(stateWith(100)).isEqualTo(SCARCE);
        } finally {
            logger.detachAppender(log);
            logger.setLevel(level);
        }

        assertThat(similar).exists();
        assertThat(log.list)
                .map(ILoggingEvent::getFormattedMessage)
                .singleElement()
                .asString()
                .contains("ignores USE-RESERVE.off")
                .endsWith("named USE-RESERVE");
    }
}

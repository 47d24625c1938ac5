// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.state;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.consenso.Codec;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

@Tag("process") // waits for the disk
class WritesDuringScanTest {
    private static final Table<Long, Long> PAY = Table.of("pay", Long.class, Codec.LONG);
    private static final TableIndex<Long, Long, Long> BY_PAY = PAY.index("by-pay", Long.class, pay -> pay);

    private Builds builds;

    @BeforeEach
    void begin(@TempDir Path directory) {
        builds = new Builds(directory);
    }

    @AfterEach
    void close() {
        builds.close();
    }

    private static ScriptedMachine payroll() {
        return Builds.machine(List.of(PAY), List.of(BY_PAY));
    }

    private ScriptedMachine filled() throws IOException {
        ScriptedMachine machine = builds.open(payroll());
        machine.run(tables -> List.of(1L, 2L, 3L).forEach(id -> tables.put(PAY, id, 10 * id)));
        return machine;
    }

    private static void add(long amount, Range<Long, Long> range, Tables tables) {
        tables.scan(range).forEach(row -> tables.put(PAY, row.getKey(), row.getValue() + amount));
    }

    private static List<Long> values(TableReader tables) {
        return tables.scan(PAY.all()).map(Map.Entry::getValue).toList();
    }

    @Test
    void eachScanSeesEarlierWritesAndReturnsEachRowOnceAlsoOnANewDisk() throws IOException {
        for (ScriptedMachine machine : List.of(filled(), builds.stream(filled(), payroll()))) {
            machine.run(tables -> {
                tables.put(PAY, 4L, 40L);
                add(15, BY_PAY.all().skipLaterWrites().below(99L), tables);
                add(-1, BY_PAY.all().skipLaterWrites().descending(), tables);
                assertThat(values(tables)).containsExactly(24L, 34L, 44L, 54L);
            });
        }
    }

    @Test
    void skipsRowsThatAreInsertedOrChangedAhead() throws IOException {
        filled().run(tables -> {
            tables.scan(PAY.all().skipLaterWrites()).forEach(row -> tables.put(PAY, row.getKey() + 2, row.getValue()));
            assertThat(values(tables)).containsExactly(10L, 20L, 10L, 20L);
        });
    }

    @Test
    void aPlainScanKeepsItsOutcomeAndWarnsOnce() throws IOException {
        ScriptedMachine machine = filled();
        var logger = (Logger) LoggerFactory.getLogger(RocksStateMachine.class);
        Level before = logger.getLevel();
        ListAppender<ILoggingEvent> log = new ListAppender<>();
        log.start();
        logger.setLevel(Level.WARN);
        logger.addAppender(log);
        try {
            machine.run(tables -> add(-1, BY_PAY.all(), tables));
            assertThat(log.list).noneMatch(event -> event.getFormattedMessage().contains("pay#by-pay"));
            machine.run(tables -> add(15, BY_PAY.all().below(50L), tables));
            machine.run(tables -> assertThat(values(tables)).containsExactly(54L, 64L, 59L));
            assertThat(log.list)
                    .filteredOn(event -> event.getFormattedMessage().contains("pay#by-pay"))
                    .hasSize(1);
        } finally {
            logger.detachAppender(log);
            logger.setLevel(before);
        }
    }
}

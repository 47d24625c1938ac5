// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.change;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Bytes;
import io.consenso.Codec;
import io.consenso.CommandContext;
import io.consenso.PeerId;
import io.consenso.Schema;
import io.consenso.runtime.Backup;
import io.consenso.storage.rocksdb.state.MigrationStep;
import io.consenso.storage.rocksdb.state.RocksStateMachine;
import io.consenso.storage.rocksdb.state.Table;
import io.consenso.storage.rocksdb.state.TableIndex;
import io.consenso.storage.rocksdb.state.TableLoader;
import io.consenso.storage.rocksdb.state.Tables;
import io.consenso.tests.runtime.fixture.ClusterTest;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests a build on RocksDB that has deleted the conversion of its table and the step of its index. */
@Tag("slow")
class OldestVersionOnDiskTest extends ClusterTest<OldestVersionOnDiskTest.Numbers> {
    private static final Codec<Long> DECIMAL =
            Codec.of(number -> number.toString().getBytes(UTF_8), bytes -> Long.valueOf(new String(bytes, UTF_8)));

    private final List<Numbers> created = new ArrayList<>();

    /** Stores a number, and replies with all of them. Version 2 sorts them by an index. */
    static final class Numbers extends RocksStateMachine<String, Bytes, String, Bytes> {
        private final Table<String, Long> table;
        private final List<TableIndex<?, String, Long>> indexes;
        private final boolean migrates;

        Numbers(Table<String, Long> table, List<TableIndex<?, String, Long>> indexes, boolean migrates) {
            super(Schema.of(Codec.UTF8, Codec.UTF8), List.of(table), List.copyOf(indexes));
            this.table = table;
            this.indexes = indexes;
            this.migrates = migrates;
        }

        @Override
        protected List<MigrationStep> migrationSteps() {
            return migrates ? List.of(MigrationStep.index(2, indexes.getFirst())) : List.of();
        }

        @Override
        protected String apply(String number, Tables tables, CommandContext<String, Bytes> context) {
            tables.put(table, number, Long.valueOf(number));
            return tables.scan(
                            tables.version() < 2
                                    ? table.all()
                                    : indexes.getFirst().all())
                    .map(Map.Entry::getKey)
                    .collect(Collectors.joining(" "));
        }

        @Override
        protected void readSnapshot(InputStream in, TableLoader tables) throws IOException {
            new String(in.readAllBytes(), UTF_8).lines().forEach(line -> tables.put(table, line, Long.valueOf(line)));
        }
    }

    @Override
    public Numbers machine(PeerId peer) {
        int oldest = options.build().oldestVersion();
        int version = options.build().version();
        Table<String, Long> table = Table.of("numbers", Codec.UTF8, oldest == 1 ? DECIMAL : Codec.LONG);
        if (oldest < version) {
            table = table.convertedIn(2, Codec.LONG, (_, value) -> value, (_, value) -> value);
        }
        TableIndex<Long, String, Long> index = table.index("by-value", long.class, value -> value);
        var numbers = new Numbers(table, version == 1 ? List.of() : List.of(index), oldest < version);
        created.add(numbers);
        return numbers;
    }

    @Override
    public void forget() {}

    @AfterEach
    void closeMachines() {
        created.forEach(Numbers::close);
    }

    private void restartAll(int oldest, int version) {
        cluster.options(options.oldestVersion(oldest).version(version).build());
        cluster.peers().stream().filter(peer -> node(peer).isUp()).forEach(cluster::crash);
        cluster.peers().forEach(cluster::restart);
        run(6_000);
    }

    private String add(int member, String number) {
        String all = cluster.await(send(cluster.peer(member), number), SOON).toUtf8();
        run(500);
        return all;
    }

    private void assertNewDiskHas9And10() {
        cluster.replaceDisk(cluster.peer(2));
        run(15_000);
        assertThat(cluster.peers()).noneMatch(cluster::isHalted);
        assertThat(add(2, "8")).isEqualTo("8 9 10");
    }

    @Test
    void anOldSnapshotIsRefusedUntilTheFormerBuildHasTakenANewOne() {
        start(3, 1);
        add(1, "10");
        cluster.peers().forEach(this::checkpoint);
        restartAll(1, 2);
        assertThat(add(1, "9")).isEqualTo("9 10");
        restartAll(2, 2);
        assertThat(cluster.halted().values())
                .hasSize(3)
                .allSatisfy(fault -> assertThat(fault).hasMessageContaining("oldestVersion"));

        restartAll(1, 2);
        cluster.peers().forEach(this::checkpoint);
        restartAll(2, 2);
        assertNewDiskHas9And10();
    }

    @Test
    void aNewDiskReplaysTheWholeLogOfAGroupThatNeverHadTheOldVersion() {
        options.oldestVersion(2).version(2);
        start(3, 1);
        add(1, "10");
        add(1, "9");
        assertNewDiskHas9And10();
    }

    @Test
    void aStateIsImportedAtTheOldestVersion() {
        options.oldestVersion(2).version(2);
        prepare(3, 1);
        PeerId first = cluster.peer(1);
        cluster.storage((node, storage) -> {
            try {
                if (node.peer().equals(first)) {
                    Backup.importState(new ByteArrayInputStream("10".getBytes(UTF_8)), storage, GROUP, first, 2);
                }
                return storage;
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });
        cluster.voters(_ -> List.of(first)).joining(others(first)).start();
        runUntil(() -> cluster.leader().isPresent());
        assertThat(add(1, "9")).isEqualTo("9 10");
        for (PeerId peer : others(first)) {
            cluster.await(cluster.changeMembership(first, members -> members.withVoter(peer, "")), SOON);
        }
        assertNewDiskHas9And10();
    }
}

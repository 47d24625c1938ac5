// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.state;

import static io.consenso.storage.rocksdb.state.ScriptedMachine.A;
import static io.consenso.storage.rocksdb.state.ScriptedMachine.B;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.consenso.Bytes;
import io.consenso.Codec;
import io.consenso.ConsensusException;
import io.consenso.Effects;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOError;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.ColumnFamilyOptions;
import org.rocksdb.DBOptions;

class RocksStateMachineTest {
    @TempDir
    Path directory;

    private final List<ScriptedMachine> opened = new ArrayList<>();

    @AfterEach
    void close() {
        opened.forEach(ScriptedMachine::close);
    }

    private ScriptedMachine open(String name, ScriptedMachine machine) throws IOException {
        machine.open(directory.resolve(name));
        opened.add(machine);
        return machine;
    }

    private ScriptedMachine open(String name) throws IOException {
        return open(name, new ScriptedMachine(A, B));
    }

    /** With that option, a get now and then returns an overwritten value. Provoking that takes millions of writes. */
    @Test
    void memPurgeStaysOff(@TempDir Path live) throws IOException {
        var purging = new ScriptedMachine(A) {
            @Override
            protected void tuneTable(Table<?, ?> table, ColumnFamilyOptions options) {
                options.setExperimentalMempurgeThreshold(1);
            }
        };
        purging.open(live);
        purging.close();

        try (Stream<Path> files = Files.list(live)) {
            Path options = files.filter(file -> file.getFileName().toString().startsWith("OPTIONS-"))
                    .findAny()
                    .orElseThrow();
            assertThat(Files.readAllLines(options))
                    .filteredOn(line -> line.contains("mempurge_threshold"))
                    .isNotEmpty()
                    .allMatch(line -> line.contains("=0"));
        }
    }

    @Test
    void aCaptureHasEveryRowAlthoughTheApplicationAsksForAtomicFlushes() throws IOException {
        ScriptedMachine machine = open("live", new ScriptedMachine(A, B) {
            @Override
            protected void tuneDatabase(DBOptions options) {
                options.setAtomicFlush(true);
            }
        });
        byte[] large = new byte[5 << 20];
        new SplittableRandom(1).nextBytes(large);
        for (String round : List.of("1", "2", "3")) {
            machine.run(tables -> tables.put(A, "k", "early"));
            machine.run(tables -> tables.put(B, Bytes.EMPTY, Bytes.wrap(large)));
            assertThat(machine.prepareCapture()).isTrue();
            machine.run(tables -> tables.put(A, "k", round));
            machine.capture(directory.resolve(round));

            assertThat(open(round).rows()).isEqualTo("k=" + round);
        }
    }

    @Test
    void aRejectedCommandLeavesNoChange() throws IOException {
        ScriptedMachine machine = open("live");
        machine.run(tables -> tables.put(A, "stored", "1"));
        machine.view(1).release();
        machine.run(tables -> tables.put(A, "pending", "2"));
        Consumer<Tables> changes = tables -> {
            tables.delete(A, "stored");
            tables.put(A, "pending", "3");
            tables.put(A, "pending", "4");
            tables.put(A, "new", "5");
        };
        assertThatThrownBy(() -> machine.run(changes.andThen(_ -> {
                    throw new ConsensusException.Rejected("no");
                })))
                .isInstanceOf(ConsensusException.Rejected.class);
        assertThatThrownBy(() -> machine.run(ScriptedMachine.UNENCODABLE, changes))
                .isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> machine.run(changes.andThen(
                        tables -> tables.put(B, Bytes.EMPTY, Bytes.wrap(new byte[Tables.COMMAND_BYTES_MAX])))))
                // A command may catch the rejection and store its message, so all builds need the same.
                .hasMessage("a command can write at most 33554432 bytes")
                .isInstanceOfSatisfying(
                        ConsensusException.Rejected.class,
                        rejected -> assertThat(rejected.code()).contains("WRITES_TOO_LARGE"));
        assertThatThrownBy(() -> machine.run(
                        changes.andThen(tables -> tables.put(Table.of("c", Codec.UTF8, Codec.UTF8), "", ""))))
                .hasMessageContaining("not passed to the constructor");
        assertThatThrownBy(() -> machine.run(changes.andThen(_ -> machine.query(Bytes.EMPTY))))
                .hasMessageContaining("cannot run a query");
        assertThat(machine.rows()).isEqualTo("pending=2 stored=1");
    }

    @Test
    void readsAgreeWithASortedMap() throws IOException {
        ScriptedMachine machine = open("live");
        var random = new SplittableRandom(1);
        var model = new TreeMap<String, Bytes>();
        for (int i = 0; i < 1500; i++) {
            machine.run(tables -> {
                Bytes key = key(random);
                if (random.nextInt(3) == 0) {
                    tables.delete(B, key);
                    model.remove(hex(key));
                } else {
                    Bytes value = key(random);
                    tables.put(B, key, value);
                    model.put(hex(key), value);
                }
                compare(tables, model, random);
            });
            if (random.nextInt(30) == 0) {
                TableView view = machine.view(i);
                compare(view, model, random);
                view.release();
            }
        }
    }

    /** The keys have a common start, and differ only after up to twelve further bytes. */
    @Test
    void theLastOfManyBufferedWritesCounts() throws IOException {
        ScriptedMachine machine = open("live", new ScriptedMachine(A, B) {
            @Override
            protected long memoryBytes() {
                return 16 << 20;
            }
        });
        var random = new SplittableRandom(2);
        var model = new TreeMap<String, Bytes>();
        for (int i = 0; i < 10_000; i++) {
            Bytes middle = Bytes.wrap(new byte[3 * random.nextInt(4)]);
            Bytes key = Bytes.concat(List.of(Bytes.ofUtf8("start"), middle, key(random)));
            Bytes value = i % 1000 == 0 ? Bytes.wrap(new byte[20_000]) : Bytes.ofLong(i);
            String count = String.valueOf(i);
            machine.run(tables -> {
                if (random.nextInt(10) == 0) {
                    assertThat(tables.get(B, key)).isEqualTo(Optional.ofNullable(model.get(hex(key))));
                }
                tables.put(A, "count", count);
                if (random.nextInt(3) == 0) {
                    tables.delete(B, key);
                    model.remove(hex(key));
                } else {
                    tables.put(B, key, value);
                    model.put(hex(key), value);
                }
            });
            if (i % 2500 == 2499) {
                machine.run(tables -> assertThat(
                                tables.scan(B.all()).map(row -> Map.entry(hex(row.getKey()), row.getValue())))
                        .containsExactlyElementsOf(model.entrySet()));
                assertThat(machine.rows()).isEqualTo("count=" + i);
            }
        }
    }

    private static void compare(TableReader tables, NavigableMap<String, Bytes> model, SplittableRandom random) {
        Bytes one = key(random);
        Bytes other = key(random);
        assertThat(tables.get(B, one)).isEqualTo(Optional.ofNullable(model.get(hex(one))));
        boolean isPrefix = random.nextBoolean();
        Range<Bytes, Bytes> range = isPrefix ? B.prefix(one) : B.all().from(one).until(other);
        boolean isDescending = random.nextBoolean();
        String lower = hex(one);
        String upper = isPrefix ? lower + "g" : hex(other);
        List<Map.Entry<String, Bytes>> expected = (isDescending ? model.descendingMap() : model)
                .entrySet().stream()
                        .filter(row -> row.getKey().compareTo(lower) >= 0
                                && row.getKey().compareTo(upper) < 0)
                        .toList();
        assertThat(tables.scan(isDescending ? range.descending() : range)
                        .map(row -> Map.entry(hex(row.getKey()), row.getValue()))
                        .toList())
                .isEqualTo(expected);
    }

    private static Bytes key(SplittableRandom random) {
        byte[] key = new byte[random.nextInt(4)];
        for (int i = 0; i < key.length; i++) {
            key[i] = new byte[] {0, 1, 127, -128, -1}[random.nextInt(5)];
        }
        return Bytes.wrap(key);
    }

    private static String hex(Bytes key) {
        return HexFormat.of().formatHex(key.toArray());
    }

    @Test
    void aScanSeesWritesAheadOfIt() throws IOException {
        ScriptedMachine machine = open("live");
        machine.run(tables -> List.of("a", "b", "d").forEach(key -> tables.put(A, key, "old")));
        machine.entryApplied();
        List<String> seen = new ArrayList<>();
        machine.run(tables -> tables.scan(A.all()).forEach(row -> {
            seen.add(row.toString());
            tables.delete(A, row.getKey());
            if (row.getKey().equals("a")) {
                tables.delete(A, "b");
                tables.put(A, "c", "new");
                tables.put(A, "d", "new");
            }
        }));
        assertThat(seen).containsExactly("a=old", "c=new", "d=new");
        assertThat(machine.rows()).isEmpty();
    }

    @Test
    void aViewDoesNotChangeAndWhatEscapesThrows() throws IOException {
        ScriptedMachine machine = open("live");
        var escaped = new AtomicReference<Tables>();
        var escapedScan = new AtomicReference<Stream<?>>();
        machine.run(tables -> {
            tables.put(A, "k", "1");
            escaped.set(tables);
            escapedScan.set(tables.scan(A.all()));
        });
        TableView view = machine.view(7);
        machine.run(tables -> tables.put(A, "k", "2"));
        TableView second = machine.view(8);
        assertThat(view.index()).isEqualTo(7);
        assertThat(ScriptedMachine.rows(view)).isEqualTo("k=1");
        assertThat(view.get(A, "k")).contains("1");
        Stream<?> scan = view.scan(A.all());
        Stream<?> unreleased = second.scan(A.all());
        view.release();
        view.release();

        assertThatThrownBy(() -> escaped.get().put(A, "k", "3")).isInstanceOf(IllegalStateException.class);
        assertThatThrownBy(escapedScan.get()::toList).isInstanceOf(IllegalStateException.class);
        assertThatThrownBy(() -> view.get(A, "k")).isInstanceOf(IllegalStateException.class);
        assertThatThrownBy(scan::toList).isInstanceOf(IllegalStateException.class);
        machine.close();
        assertThatThrownBy(unreleased::toList).isInstanceOf(IllegalStateException.class);
        second.release();
    }

    @Test
    void aCaptureLinksItsTablesAndOpensWithOtherColumnFamilies() throws IOException {
        ScriptedMachine machine = open("live", new ScriptedMachine(A));
        machine.run(tables -> tables.put(A, "k", "1"));
        machine.capture(directory.resolve("first"));
        byte[] captured = machine.canonical();
        machine.run(tables -> tables.put(A, "k", "2"));
        Path table = tableFile("first");
        assertThat(machine.isImmutable(table.getFileName().toString())).isTrue();
        assertThat(Files.isSameFile(table, tableFile("live"))).isTrue();

        ScriptedMachine later = open("first", new ScriptedMachine(B));
        assertThat(later.canonical()).isEqualTo(captured);
        later.run(tables -> tables.put(B, Bytes.EMPTY, Bytes.EMPTY));
        assertThat(later.canonical()).isNotEqualTo(captured);
        later.capture(directory.resolve("second"));
        assertThat(open("second").rows()).isEqualTo("k=1");
    }

    private Path tableFile(String name) throws IOException {
        try (Stream<Path> files = Files.list(directory.resolve(name))) {
            return files.filter(file -> file.toString().endsWith(".sst"))
                    .findFirst()
                    .orElseThrow();
        }
    }

    @Test
    void aDirectoryWithoutItsManifestDoesNotOpenEmpty() throws IOException {
        ScriptedMachine machine = open("live");
        machine.run(tables -> tables.put(A, "k", "1"));
        machine.capture(directory.resolve("copy"));
        Files.delete(directory.resolve("copy/CURRENT"));
        assertThatThrownBy(() -> open("copy")).isInstanceOf(IOException.class);
    }

    @Test
    void damageIsAnErrorEvenIfTheApplicationCatchesIt() throws IOException {
        ScriptedMachine machine = open("live");
        machine.run(tables -> tables.put(A, "k", "1"));
        machine.capture(directory.resolve("copy"));
        try (FileChannel file = FileChannel.open(tableFile("copy"), StandardOpenOption.WRITE)) {
            file.write(ByteBuffer.wrap(new byte[] {-1, -1, -1, -1}), 4);
        }
        assertThatThrownBy(() -> machine.run(tables ->
                        assertThatThrownBy(() -> ScriptedMachine.rows(tables)).isInstanceOf(IOError.class)))
                .isInstanceOf(IOError.class)
                .hasMessageContaining("checksum");
        assertThatThrownBy(() -> machine.run(_ -> {})).isInstanceOf(IOError.class);
        assertThatThrownBy(machine::entryApplied).isInstanceOf(IOError.class);
        assertThatThrownBy(() -> machine.capture(directory.resolve("later"))).isInstanceOf(IOError.class);
    }

    @Test
    void aStreamReplacesAllRowsAndKeepsUnnamedTables() throws IOException {
        ScriptedMachine machine = open("live");
        machine.run(tables -> {
            tables.put(A, "k", "1");
            tables.put(B, Bytes.EMPTY, Bytes.wrap(new byte[5 << 20]));
        });
        var out = new ByteArrayOutputStream();
        var snapshot = machine.snapshot();
        snapshot.writeTo(out);
        snapshot.release();

        ScriptedMachine other = open("other", new ScriptedMachine(A));
        other.run(tables -> tables.put(A, "old", "0"));
        other.restore(new ByteArrayInputStream(out.toByteArray()));
        assertThat(Arrays.equals(other.canonical(), machine.canonical())).isTrue();
        assertThatThrownBy(() -> other.restore(new ByteArrayInputStream(out.toByteArray(), 0, 100)))
                .isInstanceOf(IOException.class);
        assertThatThrownBy(() -> other.restore(new ByteArrayInputStream(new byte[3])))
                .hasMessageContaining("override readSnapshot");
    }

    /** Writes in each callback, and imports a text as one row. */
    private static final class Migrating extends ScriptedMachine {
        Migrating() {
            super(A);
        }

        @Override
        public int directoriesFrom() {
            return 2;
        }

        @Override
        protected void versionRaised(int raised, Tables tables) {
            tables.put(A, "v", tables.get(A, "v").orElse("") + tables.version() + ">" + raised + ";");
        }

        @Override
        protected void sessionExpired(long session, long timeMillis, Tables tables) {
            tables.put(A, "s" + session, "expired");
            if (session == 2) {
                throw new IllegalStateException();
            }
        }

        @Override
        protected void historyBegan(long timeMillis, Tables tables) {
            tables.put(A, "h", "began");
        }

        @Override
        protected void readSnapshot(InputStream in, TableLoader tables) throws IOException {
            tables.put(A, "imported", Bytes.readFrom(in).toUtf8());
        }
    }

    @Test
    void callbacksWriteAndAVersionIsRaisedOnce() throws IOException {
        ScriptedMachine machine = open("live", new Migrating());
        machine.versionRaised(2);
        machine.sessionExpired(1, 0);
        assertThatThrownBy(() -> machine.sessionExpired(2, 0)).isInstanceOf(IllegalStateException.class);
        machine.historyBegan(0);
        machine.capture(directory.resolve("copy"));

        ScriptedMachine restarted = open("copy", new Migrating());
        restarted.versionRaised(2);
        restarted.versionRaised(4);
        assertThat(restarted.rows()).isEqualTo("h=began s1=expired v=1>2;2>4;");
    }

    @Test
    void anOldStreamIsImportedAtTheAnnouncedVersion() throws IOException {
        var machine = new Migrating();
        machine.versionRaised(2);
        open("live", machine).restore(new ByteArrayInputStream(new byte[] {'x'}));
        machine.versionRaised(3);
        assertThat(machine.rows()).isEqualTo("imported=x v=2>3;");
    }

    @Test
    void writesEnterTheDigestOnceAllMembersHaveThisStateMachine() throws IOException {
        List<String> digested = new ArrayList<>();
        var machine = new Migrating();
        machine.attach(new Effects() {
            @Override
            public void emit(Bytes event) {}

            @Override
            public void schedule(String name, long atMillis, Bytes command) {}

            @Override
            public void scheduleLease(String name, long leaseMillis, Bytes timed) {}

            @Override
            public boolean cancel(String name) {
                return false;
            }

            @Override
            public void digest(Bytes change) {
                digested.add(change.toUtf8());
            }
        });
        open("live", machine).run(tables -> tables.put(A, "early", "0"));
        machine.versionRaised(2);
        machine.run(tables -> {
            tables.put(A, "k", "1");
            tables.delete(A, "early");
        });
        assertThat(digested).containsExactly("+a", "k", "1", "-a", "early");
    }
}

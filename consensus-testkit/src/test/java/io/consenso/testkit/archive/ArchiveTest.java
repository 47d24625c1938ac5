// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.testkit.archive;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.consenso.Bytes;
import io.consenso.GroupIdentity;
import io.consenso.runtime.internal.history.store.ArchiveDamageException;
import io.consenso.runtime.internal.history.store.LogPoint;
import io.consenso.runtime.internal.history.store.Moment;
import io.consenso.runtime.internal.history.store.SnapshotUpload;
import io.consenso.spi.Entry;
import io.consenso.tests.fixtures.MemoryArchiveStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class ArchiveTest extends ArchiveFixture {
    @Test
    void overlappingAndDamagedSegmentsGiveWhatAModelGives() throws IOException {
        long base = 9980;
        for (int seed = 0; seed < 20; seed++) {
            Random random = new Random(seed);
            store.objects().clear();
            snapshot(base, "state");
            for (int i = 0; i < 16; i++) {
                long first = base - 4 + random.nextInt(35);
                append(first, first + random.nextInt(15));
            }
            Set<Long> intact = new HashSet<>();
            for (String key : store.keys("/log/")) {
                String[] name = key.substring(key.lastIndexOf('/') + 1).split("-", -1);
                if (random.nextInt(4) == 0) {
                    store.damage(key);
                } else {
                    LongStream.rangeClosed(Long.parseLong(name[1]), Long.parseLong(name[0]))
                            .forEach(intact::add);
                }
            }
            long last = base;
            for (; intact.contains(last + 1); last++) {
                assertThat(history.entriesAfter(last).getFirst())
                        .isEqualTo(entries(last + 1, last + 1).getFirst());
                assertThat(history.locate(Moment.ofTime(last * 1000 + 999))).isEqualTo(at(last));
                assertThat(history.locate(Moment.ofIndex(last + 1))).isEqualTo(at(last + 1));
            }
            assertThat(ranges()).containsExactly(base + "-" + last);
        }
    }

    @Test
    @Tag("slow")
    void searchesALongLogWithFewCalls() throws IOException {
        for (int index = 1; index <= 100_000; index++) {
            append(index, index);
        }
        long before = store.calls();
        assertThat(history.end()).isEqualTo(at(100_000));
        assertThat(history.locate(Moment.ofTime(77_777_500))).isEqualTo(at(77_777));
        assertThat(archive.groups()).containsExactly("kv");
        assertThat(store.calls() - before).isLessThan(70);
        assertThat(logAfter(99_000)).hasSize(1000);
        assertThat(store.calls() - before).isLessThan(1100);
    }

    @Test
    void aGapIsAnErrorUntilALatePutFillsIt() throws IOException {
        append(1, 10);
        store.setFaults((_, _) -> MemoryArchiveStore.Fault.LAND_LATE);
        assertThatThrownBy(() -> append(11, 20)).isInstanceOf(IOException.class);
        store.setFailing(false);
        append(21, 30);
        assertThat(problems()).singleElement().asString().endsWith("restored is " + at(10));
        snapshot(25, "state");
        assertThat(ranges()).containsExactly("0-10", "25-30");
        assertThat(problems()).isEmpty();
        assertThatThrownBy(() -> logAfter(0)).isInstanceOf(ArchiveDamageException.class);
        assertThatThrownBy(() -> history.locate(Moment.ofTime(15_000))).hasMessageEndingWith("restored is " + at(10));
        assertThat(history.locate(Moment.parse(Moment.format(10_000)))).isEqualTo(at(10));
        store.landLatePuts();
        assertThat(logAfter(0)).isEqualTo(entries(1, 30));
    }

    @Test
    void aHeartbeatTellsAnIdleGroupFromALostEnd() throws IOException {
        append(1, 5);
        append(6, 9);
        assertThatThrownBy(() -> history.locate(Moment.ofTime(50_000))).hasMessageEndingWith(at(9).toString());
        writer.heartbeat(9, 50_000);
        assertThat(history.locate(Moment.ofTime(50_000))).isEqualTo(at(9));
        assertThatThrownBy(() -> history.locate(Moment.ofTime(50_001))).hasMessageContaining("ends earlier");
        assertThatThrownBy(() -> history.locate(Moment.ofIndex(10))).hasMessageContaining("ends earlier");
        store.delete(store.keys("/log/").get(1));
        assertThatThrownBy(() -> history.locate(Moment.LATEST)).hasMessageEndingWith(at(5).toString());
        assertThat(history.completeUntilMillis()).isEqualTo(5000);
    }

    @Test
    void theHeartbeatOfADeposedLeaderProvesNothing() throws IOException {
        append(1, 9);
        writer.heartbeat(5, 50_000);
        assertThat(history.completeUntilMillis()).isEqualTo(9000);
        assertThatThrownBy(() -> history.locate(Moment.ofTime(40_000))).hasMessageEndingWith(at(9).toString());
    }

    @Test
    void aFileIsUploadedOnceUnlessAChunkIsLost() throws IOException {
        String large = "0123456".repeat(700_000);
        snapshot(1, "a", "", large);
        assertThat(snapshot(2, "b", large)).isEqualTo(1);
        assertThat(newestSnapshot()).isEqualTo("b" + large);
        store.delete(store.keys("-4900000/1").getFirst());
        assertThat(snapshot(3, "b", large)).isEqualTo(large.length());
        assertThat(ranges()).containsExactly("3-3");
    }

    @Test
    void anUploadSurvivesTheFailureOfAnyCall() throws IOException {
        for (int failing = 0; failing < 6; failing++) {
            store.objects().clear();
            SnapshotUpload upload = begin(at(1), "a", "b");
            long failingCall = store.calls() + failing;
            store.setFaults((_, _) ->
                    store.calls() == failingCall ? MemoryArchiveStore.Fault.FAIL : MemoryArchiveStore.Fault.NONE);
            assertThatThrownBy(() -> finish(upload, "a", "b")).isInstanceOf(IOException.class);
            finish(upload, "a", "b");
            assertThat(newestSnapshot()).isEqualTo("ab");
            assertThat(problems()).isEmpty();
        }
    }

    @Test
    void aDamagedSourceIsNotArchived() throws IOException {
        assertThatThrownBy(() -> finish(begin(at(1), "a", "b"), "a", "c")).hasMessageContaining("damaged");
        assertThat(history.snapshots()).isEmpty();
    }

    @Test
    void everyDamagedOrMisplacedObjectIsReported() throws IOException {
        writeSample();
        for (String key : store.keys("")) {
            Bytes intact = store.objects().get(key);
            for (Bytes wrong : Stream.concat(store.objects().values().stream(), Stream.of(Bytes.EMPTY, intact.slice(1)))
                    .filter(other -> !other.equals(intact))
                    .toList()) {
                store.put(key, wrong);
                assertThat(problems()).contains("the object " + key + " is damaged");
            }
            store.put(key, intact);
        }
    }

    @Test
    void oddNamesStayApartWhereCaseIsIgnored() throws IOException {
        List<String> names = List.of(
                "kv",
                "KV",
                "kv.0",
                "kvA",
                "kv_41",
                "kv_a1-0",
                "..",
                "a/b c+%",
                "histories",
                "größe",
                "x".repeat(300),
                "x".repeat(301));
        for (String name : names) {
            archive.writer(name, FIRST, 1, RETENTION);
        }
        assertThat(archive.groups()).containsExactlyInAnyOrderElementsOf(names);
        assertThat(store.keys("")).allMatch(key -> key.matches("histories/[a-z0-9_][a-z0-9_.-]{1,250}"));
        for (String name : names) {
            assertThat(archive.histories(name)).hasSize(1);
        }
        store.damage("histories/_4b_56_a1-0");
        assertThat(archive.groups()).contains("KV");
    }

    @Test
    void theDefaultIsTheHistoryThatTheGroupHadAtTheTime() throws IOException {
        append(1, 50);
        archive.writer("kv", RESTORED, 60_000, RETENTION);
        assertThat(chosen(null, Moment.LATEST)).isEqualTo(RESTORED);
        assertThat(chosen(null, Moment.ofTime(40_000))).isEqualTo(FIRST);
        for (String choice : List.of("0", "A1-0", "b2-0,a1-0", Moment.format(40_000))) {
            assertThat(chosen(choice, Moment.LATEST)).isEqualTo(FIRST);
        }
        assertThatThrownBy(() -> chosen("77", Moment.LATEST)).hasMessageContainingAll("no history", "a1-0");
    }

    @Test
    void aTestBesideTheRealGroupIsNotTheDefault() throws IOException {
        append(1, 50);
        archive.writer("kv", RESTORED, 60_000, RETENTION).heartbeat(0, 90_000);
        writer.heartbeat(50, 70_000);
        assertThatThrownBy(() -> chosen(null, Moment.LATEST))
                .hasMessageContainingAll("--history", "a1-0", RESTORED.toString());
        append(51, 200);
        assertThat(chosen(null, Moment.LATEST)).isEqualTo(FIRST);
    }

    @Test
    void aClockThatWasAheadDoesNotHideTheRestoredHistory() throws IOException {
        append(1, 50);
        archive.writer("kv", RESTORED, 60_000, RETENTION).heartbeat(0, 90_000);
        writer.append(
                at(50),
                List.of(new Entry(
                        51, 1, Entry.Kind.COMMANDS, entries(900, 900).getFirst().payload())));
        assertThatThrownBy(() -> chosen(null, Moment.LATEST)).hasMessageContaining("several");
        writer.heartbeat(51, Moment.parse("2999-01-01").timeMillis());
        assertThatThrownBy(() -> chosen(Moment.format(95_000), Moment.LATEST)).hasMessageContaining("several");
    }

    @Test
    void aClockThatWasBehindDoesNotHideTheRestoredHistory() throws IOException {
        store.objects().clear();
        archive.writer("kv", FIRST, 60_000, RETENTION);
        archive.writer("kv", RESTORED, 10_000, RETENTION);
        assertThatThrownBy(() -> chosen(null, Moment.LATEST)).hasMessageContaining("several");
    }

    @Test
    void aGroupThatWasFoundedAgainIsNotTheDefault() throws IOException {
        append(1, 50);
        archive.writer("kv", new GroupIdentity(5, 0), 60_000, RETENTION).heartbeat(0, 900_000);
        assertThatThrownBy(() -> chosen(null, Moment.LATEST)).hasMessageContaining("several histories");
        assertThatThrownBy(() -> chosen("0", Moment.LATEST)).hasMessageContaining("several histories");
        archive.writer("kv", RESTORED, 950_000, RETENTION);
        assertThat(chosen(null, Moment.LATEST)).isEqualTo(RESTORED);
    }

    @Test
    void aTimeNamesTheOnlyHistoryThatWasRunningThen() throws IOException {
        append(1, 50);
        GroupIdentity founded = new GroupIdentity(5, 0);
        archive.writer("kv", founded, 60_000, RETENTION).heartbeat(0, 80_000);
        archive.writer("kv", RESTORED, 70_000, RETENTION).heartbeat(0, 90_000);
        assertThat(chosen(Moment.format(65_000), Moment.LATEST)).isEqualTo(founded);
        assertThat(chosen(Moment.format(85_000), Moment.LATEST)).isEqualTo(RESTORED);
        assertThatThrownBy(() -> chosen(Moment.format(75_000), Moment.LATEST)).hasMessageContaining("several");
    }

    @Test
    void aHistoryWithoutItsFirstSnapshotPointsToEarlierOnes() throws IOException {
        writer = archive.writer("kv", RESTORED, 60_000, RETENTION);
        history = writer.history();
        assertThatThrownBy(() -> history.locate(Moment.LATEST)).hasMessageEndingWith("lists earlier histories");
        append(61, 70);
        assertThatThrownBy(() -> history.locate(Moment.LATEST)).hasMessageEndingWith("lists earlier histories");
        snapshot(80, "state");
        assertThatThrownBy(() -> history.locate(Moment.ofIndex(70)))
                .hasMessageContainingAll("restored is " + at(80), "--history");
    }

    /** Users store this format, so never change the sample. */
    @Test
    void writesAndReadsThePinnedSample() throws IOException {
        writeSample();
        Map<String, Bytes> pinned = new TreeMap<>();
        for (String sample : List.of("archive-1.txt", "archive-1-taken.txt")) {
            for (String line : Files.readAllLines(Path.of("src/test/samples", sample))) {
                String[] fields = line.split(" ", -1);
                pinned.put(fields[0], Bytes.wrap(HexFormat.of().parseHex(fields[1])));
            }
        }
        assertThat(store.objects()).isEqualTo(pinned);
        assertThat(logAfter(0)).hasSize(4).containsAll(entries(1, 2));
        assertThat(newestSnapshot()).isEqualTo("twofile");
        assertThat(history.locate(Moment.ofTime(9000))).isEqualTo(new LogPoint(4, 2000));
    }

    private void writeSample() throws IOException {
        append(1, 2);
        writer.append(
                at(2),
                List.of(
                        new Entry(3, 2, Entry.Kind.NOOP, Bytes.EMPTY),
                        new Entry(4, 2, Entry.Kind.MEMBERSHIP, Bytes.ofUtf8("m"))));
        snapshot(1, "one", "file");
        snapshot(2, "two", "file");
        writer.heartbeat(4, 9000);
    }

    private GroupIdentity chosen(String choice, Moment moment) throws IOException {
        return archive.history("kv", Optional.ofNullable(choice), moment).identity();
    }
}

// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.testkit.archive;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.consenso.Bytes;
import io.consenso.GroupIdentity;
import io.consenso.runtime.internal.history.store.Archive;
import io.consenso.runtime.internal.history.store.LogPoint;
import io.consenso.runtime.internal.history.store.Moment;
import io.consenso.runtime.internal.history.store.SnapshotTime;
import io.consenso.runtime.internal.history.store.SnapshotUpload;
import io.consenso.spi.ArchiveStore;
import io.consenso.tests.fixtures.MemoryArchiveStore;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class RetentionTest extends ArchiveFixture {
    private static final long YEAR_MILLIS = Duration.ofDays(365).toMillis();

    /** Writes a snapshot every 20 seconds. */
    private void run(long from, long to) throws IOException {
        for (long index = from + 20; index <= to; index += 20) {
            append(index - 19, index);
            snapshot(index, "head" + index, "shared");
        }
    }

    @Test
    void keepsTheRetentionWhereverAPassStops() throws IOException {
        begin(at(5), "abandoned").step(source("abandoned"));
        run(0, 300);
        while (!writer.expire(300_000, 1)) {
            assertThat(problems()).isEmpty();
        }
        assertThat(ranges()).containsExactly("180-300");
        assertThat(store.keys("/log/")).hasSize(6);
        assertThat(store.keys("/chunks/")).hasSize(8);
        assertThatThrownBy(() -> history.locate(Moment.ofIndex(9)))
                .hasMessageEndingWith("first moment that can be restored is " + at(180));
    }

    @Test
    void aSnapshotThatWasTakenWithinTheRetentionReplacesNoEarlierOne() throws IOException {
        run(0, 160);
        append(161, 180);
        finish(begin(at(180), new SnapshotTime(250_000, 250_000), "late"), "late");
        run(180, 300);
        writer.expire(300_000, 1000);
        assertThat(ranges()).containsExactly("160-300");
        assertThat(store.keys("/taken/")).hasSameSizeAs(store.keys("/snapshots/"));
    }

    @Test
    void aJumpOfTheClockDeletesNothingEarly() throws IOException {
        run(0, 300);
        writer.expire(YEAR_MILLIS, 1000);
        assertThat(ranges()).containsExactly("180-300");
        finish(begin(new LogPoint(302, YEAR_MILLIS), "x"), "x");
        writer.expire(YEAR_MILLIS, 1000);
        assertThat(ranges()).containsExactly("200-300", "302-302");
    }

    @Test
    void anIncompleteSnapshotDoesNotReplaceOlderOnes() throws IOException {
        run(0, 300);
        store.delete(store.keys("0180/").getFirst());
        writer.expire(300_000, 1000);
        assertThat(ranges()).containsExactly("160-300");
    }

    @Test
    void aDamagedFileOfAllSnapshotsKeepsTheLogUntilItIsUploadedAgain() throws IOException {
        run(0, 300);
        String shared = store.keys(
                        "-" + HexFormat.of().toHexDigits(Bytes.ofUtf8("shared").crc32c()))
                .getFirst();
        store.damage(shared);
        assertThatThrownBy(() -> writer.expire(300_000, 1000)).hasMessageContaining(shared + " is damaged");
        assertThat(ranges()).containsExactly("0-300");
        store.delete(shared);
        writer.expire(300_000, 1000);
        assertThat(ranges()).containsExactly("0-300");
        run(300, 440);
        writer.expire(440_000, 1000);
        assertThat(ranges()).containsExactly("320-440");
        assertThat(problems()).isEmpty();
    }

    @Test
    void readsOnlyTheNewFilesOfABaseAndOnlyOnce() throws IOException {
        run(0, 300);
        writer.expire(300_000, 1000);
        run(300, 320);
        List<String> read = new ArrayList<>();
        store.setFaults((call, key) -> {
            if (call == MemoryArchiveStore.Call.GET && key.contains("/chunks/")) {
                read.add(key);
            }
            return MemoryArchiveStore.Fault.NONE;
        });
        assertThat(writer.expire(320_000, 1)).isFalse();
        assertThat(writer.expire(320_000, 1000)).isTrue();
        assertThat(read).isEqualTo(store.keys("0200/"));
    }

    @Test
    void aLateUploadDoesNotWithdrawTheSameSnapshotOfAnotherLeader() throws IOException {
        SnapshotUpload slow = begin(at(20), "first");
        snapshot(20, "first");
        run(20, 60);
        finish(slow, "first");
        assertThat(ranges()).containsExactly("20-60");
    }

    @Test
    void whatExpiresDuringAVerificationIsNoGap() throws IOException {
        for (int delay = 0; delay < 90; delay++) {
            store.setFailing(false);
            store.objects().clear();
            run(0, 300);
            long due = store.calls() + delay;
            store.setFaults((_, _) -> {
                if (store.calls() >= due) {
                    store.setFailing(false);
                    writer.expire(300_000, 1000);
                }
                return MemoryArchiveStore.Fault.NONE;
            });
            assertThat(ranges()).singleElement().asString().endsWith("-300");
        }
    }

    @Test
    void anUploadNoticesThatItsReusedChunksHaveExpired() throws IOException {
        snapshot(1, "old");
        SnapshotUpload slow = begin(at(301), "old", "own");
        slow.step(source("old", "own"));
        slow.step(source("old", "own"));
        run(0, 300);
        writer.expire(300_000, 1000);
        finish(slow, "old", "own");
        assertThat(newestSnapshot()).isEqualTo("oldown");
        assertThat(problems()).isEmpty();
    }

    @Test
    void aPassNoticesAnUploadThatEndsDuringIt() throws IOException {
        snapshot(1, "old");
        SnapshotUpload slow = begin(at(301), "old");
        run(0, 300);
        store.setFaults((call, _) -> {
            if (call == MemoryArchiveStore.Call.DELETE) {
                store.setFailing(false);
                assertThat(finish(slow, "old")).isZero();
            }
            return MemoryArchiveStore.Fault.NONE;
        });
        writer.expire(300_000, 1000);
        assertThat(newestSnapshot()).isEqualTo("old");
    }

    @Test
    void anOvertakenUploadLeavesNoBrokenSnapshot() throws IOException {
        SnapshotUpload slow = begin(at(5), "own");
        slow.step(source("own"));
        run(0, 300);
        writer.expire(300_000, 1000);
        finish(slow, "own");
        assertThat(problems()).isEmpty();
    }

    @Test
    void anotherHistoryKeepsItsOwnRetentionAndItsLastState() throws IOException {
        run(0, 60);
        append(61, 65);
        writer = archive.writer("kv", new GroupIdentity(5, 0), 70_000, Duration.ofSeconds(1));
        run(60, 160);
        writer.expire(160_000, 1000);
        assertThat(ranges()).containsExactly("0-65");
        run(160, 400);
        String lastHead = store.keys("kv_a1-0/chunks/0000000000000000060/").getFirst();
        Bytes intact = store.objects().get(lastHead);
        store.damage(lastHead);
        assertThatThrownBy(() -> writer.expire(400_000, 1000)).hasMessageContaining(lastHead);
        assertThat(ranges()).containsExactly("0-65");
        store.put(lastHead, intact);
        writer.expire(400_000, 1000);
        assertThat(ranges()).containsExactly("60-65");
    }

    @Test
    void findsTheEndAlthoughListingsOfTheExpiredLogEndEarly() throws IOException {
        run(20_000, 20_040);
        snapshot(20_090, "after a gap");
        ArchiveStore server = new ArchiveStore() {
            @Override
            public List<String> list(String prefix, String after, int countMax) throws IOException {
                return after.contains("/0000/") ? List.of() : store.list(prefix, after, countMax);
            }

            @Override
            public Optional<Bytes> get(String key) throws IOException {
                return store.get(key);
            }

            @Override
            public void put(String key, Bytes content) {
                throw new UnsupportedOperationException();
            }

            @Override
            public void delete(String key) {
                throw new UnsupportedOperationException();
            }
        };
        var reader = new Archive(server).history("kv", FIRST);
        assertThat(reader.locate(Moment.ofTime(20_035_500))).isEqualTo(at(20_035));
        append(20_091, 20_095);
        assertThat(reader.locate(Moment.LATEST)).isEqualTo(at(20_095));
        history = reader;
        assertThat(ranges()).containsExactly("20020-20040", "20090-20095");
    }
}

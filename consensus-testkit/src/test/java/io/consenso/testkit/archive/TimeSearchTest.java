// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.testkit.archive;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.consenso.Bytes;
import io.consenso.runtime.internal.history.restore.RestorePoint;
import io.consenso.runtime.internal.history.store.LogPoint;
import io.consenso.runtime.internal.history.store.Moment;
import io.consenso.runtime.internal.wire.EntryCodec;
import io.consenso.runtime.internal.wire.IdentityCodec;
import io.consenso.runtime.proto.ConsumerChange;
import io.consenso.runtime.proto.EntryHeader;
import io.consenso.runtime.proto.GroupVersion;
import io.consenso.spi.Entry;
import java.io.IOException;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The group is idle after the command in entry 2, and its seal in entry 3. */
class TimeSearchTest extends ArchiveFixture {
    private LogPoint end = at(2);

    @BeforeEach
    void becomeIdle() throws IOException {
        append(1, 2);
        add(EntryHeader.newBuilder());
    }

    private void add(EntryHeader.Builder header) throws IOException {
        Bytes payload = EntryCodec.encode(header, List.of(), Bytes.EMPTY);
        end = writer.append(end, List.of(new Entry(end.index() + 1, 1, Entry.Kind.COMMANDS, payload)));
    }

    private static EntryHeader.Builder version(long millis) {
        return EntryHeader.newBuilder()
                .setVersion(GroupVersion.newBuilder().setApplication(2))
                .setAppendedMillis(millis);
    }

    private long indexAt(long millis) throws IOException {
        return RestorePoint.find(history, Moment.ofTime(millis)).last().index();
    }

    @Test
    void eachChangeCountsFromItsOwnTime() throws IOException {
        add(version(40_000));
        add(EntryHeader.newBuilder()
                .addConsumers(ConsumerChange.newBuilder().setRemove(true))
                .setAppendedMillis(50_000));
        add(version(0).setIdentity(IdentityCodec.encode(FIRST)).setTimeMillis(60_000));
        finish(begin(end, "state"), "state");
        writer.heartbeat(6, 90_000);
        for (long index = 4; index <= 6; index++) {
            assertThat(indexAt(index * 10_000 - 1)).isEqualTo(index - 1);
            assertThat(indexAt(index * 10_000)).isEqualTo(index);
        }
    }

    @Test
    void readsTheTimeOfAChangeAsRelease06StoresIt() throws IOException {
        add(version(0).mergeFrom(HexFormat.of().parseHex("60c0b802")));
        writer.heartbeat(4, 90_000);
        assertThat(indexAt(39_999)).isEqualTo(3);
        assertThat(indexAt(40_000)).isEqualTo(4);
    }

    @Test
    void aChangeWithoutATimeNeedsProof() throws IOException {
        add(version(0));
        add(EntryHeader.newBuilder());
        writer.heartbeat(5, 50_000);
        assertThat(indexAt(49_999)).isEqualTo(3);
        assertThat(indexAt(50_000)).isEqualTo(5);
        add(version(60_000));
        writer.heartbeat(6, 90_000);
        assertThat(indexAt(60_000)).isEqualTo(6);
    }

    @Test
    void aLaterChangeReplacesTheHeartbeat() throws IOException {
        add(version(40_000));
        assertThat(indexAt(30_000)).isEqualTo(3);
        assertThatThrownBy(() -> indexAt(50_000)).hasMessageContaining("ends earlier");
    }

    @Test
    void aGapMayHideAChange() throws IOException {
        finish(begin(new LogPoint(9, 2000), "state"), "state");
        writer.heartbeat(9, 90_000);
        assertThat(indexAt(30_000)).isEqualTo(3);
        store.delete(store.keys("/log/").getFirst());
        assertThat(indexAt(30_000)).isEqualTo(9);
    }
}

// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.snapshot;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Bytes;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class FetchWindowTest {
    private static final int CHUNK_BYTES_MAX = 1 << 20;
    private static final long MILLI = 1_000_000;

    private record Underway(FetchWindow.Chunk chunk, long arrivesAt) {}

    /** The cost of a fetch. */
    private record Outcome(long nanos, long bytesSent, long longestQueueNanos) {}

    /** A link with a bandwidth and a round-trip time that loses no messages. */
    private static Outcome fetch(long length, long bytesPerSecond, long roundTripNanos) {
        FetchWindow window = new FetchWindow(length, 0, CHUNK_BYTES_MAX, roundTripNanos);
        ArrayDeque<Underway> link = new ArrayDeque<>();
        long now = 0;
        long freeAt = 0;
        long sent = 0;
        long received = 0;
        long longestQueue = 0;
        while (received < length) {
            for (FetchWindow.Chunk chunk : window.due(now)) {
                freeAt = Math.max(freeAt, now + roundTripNanos / 2) + chunk.bytes() * 1_000_000_000L / bytesPerSecond;
                link.add(new Underway(chunk, freeAt + roundTripNanos / 2));
                sent += chunk.bytes();
                longestQueue = Math.max(longestQueue, freeAt - now - roundTripNanos / 2);
            }
            long timeoutAt = now + window.waitNanos(now);
            if (link.element().arrivesAt() > timeoutAt) {
                now = timeoutAt;
                continue;
            }
            Underway first = link.remove();
            now = first.arrivesAt();
            for (Bytes chunk : window.arrived(
                    first.chunk().offset(), Bytes.wrap(new byte[first.chunk().bytes()]), now)) {
                received += chunk.length();
            }
        }
        return new Outcome(now, sent, longestQueue);
    }

    @ParameterizedTest(name = "{0} KiB/s, round trip {1} ms")
    @CsvSource({
        "32, 1",
        "32, 100",
        "32, 800",
        "128, 1",
        "128, 300",
        "1024, 1",
        "1024, 100",
        "1024, 800",
        "10240, 20",
        "10240, 800",
        "102400, 1",
        "102400, 50"
    })
    @Tag("long")
    void sendsNoChunkTwiceAndKeepsTheLinkBusy(long kibPerSecond, long roundTripMillis) {
        long bytesPerSecond = kibPerSecond << 10;
        long length = Math.max(1 << 20, 60 * bytesPerSecond);
        Outcome outcome = fetch(length, bytesPerSecond, roundTripMillis * MILLI);
        assertThat(outcome.bytesSent()).isEqualTo(length);
        double roundTripSeconds = roundTripMillis / 1e3;
        double inFlightMax = (double) FetchWindow.CHUNKS_MAX * CHUNK_BYTES_MAX;
        double ideal = Math.max((double) length / bytesPerSecond, length / inFlightMax * roundTripSeconds);
        assertThat(outcome.nanos() / 1e9).isLessThan(1.25 * ideal + 15 * roundTripSeconds);
        // Heartbeats are queued after the requested chunks.
        assertThat(outcome.longestQueueNanos()).isLessThan(1_000 * MILLI);
    }

    @Test
    void lostChunkIsRequestedAgainAndOthersAreKept() {
        FetchWindow window = new FetchWindow(4_000, 0, 1_000, MILLI);
        assertThat(window.due(0)).hasSize(4);
        List<Bytes> written = new ArrayList<>();
        for (long offset : new long[] {3_000, 1_000, 2_000}) {
            written.addAll(window.arrived(offset, Bytes.wrap(new byte[1_000]), MILLI));
        }
        assertThat(written).isEmpty();
        assertThat(window.due(2 * MILLI)).isEmpty();
        long timeout = 2 * MILLI + window.waitNanos(2 * MILLI);
        assertThat(window.due(timeout)).containsExactly(new FetchWindow.Chunk(0, 0));
        assertThat(window.arrived(0, Bytes.EMPTY, timeout)).isEmpty();
        assertThat(window.arrived(0, Bytes.EMPTY, timeout)).isEmpty();
        assertThat(window.due(timeout)).containsExactly(new FetchWindow.Chunk(0, 1_000));
        assertThat(window.arrived(0, Bytes.wrap(new byte[1_000]), timeout)).hasSize(4);
    }

    @Test
    void repeatedChunkIsWrittenOnce() {
        FetchWindow window = new FetchWindow(4_000, 0, 1_000, MILLI);
        window.due(0);
        assertThat(window.arrived(0, Bytes.wrap(new byte[1_000]), MILLI)).hasSize(1);
        assertThat(window.arrived(0, Bytes.wrap(new byte[1_000]), MILLI)).isEmpty();
    }

    @Test
    void restOfAPartialReplyIsRequested() {
        FetchWindow window = new FetchWindow(1_000, 0, 1_000, MILLI);
        assertThat(window.due(0)).containsExactly(new FetchWindow.Chunk(0, 1_000));
        assertThat(window.arrived(0, Bytes.wrap(new byte[600]), MILLI)).hasSize(1);
        assertThat(window.due(MILLI)).containsExactly(new FetchWindow.Chunk(600, 400));
        assertThat(window.arrived(600, Bytes.wrap(new byte[400]), MILLI)).hasSize(1);
        assertThat(window.due(MILLI)).isEmpty();
    }

    @Test
    void chunksThatTakeLongerThanTheTimeoutAreSentOnce() {
        assertThat(fetch(40_000, 1_000, MILLI).bytesSent()).isEqualTo(40_000);
    }
}

// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.cli.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.consenso.Bytes;
import io.consenso.spi.ArchiveStore;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class ArchiveDownloadTest {
    private long nowNanos;
    private long upAtNanos;
    private String shown = "";
    private final ArchiveDownload download = new ArchiveDownload(new Store(), () -> nowNanos, this::pause);

    @Test
    void ridesOutEachOutageOfAMinuteAndShowsIt() throws IOException {
        download.list("", "", 1);
        download.get("a");
        for (int i = 0; i < 3; i++) {
            failFor(1);
            assertThat(download.get("a")).isPresent();
            failFor(1);
            assertThat(download.list("", "", 1)).containsExactly("a");
        }
        assertThat(shown).isEqualTo("4 objects, 4 MiB; trying again: refused");
        assertThat(download.status()).isEqualTo("4 objects, 4 MiB");
    }

    @Test
    void givesUpAfterTwoMinutes() throws IOException {
        download.get("a");
        failFor(3);
        assertThatThrownBy(() -> download.get("a")).hasMessage("refused; gave up after 120 s");
    }

    @Test
    void aWrongBucketOrAKeyThatMayOnlyListFailsAtOnce() throws IOException {
        failFor(1);
        assertThatThrownBy(() -> download.list("", "", 1)).hasMessage("refused");
        failFor(0);
        download.list("", "", 1);
        failFor(1);
        assertThatThrownBy(() -> download.get("a")).hasMessage("refused");
        assertThat(nowNanos).isZero();
    }

    private void failFor(int minutes) {
        upAtNanos = nowNanos + TimeUnit.MINUTES.toNanos(minutes);
    }

    private void pause(long nanos) {
        nowNanos += nanos;
        shown = download.status();
    }

    private final class Store implements ArchiveStore {
        @Override
        public Optional<Bytes> get(String key) throws IOException {
            return answer(Optional.of(Bytes.wrap(new byte[1 << 20])));
        }

        @Override
        public List<String> list(String prefix, String after, int countMax) throws IOException {
            return answer(List.of("a"));
        }

        private <T> T answer(T value) throws IOException {
            if (nowNanos < upAtNanos) {
                throw new IOException("refused");
            }
            return value;
        }

        @Override
        public void put(String key, Bytes content) {
            throw new AssertionError("written");
        }

        @Override
        public void delete(String key) {
            throw new AssertionError("deleted");
        }
    }
}

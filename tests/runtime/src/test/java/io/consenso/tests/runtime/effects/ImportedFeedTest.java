// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.effects;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.EventPosition;
import io.consenso.PeerId;
import io.consenso.runtime.Backup;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Reads the feed of a group that begins with an imported state. */
class ImportedFeedTest extends RemindersTest {
    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void noEventIsReportedAsLost(int version) {
        options.version(version);
        machines = _ -> new Reminders.InHeap();
        prepare(1, 1);
        PeerId peer = cluster.peer(1);
        cluster.storage((_, storage) -> {
                    try {
                        Backup.importState(InputStream.nullInputStream(), storage, GROUP, peer, version);
                        return storage;
                    } catch (IOException e) {
                        throw new UncheckedIOException(e);
                    }
                })
                .start();
        run(5_000);
        assertThat(cluster.halted()).isEmpty();
        execute(peer, "emit first");
        assertThat(subscribe(peer, EventPosition.FIRST).texts).containsExactly("first");
    }
}

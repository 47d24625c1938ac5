// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.compatibility;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.consenso.PeerId;
import io.consenso.cli.Consenso;
import io.consenso.runtime.internal.core.log.StoredState;
import io.consenso.spi.Storage;
import java.nio.file.Path;
import java.util.List;

/** Checks an archive of {@link Fees}, and the hard states of a complete restore, an interrupted one and a second group. */
final class ArchiveCheck {
    private ArchiveCheck() {}

    static void check(Path sample, Expected expected) throws Exception {
        StorageCheck.checkAll(sample, expected);
        checkOverruledReply(sample, expected);
        assertThatThrownBy(() -> checkAlone(sample, expected, "a"))
                .hasMessageContaining(expected.text("rival") + " belongs to the real one");
        assertThatThrownBy(() -> checkAlone(sample, expected, "interrupted"))
                .hasMessageContaining("not restored completely");
        // A restore refuses a directory with data, unless its hard state says that it has the same entry or is
        // incomplete.
        for (String id : List.of("restored", "interrupted")) {
            List<String> restore = List.of(
                    "restore", sample.resolve("archive").toString(), "--id=" + id, "--data=" + sample.resolve(id));
            assertThat(Consenso.execute("consenso", restore))
                    .as("the exit code of restore for %s", id)
                    .isZero();
            checkAlone(sample, expected, id);
        }
    }

    /** Reads the storage, because a running replica drops the reply after a week. */
    private static void checkOverruledReply(Path sample, Expected expected) throws Exception {
        try (Storage storage = StorageCheck.open(sample, expected, "a")) {
            var state = new StoredState(
                    storage.log(Fees.GROUP).hardState(),
                    PeerId.of("a"),
                    storage.storageId(),
                    expected.text("engine name"));
            assertThat(state.overruled())
                    .extracting(reply -> reply.getText() + " at " + reply.getTimeMillis())
                    .containsExactly(expected.text("overruled"));
        }
    }

    private static void checkAlone(Path sample, Expected expected, String id) throws Exception {
        try (SampleNodes nodes = new SampleNodes(sample, expected)) {
            nodes.keepOnly(id);
            nodes.start(_ -> new Fees());
            FeesCheck.checkParked(nodes, id);
        }
    }
}

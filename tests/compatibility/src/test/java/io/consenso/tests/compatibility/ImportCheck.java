// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Bytes;
import io.consenso.runtime.Replica;
import java.nio.file.Path;

/** Checks a directory into which a state was imported, and on which no node has run since. */
final class ImportCheck {
    private static final String GROUP = "active";

    private ImportCheck() {}

    static void check(Path sample, Expected expected) throws Exception {
        StorageCheck.checkAll(sample, expected);
        String written;
        try (SampleNodes nodes = new SampleNodes(sample, expected)) {
            nodes.start(Ledger::of);
            Replica replica = nodes.replica("a", GROUP);
            assertThat(Waiting.get(replica.query(Bytes.EMPTY)).toUtf8().lines())
                    .containsExactly(expected.text("state"));
            assertThat(replica.status().version().application()).isEqualTo(SampleNodes.VERSION);
            written = Waiting.get(replica.propose(Bytes.ofUtf8("today"))).toUtf8();
            SampleNodes.requireNewestLibrary(replica);
        }
        try (SampleNodes nodes = new SampleNodes(sample, expected)) {
            nodes.start(Ledger::of);
            assertThat(Waiting.get(nodes.replica("a", GROUP).query(Bytes.EMPTY))
                            .toUtf8()
                            .lines())
                    .containsExactly(expected.text("state"), written);
        }
    }
}

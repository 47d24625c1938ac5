// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.compatibility;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.consenso.Codec;
import io.consenso.WaitingTimer;
import io.consenso.runtime.Replica;
import io.consenso.runtime.proto.SnapshotHeader;
import io.consenso.runtime.proto.StoredTimerManifest;
import io.consenso.spi.Storage;
import io.consenso.storage.rocksdb.state.Table;
import java.io.InputStream;
import java.nio.file.Path;

/** Checks samples of {@link Fees}: empty fields, the manifests, and that parked timers fire at the next version. */
final class FeesCheck {
    private FeesCheck() {}

    static void check(Path sample, Expected expected) throws Exception {
        checkTimerManifest(sample, expected);
        try (SampleNodes nodes = new SampleNodes(sample, expected)) {
            nodes.startAndCheck(_ -> new Fees());
            Waiting.get(nodes.replica("a", Fees.GROUP).typed(Fees.SCHEMA).propose(new Fees.SetRate("7")));
            SampleNodes.requireNewestLibrary(nodes.replica("a", Fees.GROUP));
            for (String id : nodes.members()) {
                checkParked(nodes, id);
            }
        }
        // Without the stored manifest, the wrong codec would only cause a warning.
        try (SampleNodes nodes = new SampleNodes(sample, expected)) {
            assertThatThrownBy(() -> nodes.start(_ -> new Fees(Table.of("fees", Codec.UTF8, Codec.LONG))))
                    .hasStackTraceContaining("the codec json");
        }
        try (SampleNodes nodes = new SampleNodes(sample, expected)) {
            nodes.declareVersion(SampleNodes.VERSION + 1);
            nodes.start(_ -> new Fees());
            for (String id : nodes.members()) {
                Replica replica = nodes.replica(id, Fees.GROUP);
                Waiting.until(
                        id + " has fired the parked timers", () -> fees(replica).equals("early 7, late 7"));
            }
        }
    }

    /** Below library version 5, a timer that cannot decode a row is dropped, and the JSON of a fee omits its 0. */
    static void checkOldTimer(Path sample, Expected expected) throws Exception {
        try (SampleNodes nodes = new SampleNodes(sample, expected)) {
            nodes.startAndCheck(_ -> new Fees());
            for (String id : nodes.members()) {
                Replica replica = nodes.replica(id, Fees.GROUP);
                assertThat(fees(replica)).as("the fees on %s", id).isEqualTo(expected.text("fees"));
                assertThat(Waiting.get(replica.timers("", "")))
                        .as("the timers on %s", id)
                        .isEmpty();
            }
            Replica a = nodes.replica("a", Fees.GROUP);
            Waiting.get(a.typed(Fees.SCHEMA).propose(new Fees.Open("today", new Fees.Fee(0L))));
            SampleNodes.requireNewestLibrary(a);
            Waiting.until("the new timer has fired", () -> fees(a).equals(expected.text("fees") + ", today 7"));
        }
    }

    static void checkParked(SampleNodes nodes, String id) throws Exception {
        Replica replica = nodes.replica(id, Fees.GROUP);
        assertThat(fees(replica)).as("the fees on %s", id).isEqualTo("early 0, late 0");
        assertThat(Waiting.get(replica.timers("", "")))
                .as("the parked timers on %s", id)
                .extracting(WaitingTimer::name)
                .containsExactly("early", "late");
    }

    private static void checkTimerManifest(Path sample, Expected expected) throws Exception {
        try (Storage storage = StorageCheck.open(sample, expected, "a");
                InputStream in = StorageCheck.openSnapshot(storage, Fees.GROUP)) {
            StoredTimerManifest manifest = SnapshotHeader.parseDelimitedFrom(in).getTimerManifest();
            assertThat(manifest.getAllDecoded())
                    .as("whether all timers were decoded")
                    .isTrue();
            assertThat(manifest.getExamplesList())
                    .map(ByteString::toStringUtf8)
                    .containsExactly("{\"@type\":\"Charge\",\"name\":\"early\"}");
        }
    }

    private static String fees(Replica replica) throws Exception {
        return Waiting.get(replica.typed(Fees.SCHEMA).query(""));
    }
}

// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.etcd.trial;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.PeerId;
import io.consenso.examples.Protocol;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A new group has an old version of the library until its leader has heard from every member. */
@Tag("process")
class NewGroupTest {
    @Test
    void aGrantGetsAnErrorThatClientsRepeatUntilTheGroupHasLeaseTimers() {
        try (SimulatedEtcd etcd = new SimulatedEtcd(Protocol.RAFT, 1, 1)) {
            PeerId member =
                    etcd.start(options -> options.libraryVersion(1)).cluster.awaitLeader(Duration.ofSeconds(10));
            etcd.call(member, Calls.put("a", "1"));
            long refused = etcd.reached(Case.WRITE_REFUSED);
            CompletableFuture<Boolean> grant = etcd.send(member, Calls.grant(1, 5));
            etcd.await("the answer", grant::isDone);
            assertThat(etcd.reached(Case.WRITE_REFUSED)).isEqualTo(refused + 1);
        }
    }
}

// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Bytes;
import io.consenso.Membership;
import io.consenso.PeerId;
import io.consenso.runtime.Replica;
import java.nio.file.Path;
import java.util.List;

/** Moves a {@link Ledger} to its stand-bys, and checks that they then have all commands without the first site. */
final class StandbysCheck {
    private StandbysCheck() {}

    static void check(Path sample, Expected expected) throws Exception {
        String group = expected.text("groups");
        List<PeerId> first = expected.words("founders").stream().map(PeerId::of).toList();
        List<PeerId> second = expected.words("joined").stream().map(PeerId::of).toList();
        try (SampleNodes nodes = new SampleNodes(sample, expected)) {
            nodes.want(expected.text("wanted after the move"));
            nodes.start(Ledger::of);
            for (String id : nodes.members()) {
                Waiting.until(id + " knows that the sites have swapped their roles", () -> {
                    Membership members = nodes.replica(id, group).status().membership();
                    return members.change().isEmpty()
                            && List.copyOf(members.voters()).equals(second)
                            && List.copyOf(members.learners()).equals(first);
                });
            }
            expected.words("founders").forEach(id -> nodes.replica(id, group).close());
            for (String id : expected.words("joined")) {
                Replica replica = nodes.replica(id, group);
                assertThat(Waiting.get(replica.query(Bytes.EMPTY)).toUtf8().lines())
                        .as("the commands on %s after the move", id)
                        .isNotEmpty()
                        .containsExactlyElementsOf(
                                expected.below("line/" + group + "/").values());
            }
        }
    }
}

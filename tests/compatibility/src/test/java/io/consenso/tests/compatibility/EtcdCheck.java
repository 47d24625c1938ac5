// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.compatibility;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** Starts {@code examples/etcd} on a sample. Reads each revision, the events and the leases from each member. */
final class EtcdCheck {
    private EtcdCheck() {}

    static void check(Path sample, Expected expected) throws Exception {
        assumeTrue(System.getenv("CI") != null || hasEtcdctl(), "needs etcdctl");
        // The end of the short lease is one more revision.
        long revision = expected.number("revision") + 1;
        try (EtcdNodes nodes = new EtcdNodes(sample)) {
            for (String start : List.of("first", "second")) {
                nodes.start(EtcdBuild.classPath(), expected.protocol());
                Waiting.until(
                        "the short lease has ended",
                        () -> nodes.call("a", "get /expiring").isEmpty());
                for (String id : expected.words("founders")) {
                    assertThat(nodes.header(id, "revision"))
                            .as("the revision on %s", id)
                            .isEqualTo(Long.toString(revision));
                    checkMember(nodes, id, expected);
                }
                assertThat(nodes.call("a", "put /today " + start + " --prev-kv"))
                        .isEqualTo(start.equals("first") ? "OK" : "OK|/today|first");
                revision++;
                nodes.stop();
            }
        }
    }

    private static void checkMember(EtcdNodes nodes, String id, Expected expected) throws Exception {
        for (var answer : expected.below("answer/").entrySet()) {
            assertThat(nodes.call(id, answer.getKey()))
                    .as("%s on %s", answer.getKey(), id)
                    .isEqualTo(answer.getValue());
        }
        for (var field : expected.below("header/" + id + "/").entrySet()) {
            assertThat(nodes.header(id, field.getKey()))
                    .as("the %s of %s", field.getKey(), id)
                    .isEqualTo(field.getValue());
        }
        long compacted = expected.number("compacted");
        assertThat(nodes.callUntil(id, "watch / --prefix --rev=" + compacted, "/last"))
                .as("the events on %s", id)
                .isEqualTo(expected.text("events"));
        assertThatThrownBy(() -> nodes.call(id, "get / --rev=" + (compacted - 1)))
                .hasMessageContaining("has been compacted");
    }

    private static boolean hasEtcdctl() {
        return Stream.of(System.getenv("PATH").split(File.pathSeparator))
                .anyMatch(directory -> Files.isExecutable(Path.of(directory, "etcdctl")));
    }
}

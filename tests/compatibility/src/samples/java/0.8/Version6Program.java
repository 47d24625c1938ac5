// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.compatibility;

import io.consenso.Version;
import io.consenso.runtime.Replica;
import java.util.List;

/** Writes idempotency keys that have moved from the queue of library version 5, and keys that were stored afterwards. */
final class Version6Program {
    private static final List<String> NODES = List.of("a", "b");

    private final Draft draft;
    private final Cluster cluster;
    private final int directoriesFrom;

    private Version6Program(Draft draft, int directoriesFrom) throws Exception {
        this.draft = draft;
        this.directoriesFrom = directoriesFrom;
        cluster = new Cluster(draft, NODES, List.of(Payments.GROUP));
    }

    /** Leaves the keys in a snapshot that is a directory. */
    static void keys(Draft draft) throws Exception {
        new Version6Program(draft, 1).write();
    }

    /** Leaves the keys in a snapshot that is a stream, because directories would need the next version. */
    static void keysInStream(Draft draft) throws Exception {
        new Version6Program(draft, 3).write();
        draft.expect("stream", true);
    }

    /** Only a takes a snapshot, so b keeps the whole log, with the seals of both versions. */
    private void write() throws Exception {
        start(5);
        round("moved");
        cluster.stop("a", "b");
        start(6);
        round("early");
        a().checkpoint().get();
        round("late");
        draft.expect("balances", Payments.balances(a()));
    }

    private void start(int library) throws Exception {
        var options = Release.options(Cluster.CENTURY).libraryVersion(library).build();
        for (String id : NODES) {
            cluster.start(
                    id,
                    cluster.founders,
                    Cluster.CENTURY,
                    group -> new Payments(directoriesFrom),
                    builder -> builder.options(options));
        }
        WriteSamples.await(() -> a().status().version().equals(new Version(library, 2)));
    }

    /** The declined payment would succeed afterwards. */
    private void round(String account) throws Exception {
        for (String pattern : List.of("x-declined x -40", "x-deposit x 100", "x-paid x -25")) {
            String command = pattern.replace("x", account);
            draft.expect("outcome/" + command, Payments.outcome(a(), command));
        }
    }

    private Replica a() {
        return cluster.replica("a", Payments.GROUP);
    }
}

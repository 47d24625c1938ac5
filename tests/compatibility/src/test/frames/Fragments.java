// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package documented.examples.jobs;

import static documented.examples.jobs.JobQueue.SCHEMA;

import io.consenso.*;
import io.consenso.coordination.service.*;
import io.consenso.runtime.ReplicaOptions;
import io.consenso.storage.rocksdb.state.*;
import io.consenso.testkit.replay.LogReplay;
import java.io.IOException;
import java.time.*;
import java.util.*;
import java.util.concurrent.*;

/** Compiles blocks whose sources use more than the docs show. */
abstract class Fragments {
    static final Table<String, Long> BALANCES = Table.of("balances", String.class, Codec.LONG);

    void fixABug(Tables tables, ReplicaOptions.Builder options) {
        // block operate/fix-a-bug.md long fee
        // block operate/fix-a-bug.md options.version(2)
    }

    void replay(String archive, Instant deployed) throws IOException {
        // block operate/find-out-what-happened.md replay.steps()
        // block operate/fix-a-bug.md refunds.merge
        // with new Account() => new JobQueue()
    }

    // block build/locks-and-leases.md takeTurns

    abstract void work(Grant grant);

    abstract void print(String text);
}

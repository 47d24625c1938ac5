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
        long fee = tables.version() < 2 ? 10 : 1;
        options.version(2);
    }

    void replay(String archive, Instant deployed) throws IOException {
        try (var replay = LogReplay.ofArchive(archive, "jobs").start(SCHEMA, new JobQueue())) {
            replay.steps().filter(step -> step.command().isPresent()).forEach(System.out::println);
        }
        Map<String, Long> refunds = new HashMap<>();
        try (var replay = LogReplay.ofArchive(archive, "account").from(deployed).start(SCHEMA, new JobQueue())) {
            replay.steps()
                    .filter(step -> step.version() < 2)
                    .flatMap(step -> step.rows(BALANCES).keySet().stream())
                    .forEach(account -> refunds.merge(account, 9L, Long::sum));
        }
    }

    private void takeTurns(FencedLock lock) throws IOException, InterruptedException {
        while (!Thread.interrupted()) {
            try {
                Grant grant = lock.acquire(Duration.ofSeconds(30)).get();
                work(grant);
                grant.release().get();
            } catch (ExecutionException e) {
                print("did not get the lock: " + e.getCause());
            }
            TimeUnit.MILLISECONDS.sleep(10);
        }
    }

    abstract void work(Grant grant);

    abstract void print(String text);
}

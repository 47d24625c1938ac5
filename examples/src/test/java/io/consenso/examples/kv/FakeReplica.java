// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.kv;

import io.consenso.Bytes;
import io.consenso.Command;
import io.consenso.ConsensusException;
import io.consenso.Membership;
import io.consenso.PeerId;
import io.consenso.ReadMode;
import io.consenso.Role;
import io.consenso.Status;
import io.consenso.Version;
import io.consenso.examples.kv.internal.server.Backend;
import io.consenso.examples.kv.internal.store.KvCommand;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A store without a cluster. One thread applies the commands, as in a replica. */
public final class FakeReplica implements AutoCloseable {
    private final KvStore store = new KvStore();
    private final ExecutorService lane = Executors.newSingleThreadExecutor();
    private volatile boolean isSlow;
    private volatile boolean holdsQueries;
    private volatile @Nullable ConsensusException failure;
    private volatile long index;

    public FakeReplica() {
        this(KvCommand.VERSION);
    }

    public FakeReplica(int version) {
        store.versionRaised(version);
    }

    /** Serves the tests in other packages that apply the commands themselves. */
    public static long longestValueBytes(KvStore store) {
        return store.longestValueBytes();
    }

    public Backend backend() {
        return new Backend(
                "a", this::propose, this::query, store::longestValueBytes, Runnable::run, this::status, List::of);
    }

    /** Delays the answers, so that many requests are in progress. */
    public void delayAnswers(boolean slow) {
        isSlow = slow;
    }

    /** Answers a query after all waiting commands: with the latest state that a replica may use. */
    public void answerQueriesLate() {
        holdsQueries = true;
    }

    public void failWith(ConsensusException exception) {
        failure = exception;
    }

    /** Returns the number of commands in the log. */
    public long commands() {
        return index;
    }

    private CompletableFuture<Bytes> propose(Bytes command, int version) {
        if (version > store.version()) {
            return CompletableFuture.failedFuture(new ConsensusException.NotSupported("needs version " + version));
        }
        return run(() -> {
            long next = index + 1;
            index = next;
            return store.apply(new Command(next, 0, 0, 0, command));
        });
    }

    private CompletableFuture<Bytes> query(Bytes query, ReadMode mode) {
        if (!holdsQueries) {
            return run(() -> store.query(query));
        }
        CompletableFuture<Bytes> future = new CompletableFuture<>();
        lane.execute(() -> {
            pause();
            lane.execute(() -> future.complete(store.query(query)));
        });
        return future;
    }

    private CompletableFuture<Bytes> run(Supplier<Bytes> task) {
        ConsensusException toThrow = failure;
        if (toThrow != null) {
            return CompletableFuture.failedFuture(toThrow);
        }
        CompletableFuture<Bytes> future = new CompletableFuture<>();
        lane.execute(() -> {
            if (isSlow && index % 200 == 0) {
                pause();
            }
            future.complete(task.get());
        });
        return future;
    }

    private static void pause() {
        try {
            Thread.sleep(1);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    private Status status() {
        Membership membership = Membership.of(List.of(PeerId.of("a")));
        Status.Latency none = new Status.Latency(0, 0, 0, 0, 0);
        return new Status(
                "fake",
                Role.LEADER,
                1,
                Optional.of(PeerId.of("a")),
                0,
                0,
                0,
                membership,
                Version.FIRST,
                0,
                0,
                0,
                none,
                none,
                Optional.ofNullable(failure).map(_ -> new Error("a\r\nrole:forged")));
    }

    @Override
    public void close() {
        lane.shutdown();
    }
}

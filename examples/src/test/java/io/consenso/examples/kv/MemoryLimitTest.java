// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.kv;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Bytes;
import io.consenso.Command;
import io.consenso.ReplicatedState.Snapshot;
import io.consenso.examples.kv.internal.store.KvCommand;
import io.consenso.examples.kv.internal.store.KvCommand.Op;
import io.consenso.examples.kv.internal.store.Reply;
import io.consenso.examples.kv.internal.store.Usage;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.Collections;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.concurrent.FutureTask;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MemoryLimitTest {
    private static final Reply FULL = new Reply.Failure("OOM command not allowed when used memory > 'maxmemory'.");
    private static final String VALUE = "v".repeat(10_000);

    private KvStore store = new KvStore();

    private Reply run(Op op, Object... args) {
        List<Bytes> encoded = Stream.of(args)
                .map(arg ->
                        arg instanceof Number number ? Bytes.ofLong(number.longValue()) : Bytes.ofUtf8((String) arg))
                .toList();
        return run(new KvCommand(op, encoded));
    }

    private Reply run(KvCommand command) {
        return Reply.decode(store.apply(new Command(1, 0, 0, 0, command.encode())));
    }

    private Usage usage() {
        return Usage.of(Reply.decode(store.query(new KvCommand(Op.USAGE).encode())))
                .orElseThrow();
    }

    /** Replaces the store by one that has restored its snapshot. Returns the format. */
    private int restart() throws IOException {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        store.snapshot().writeTo(out);
        int version = store.version();
        store = new KvStore();
        store.versionRaised(version);
        store.restore(new ByteArrayInputStream(out.toByteArray()));
        return out.toByteArray()[3];
    }

    private void lead(OptionalLong option) {
        LeaderTimer.dueLimit(store, option).ifPresent(this::run);
    }

    /** Logged commands depend on these numbers. */
    @Test
    void theSizeFollowsTheContent() {
        run(Op.SET, "k", "v");
        assertThat(usage().bytes()).isEqualTo(144);
        run(Op.APPEND, "k", "12345678");
        assertThat(usage().bytes()).isEqualTo(152);
        run(Op.EXPIRE, "k", 5);
        run(Op.EXPIRE, "k", 6);
        assertThat(usage().bytes()).isEqualTo(360);
        run(Op.SET, "k", "v".repeat(600_000));
        assertThat(usage().bytes()).isEqualTo(120 + (1 << 20));
        assertThat(store.longestValueBytes()).isEqualTo(1 << 20);
        run(Op.EXPIRE, "k", 5);
        store.apply(new Command(2, 0, 5, 0, new KvCommand(Op.TICK).encode()));
        assertThat(usage().bytes()).isZero();
        assertThat(store.longestValueBytes()).isOne();
    }

    @Test
    void aSnapshotKeepsSizeAndLimit() throws IOException {
        store.versionRaised(2);
        run(Op.MSET, "a", "1", "b", "2");
        run(Op.EXPIRE, "a", 100);
        run(Op.LIMIT_BY_OPTION, 200);
        Usage before = usage();
        assertThat(restart()).isEqualTo(3);
        assertThat(usage()).isEqualTo(before);
        assertThat(store.limit().option()).hasValue(200);
        assertThat(run(Op.SET, "c", "3")).isEqualTo(FULL);
        run(Op.FLUSHALL);
        assertThat(run(Op.SET, "c", "3")).isEqualTo(Reply.Status.OK);
        assertThat(usage().bytesMax()).isEqualTo(200);
    }

    @Test
    void aGroupOfVersionOneDoesWhatEarlierBuildsDo() throws IOException {
        run(Op.SET, "k", "v");
        lead(OptionalLong.of(1));
        for (Op op : List.of(Op.LIMIT, Op.LIMIT_BY_OPTION, Op.LIMIT_BY_DEFAULT)) {
            assertThat(run(op, 1)).isEqualTo(Reply.error("not a command of this store"));
        }
        run(Op.EXPIRE_IF, "k", 0, "\1");
        assertThat(run(Op.APPEND, "k", "w")).isEqualTo(new Reply.Int(2));
        assertThat(restart()).isEqualTo(1);
        run(Op.EXPIRE, "k", 5);
        assertThat(restart()).isEqualTo(2);
    }

    @Test
    void theDefaultIsSetOnceAndLeavesRoomAboveALargerStore() {
        run(Op.MSET, "a", "1", "b", "2");
        store.versionRaised(2);
        run(Op.LIMIT_BY_DEFAULT, 100);
        run(Op.LIMIT_BY_DEFAULT, 9_000);
        assertThat(usage().bytesMax()).isEqualTo(360);
        assertThat(run(Op.SET, "c", "3")).isEqualTo(Reply.Status.OK);
    }

    @Test
    void aLeaderSetsTheDefaultAndAChangedOptionButKeepsConfigSet() {
        store.versionRaised(2);
        lead(OptionalLong.empty());
        assertThat(usage().bytesMax()).isEqualTo(Runtime.getRuntime().maxMemory() / 2 - (16 << 20));
        lead(OptionalLong.of(1_000));
        assertThat(usage().bytesMax()).isEqualTo(1_000);
        run(Op.LIMIT, 0);
        lead(OptionalLong.of(1_000));
        lead(OptionalLong.empty());
        run(Op.LIMIT_BY_OPTION, 1_000);
        assertThat(usage().bytesMax()).isZero();
        lead(OptionalLong.of(2_000));
        assertThat(usage().bytesMax()).isEqualTo(2_000);
    }

    @Test
    void timesToLiveExceedTheLimitOnlyALittle() {
        store.versionRaised(2);
        String key = "k".repeat(1 << 20);
        run(Op.MSET, "a", "1", key, "1");
        run(Op.LIMIT, 2 << 20);
        assertThat(run(Op.EXPIRE, "a", 5)).isEqualTo(new Reply.Int(1));
        assertThat(run(Op.EXPIRE, key, 5)).isEqualTo(FULL);
        assertThat(run(Op.EXPIRE, key, 0)).isEqualTo(new Reply.Int(1));
    }

    @Test
    void aLoggedReadWithAHugeReplyIsAnError() {
        run(Op.SET, "k", "v".repeat(1 << 20));
        assertThat(run(new KvCommand(Op.MGET, Collections.nCopies(100_000, Bytes.ofUtf8("k")))))
                .isEqualTo(Reply.error("reply longer than 5242880 bytes; ask for fewer keys at a time"));
    }

    @Tag("long")
    @ParameterizedTest
    @CsvSource({"200000, 10, false", "100000, 10, true", "30000, 1000, false"})
    void theSizeIsNearTheUseOfTheHeap(int keys, int valueBytes, boolean expire) {
        long before = usedHeap();
        for (int i = 0; i < keys; i++) {
            run(Op.SET, "key:" + i, "v".repeat(valueBytes));
            run(expire ? Op.EXPIRE : Op.PERSIST, "key:" + i, 1_000);
        }
        long grown = usedHeap() - before;
        assertThat((double) usage().bytes() / grown).isBetween(0.85, 1.15);
    }

    /** The serial collector removes all garbage only in every fourth run. */
    private static long usedHeap() {
        Runtime runtime = Runtime.getRuntime();
        long least = Long.MAX_VALUE;
        for (int i = 0; i < 4; i++) {
            System.gc();
            least = Math.min(least, runtime.totalMemory() - runtime.freeMemory());
        }
        return least;
    }

    /** Begins to write a snapshot of 50 values that fill half of the heap. It does not end before its release. */
    private Snapshot snapshotOfAFullStore() throws IOException {
        store = new KvStore(100L * VALUE.length());
        setAll();
        Snapshot snapshot = store.snapshot();
        snapshot.writeTo(OutputStream.nullOutputStream());
        return snapshot;
    }

    private void setAll() {
        for (int i = 0; i < 50; i++) {
            assertThat(run(Op.SET, "k" + i, VALUE)).isEqualTo(Reply.Status.OK);
        }
    }

    /** Returns whether the changes have waited for the release. */
    private static boolean waitsFor(Snapshot snapshot, Callable<?> changes) throws Exception {
        FutureTask<?> task = new FutureTask<>(changes);
        Thread thread = new Thread(task);
        thread.start();
        while (!task.isDone() && thread.getState() != Thread.State.WAITING) {
            thread.join(1);
        }
        boolean waits = !task.isDone();
        snapshot.release();
        task.get();
        return waits;
    }

    @Test
    void aFullStoreIsNotReplacedWhileASnapshotKeepsIt() throws Exception {
        assertThat(waitsFor(snapshotOfAFullStore(), Executors.callable(this::setAll)))
                .isTrue();
        assertThat(waitsFor(snapshotOfAFullStore(), Executors.callable(() -> {
                    run(Op.FLUSHALL);
                    setAll();
                })))
                .isTrue();

        ByteArrayOutputStream fetched = new ByteArrayOutputStream();
        store.snapshot().writeTo(fetched);
        assertThat(waitsFor(snapshotOfAFullStore(), () -> {
                    store.restore(new ByteArrayInputStream(fetched.toByteArray()));
                    return true;
                }))
                .isTrue();
    }

    @Test
    void nothingWaitsForASnapshotThatKeepsLittleOrIsNotWrittenYet() throws Exception {
        assertThat(waitsFor(snapshotOfAFullStore(), Executors.callable(() -> {
                    for (int i = 0; i < 50; i++) {
                        run(Op.SET, "k0", VALUE);
                    }
                })))
                .isFalse();
        assertThat(waitsFor(store.snapshot(), Executors.callable(this::setAll))).isFalse();
    }
}

// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.etcd.measure;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.etcd.jetcd.api.CompactionRequest;
import io.etcd.jetcd.api.DeleteRangeRequest;
import io.etcd.jetcd.api.Event;
import io.etcd.jetcd.api.KeyValue;
import io.etcd.jetcd.api.PutRequest;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.TxnRequest;
import io.etcd.jetcd.api.TxnResponse;
import io.etcd.jetcd.api.WatchCreateRequest;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicBoolean;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Stores far more than the heap holds, and deletes many keys in one request. */
@Command(
        name = "size",
        description = {
            "Loads large random values and many small keys into members with 512 MiB of heap, kills and starts them,"
                    + " deletes the small keys in one request, and compacts. It checks the keys after each step.",
            "It needs about twice the size on the disk for each member."
        },
        mixinStandardHelpOptions = true)
final class Size implements Callable<Integer> {
    private static final int TRANSACTION_BYTES = 256 << 10;
    private static final int SMALL_BYTES = 16;
    private static final int OPERATIONS_MAX = 128;
    private static final int IN_FLIGHT = 12;
    private static final int SAMPLES = 1_000;
    private static final long FIRST_NAME = 1_000_000_000;

    @Mixin
    private final Setup setup = new Setup();

    @Option(names = "--mib", description = "The size of all large values; 10240 by default.")
    private long mib = 10_240;

    @Option(names = "--value-kib", description = "The size of one large value, at most 256; 128 by default.")
    private int valueKib = 128;

    @Option(names = "--small-keys", description = "500000 by default.")
    private int smallKeys = 500_000;

    @Option(names = "--members", description = "3 by default.")
    private int members = Side.MEMBERS;

    /** The number of all keys. The small ones come first. */
    private int keys;

    private long stepBegan;

    @Override
    public Integer call() throws Exception {
        if (smallKeys < 1 || mib < 1 || members < 1 || valueKib < 1 || valueKib > TRANSACTION_BYTES >> 10) {
            throw new IllegalArgumentException("all numbers must be positive, and --value-kib at most 256");
        }
        keys = Math.toIntExact(smallKeys + ((mib << 10) + valueKib - 1) / valueKib);
        try (Side side = setup.ours(members, "-Xmx512m")) {
            try {
                run(side);
            } catch (ExecutionException | RuntimeException e) {
                side.printLogs();
                throw e;
            }
        }
        return 0;
    }

    private void run(Side side) throws Exception {
        stepBegan = System.nanoTime();
        load(side, smallKeys, keys);
        report(side, "loaded %,d keys with %d KiB each", keys - smallKeys, valueKib);
        load(side, 0, smallKeys);
        report(side, "loaded %,d keys with %d bytes each", smallKeys, SMALL_BYTES);
        verify(side, 0);
        side.restart();
        report(side, "killed and started all members");
        verify(side, 0);
        long revision = delete(side, smallKeys);
        verify(side, smallKeys);
        requireCount(side, 0, keys, revision - 1);
        requireSamples(side, 0, revision - 1);
        report(side, "the count and the samples from before the delete are right");
        // The changes of the compacted revision itself stay.
        long later = side.blocking(0).put(probe()).getHeader().getRevision();
        require(
                side.blocking(0)
                        .compact(CompactionRequest.newBuilder()
                                .setRevision(later)
                                .build())
                        .hasHeader(),
                "no header");
        require(side.awaitQuiet(Duration.ofMinutes(30)), "the compaction does not end");
        report(side, "compacted");
        requireCompacted(side, revision - 1);
        verify(side, smallKeys);
    }

    private void load(Side side, int from, int until) throws Exception {
        int each = Math.min(OPERATIONS_MAX, TRANSACTION_BYTES / valueBytes(from));
        Load.<TxnResponse>run(IN_FLIGHT, number -> from + number * each < until, (number, response) -> {
            TxnRequest.Builder puts = TxnRequest.newBuilder();
            for (long i = from + number * each; i < Math.min(until, from + (number + 1) * each); i++) {
                puts.addSuccessBuilder().getRequestPutBuilder().setKey(key(i)).setValue(value(i));
            }
            side.keys(number).txn(puts.build(), response);
        });
    }

    /** Requires that each member has exactly the keys from the first on. */
    private void verify(Side side, int first) {
        for (int member = 0; member < members; member++) {
            requireCount(side, member, keys - first, 0);
        }
        requireSamples(side, first, 0);
        report(side, "each member has %,d keys, and the samples are right", keys - first);
    }

    private void requireCount(Side side, int member, int expected, long revision) {
        RangeRequest all = RangeRequest.newBuilder()
                .setKey(key(0))
                .setRangeEnd(key(keys))
                .setRevision(revision)
                .setCountOnly(true)
                .build();
        long count = side.blocking(member).range(all).getCount();
        require(count == expected, "member " + member + " has " + count + " keys");
    }

    private void requireSamples(Side side, int first, long revision) {
        for (int sample = 0; sample < SAMPLES; sample++) {
            int number =
                    ThreadLocalRandom.current().nextInt(sample % 2 * smallKeys, sample % 2 == 0 ? smallKeys : keys);
            RangeRequest read = RangeRequest.newBuilder()
                    .setKey(key(number))
                    .setRevision(revision)
                    .build();
            List<ByteString> found = side.blocking(sample).range(read).getKvsList().stream()
                    .map(KeyValue::getValue)
                    .toList();
            require(found.equals(number < first ? List.of() : List.of(value(number))), "key " + number + " is wrong");
        }
    }

    /** Deletes the first keys, while a watcher and a writer use other members. Returns the revision. */
    private long delete(Side side, int count) throws Exception {
        AtomicBoolean isOver = new AtomicBoolean();
        FutureTask<Long> longestWait = new FutureTask<>(() -> longestWait(side, isOver));
        long revision;
        try (Watch watch = new Watch(
                side.channel(1), WatchCreateRequest.newBuilder().setKey(key(0)).setRangeEnd(key(keys)))) {
            new Thread(longestWait, "writer").start();
            var response = side.blocking(0)
                    .deleteRange(DeleteRangeRequest.newBuilder()
                            .setKey(key(0))
                            .setRangeEnd(key(count))
                            .build());
            require(response.getDeleted() == count, "deleted " + response.getDeleted() + " keys");
            report(side, "deleted %,d keys in one request", count);
            revision = response.getHeader().getRevision();
            for (int events = 0; events < count; ) {
                for (Event event : watch.next().response().getEventsList()) {
                    require(
                            events < count
                                    && event.getType() == Event.EventType.DELETE
                                    && event.getKv().getModRevision() == revision
                                    && event.getKv().getKey().equals(key(events)),
                            "event " + events + " is wrong");
                    events++;
                }
            }
        } finally {
            isOver.set(true);
        }
        report(
                side,
                "a watcher has %,d events; another client waited at most %,d ms for a put",
                count,
                longestWait.get() / 1_000_000);
        return revision;
    }

    private static long longestWait(Side side, AtomicBoolean isOver) throws InterruptedException {
        long longest = 0;
        while (!isOver.get()) {
            long start = System.nanoTime();
            require(side.blocking(2).put(probe()).hasHeader(), "no header");
            longest = Math.max(longest, System.nanoTime() - start);
            Thread.sleep(10);
        }
        return longest;
    }

    private static void requireCompacted(Side side, long revision) {
        Status status = Status.OK;
        try {
            var unused = side.blocking(0)
                    .range(RangeRequest.newBuilder()
                            .setKey(key(0))
                            .setRevision(revision)
                            .build());
        } catch (StatusRuntimeException e) {
            status = e.getStatus();
        }
        require(status.getCode() == Status.Code.OUT_OF_RANGE, "a compacted revision is answered with " + status);
    }

    private void report(Side side, String step, Object... values) {
        long now = System.nanoTime();
        String text = String.format(Locale.ROOT, step, values);
        Measurements.print(
                "%6.1f s, %,7d MiB on a disk: %s",
                (now - stepBegan) / 1e9, side.status().getDbSize() >> 20, text);
        stepBegan = now;
    }

    private static void require(boolean holds, String otherwise) {
        if (!holds) {
            throw new IllegalStateException(otherwise);
        }
    }

    private static PutRequest probe() {
        return PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("/probe")).build();
    }

    private static ByteString key(long number) {
        return ByteString.copyFromUtf8("/size/" + (FIRST_NAME + number));
    }

    private int valueBytes(long number) {
        return number < smallKeys ? SMALL_BYTES : valueKib << 10;
    }

    private ByteString value(long number) {
        byte[] value = new byte[valueBytes(number)];
        new SplittableRandom(number).nextBytes(value);
        return UnsafeByteOperations.unsafeWrap(value);
    }
}

// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.etcd.compare;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import com.google.protobuf.StringValue;
import io.etcd.jetcd.api.CompactionRequest;
import io.etcd.jetcd.api.CompactionResponse;
import io.etcd.jetcd.api.LeaseGrantRequest;
import io.etcd.jetcd.api.LeaseGrantResponse;
import io.etcd.jetcd.api.LeaseRevokeRequest;
import io.etcd.jetcd.api.LeaseTimeToLiveRequest;
import io.etcd.jetcd.api.LeaseTimeToLiveResponse;
import io.etcd.jetcd.api.PutRequest;
import io.etcd.jetcd.api.WatchCancelRequest;
import io.etcd.jetcd.api.WatchCreateRequest;
import io.etcd.jetcd.api.WatchProgressRequest;
import io.etcd.jetcd.api.WatchRequest;
import io.etcd.jetcd.api.WatchResponse;
import io.grpc.netty.NettyChannelBuilder;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/** Sends the same requests to both servers, and fails at the first difference. */
final class Comparison implements AutoCloseable {
    private static final ByteString FENCE = RandomRequests.bytes("fence");
    private static final WatchRequest PROGRESS = WatchRequest.newBuilder()
            .setProgressRequest(WatchProgressRequest.getDefaultInstance())
            .build();

    /** A watcher, and the compacted revision at its creation. */
    private record Watcher(WatchCreateRequest request, long compacted) {}

    final Coverage coverage = new Coverage();
    final Exceptions exceptions = new Exceptions();
    final RandomRequests draw;

    private final Connection ours;
    private final Connection etcd;
    private final ExecutorService etcdThread = Executors.newSingleThreadExecutor();
    private final Map<Long, Watcher> watchers = new TreeMap<>();

    /** A compaction up to here cannot overtake a watcher. */
    private long delivered = Long.MAX_VALUE;

    private long latestStart;
    private boolean hasWatcherOfThePast;

    Comparison(NettyChannelBuilder ours, NettyChannelBuilder etcd, RandomGenerator random) {
        this.ours = new Connection(ours);
        this.etcd = new Connection(etcd);
        draw = new RandomRequests(random, exceptions);
    }

    /** Compares one request, and returns the answer. */
    Message send(Message request) {
        if (request instanceof CompactionRequest compaction
                && compaction.getRevision() > Math.max(delivered, draw.compacted)
                && compaction.getRevision() <= draw.revision) {
            compareWatchers();
        }
        return sendAll(List.of(request)).getFirst();
    }

    /** Each server gets a request as soon as it has answered the one before, without waiting for the other server. */
    List<Message> sendAll(List<? extends Message> requests) {
        long sentNanos = System.nanoTime();
        var pending = CompletableFuture.supplyAsync(
                () -> requests.stream().map(etcd::call).toList(), etcdThread);
        List<Message> actual = requests.stream().map(ours::call).toList();
        List<Message> expected = pending.join();
        for (int i = 0; i < requests.size(); i++) {
            Message request = requests.get(i);
            Message answer = expected.get(i);
            requireEqual(request, exceptions.excuse(request, actual.get(i), answer, sentNanos), answer);
            coverage.count(request, answer);
            follow(request, answer);
            if (request instanceof LeaseGrantRequest grant
                    && grant.getID() == 0
                    && answer instanceof LeaseGrantResponse drawn) {
                revoke(((LeaseGrantResponse) actual.get(i)).getID(), drawn.getID());
            }
        }
        return expected;
    }

    /** Removes a lease without keys from each server. It may have ended already. */
    void revoke(long ourId, long etcdId) {
        ours.call(LeaseRevokeRequest.newBuilder().setID(ourId).build());
        etcd.call(LeaseRevokeRequest.newBuilder().setID(etcdId).build());
    }

    private void follow(Message request, Message answer) {
        draw.revision = Math.max(draw.revision, Connection.revisionOf(answer));
        if (answer instanceof CompactionResponse) {
            draw.compacted = ((CompactionRequest) request).getRevision();
        } else if (answer instanceof WatchResponse response && response.getWatchId() != -1) {
            if (response.getCanceled()) {
                watchers.remove(response.getWatchId());
            } else {
                follow(response.getWatchId(), ((WatchRequest) request).getCreateRequest());
            }
        }
    }

    private void follow(long id, WatchCreateRequest request) {
        watchers.put(id, new Watcher(request, draw.compacted));
        long start = request.getStartRevision() == 0 ? draw.revision + 1 : request.getStartRevision();
        delivered = Math.min(delivered, Math.max(0, start) - 1);
        latestStart = Math.max(latestStart, start);
        hasWatcherOfThePast |= start <= draw.revision;
        if (start > draw.revision + 1) {
            coverage.count(Coverage.Situation.WATCH_OF_THE_FUTURE);
        } else if (start >= draw.compacted && start < draw.revision) {
            coverage.count(Coverage.Situation.WATCH_OF_THE_PAST);
        }
        if (request.getUnknownFields()
                        .getField(RandomRequests.WATCH_ID)
                        .getVarintList()
                        .contains(id)
                && id != 0) {
            coverage.count(Coverage.Situation.WATCH_WITH_A_CHOSEN_ID);
        }
    }

    /**
     * Waits until all watchers are current, and compares what they have received.
     *
     * <p>etcd 3.4.23 reports progress before it has sent the events. But it serves all watchers of the past in one pass. So
     * if a new one has got a past put, and then a new put, the others have got their events too.
     */
    void compareWatchers() {
        do {
            putFence();
        } while (draw.revision < latestStart);
        WatchCreateRequest.Builder fence =
                WatchCreateRequest.newBuilder().setKey(FENCE).setStartRevision(hasWatcherOfThePast ? draw.revision : 0);
        long id = ((WatchResponse)
                        send(WatchRequest.newBuilder().setCreateRequest(fence).build()))
                .getWatchId();
        if (hasWatcherOfThePast) {
            awaitEvents();
        }
        putFence();
        awaitEvents();
        send(PROGRESS);
        watchers.forEach(this::compareEvents);
        assertThat(watchers.keySet())
                .as("the watchers with events")
                .containsAll(ours.watches().receivers());
        ours.watches().clear();
        etcd.watches().clear();
        cancel(id);
        delivered = draw.revision;
        hasWatcherOfThePast = false;
    }

    private void putFence() {
        send(PutRequest.newBuilder().setKey(FENCE).build());
    }

    private void awaitEvents() {
        ours.call(PROGRESS);
        watchers.forEach((id, watcher) -> {
            int count = Exceptions.certain(ours.watches().received(id), watcher.compacted())
                    .size();
            if (!etcd.watches()
                    .await(() -> Exceptions.certain(etcd.watches().received(id), watcher.compacted())
                                    .size()
                            >= count)) {
                compareEvents(id, watcher);
            }
        });
    }

    private void compareEvents(long id, Watcher watcher) {
        List<Message> expected = etcd.watches().received(id);
        List<Message> actual = exceptions.excuse(ours.watches().received(id), expected, watcher.compacted());
        for (int i = 0; i < Math.max(actual.size(), expected.size()); i++) {
            requireEqual(
                    watcher.request(),
                    i < actual.size() ? actual.get(i) : StringValue.of("no event " + i),
                    i < expected.size() ? expected.get(i) : StringValue.of("no event " + i));
        }
        coverage.countReceived(expected);
        assertThat(watcher.request().getProgressNotify()
                        || !ours.watches().notifications().containsKey(id))
                .as("only a watcher that has asked for it is told of progress")
                .isTrue();
    }

    /** Compares the notification that a quiet watcher gets. */
    void comparePeriodicProgress() {
        var quiet = WatchCreateRequest.newBuilder()
                .setKey(FENCE)
                .setProgressNotify(true)
                .build();
        long id = ((WatchResponse)
                        send(WatchRequest.newBuilder().setCreateRequest(quiet).build()))
                .getWatchId();
        List<Message> told = new ArrayList<>();
        for (WatchInbox inbox : List.of(ours.watches(), etcd.watches())) {
            assertThat(inbox.await(() -> inbox.notifications().containsKey(id)))
                    .as("a notification")
                    .isTrue();
            told.add(Objects.requireNonNull(inbox.notifications().get(id)));
        }
        requireEqual(quiet, told.get(0), told.get(1));
        coverage.count(Coverage.Situation.PERIODIC_PROGRESS);
    }

    /** Lets a lease with two keys end by itself, while they are watched. */
    void compareExpiry(long id) {
        send(WatchRequest.newBuilder()
                .setCreateRequest(WatchCreateRequest.newBuilder()
                        .setRangeEnd(RandomRequests.OPEN)
                        .setPrevKv(true))
                .build());
        send(LeaseGrantRequest.newBuilder().setID(id).setTTL(5).build());
        send(RandomRequests.transactionOf(Stream.of("b", "a")
                .map(key -> PutRequest.newBuilder()
                        .setKey(RandomRequests.bytes(key))
                        .setLease(id)
                        .build())
                .toList()));
        Message lease = LeaseTimeToLiveRequest.newBuilder().setID(id).build();
        long start = System.nanoTime();
        for (Connection server : List.of(ours, etcd)) {
            while (((LeaseTimeToLiveResponse) server.call(lease)).getGrantedTTL() > 0) {
                assertThat(Duration.ofNanos(System.nanoTime() - start))
                        .as("the life of a lease")
                        .isLessThan(Duration.ofMinutes(1));
                LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(100));
            }
        }
        send(lease);
    }

    /** Compares the watchers, and cancels most of them, and one that may not exist. */
    void cancelSomeWatchers() {
        compareWatchers();
        List.copyOf(watchers.keySet()).stream().filter(_ -> !draw.oneIn(3)).forEach(this::cancel);
        cancel(draw.oneIn(2) ? 3 : -5);
    }

    private void cancel(long id) {
        send(WatchRequest.newBuilder()
                .setCancelRequest(WatchCancelRequest.newBuilder().setWatchId(id))
                .build());
    }

    /** Compares the watchers, and ends their streams. */
    void endWatchers() {
        compareWatchers();
        ours.replaceWatchStream();
        etcd.replaceWatchStream();
        watchers.clear();
        delivered = Long.MAX_VALUE;
    }

    private void requireEqual(Message request, Message actual, Message expected) {
        if (!actual.equals(expected)) {
            throw new AssertionError(String.format(
                    Locale.ROOT,
                    "the servers differ after %d requests, at revision %d, compacted at %d%nrequest: %s%nours: %s%netcd: %s",
                    coverage.requests(),
                    draw.revision,
                    draw.compacted,
                    text(request),
                    text(actual),
                    text(expected)));
        }
    }

    private static String text(Message message) {
        String text =
                message.getClass().getSimpleName() + " " + message.toString().replaceAll("\\s+", " ");
        return text.length() > 3000
                ? text.substring(0, 3000) + "... (" + message.getSerializedSize() + " bytes)"
                : text;
    }

    @Override
    public void close() {
        etcdThread.shutdownNow();
        ours.close();
        etcd.close();
    }
}

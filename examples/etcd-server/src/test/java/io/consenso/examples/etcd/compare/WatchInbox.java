// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.etcd.compare;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Empty;
import com.google.protobuf.Message;
import io.etcd.jetcd.api.WatchCreateRequest;
import io.etcd.jetcd.api.WatchGrpc;
import io.etcd.jetcd.api.WatchRequest;
import io.etcd.jetcd.api.WatchResponse;
import io.grpc.Channel;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/** One stream of watches. It sorts what arrives by watcher, so that the batching of a server does not show. */
final class WatchInbox implements StreamObserver<WatchResponse> {
    static final int WAIT_SECONDS_MAX = 60;

    /** Its range is empty, so both servers refuse it, in the order of the requests. */
    private static final WatchRequest REFUSED = WatchRequest.newBuilder()
            .setCreateRequest(WatchCreateRequest.newBuilder()
                    .setKey(RandomRequests.bytes("b"))
                    .setRangeEnd(RandomRequests.bytes("a")))
            .build();

    private final CompletableFuture<StreamObserver<WatchRequest>> requests = new CompletableFuture<>();
    private final Queue<Message> answers = new ArrayDeque<>();
    private final Map<Long, List<Message>> received = new HashMap<>();
    private final Map<Long, Message> notifications = new HashMap<>();
    private String end = "";

    private WatchInbox() {}

    static WatchInbox open(Channel channel) {
        WatchInbox inbox = new WatchInbox();
        inbox.requests.complete(WatchGrpc.newStub(channel).watch(inbox));
        return inbox;
    }

    /** Returns the answer to a request, or {@link Empty} if a cancellation gets none. */
    Message call(WatchRequest request) {
        requests.join().onNext(request);
        if (!request.hasCancelRequest()) {
            return nextAnswer();
        }
        requests.join().onNext(REFUSED);
        Message first = nextAnswer();
        if (((WatchResponse) first).getCreated()) {
            return Empty.getDefaultInstance();
        }
        nextAnswer();
        return first;
    }

    private synchronized Message nextAnswer() {
        assertThat(await(() -> !answers.isEmpty()))
                .as("an answer on the stream of watches")
                .isTrue();
        return answers.remove();
    }

    /** Returns the events of a watcher since {@link #clear}, and the response that says that it is compacted. */
    synchronized List<Message> received(long watcher) {
        return List.copyOf(received.getOrDefault(watcher, List.of()));
    }

    /** Returns the last periodic notification of each watcher since {@link #clear}. */
    synchronized Map<Long, Message> notifications() {
        return Map.copyOf(notifications);
    }

    synchronized Set<Long> receivers() {
        return Set.copyOf(received.keySet());
    }

    synchronized void clear() {
        received.clear();
        notifications.clear();
    }

    /** Returns whether the condition has come true in time. */
    synchronized boolean await(BooleanSupplier condition) {
        long start = System.nanoTime();
        while (!condition.getAsBoolean()) {
            assertThat(end).as("the end of the stream of watches").isEmpty();
            if (System.nanoTime() - start > TimeUnit.SECONDS.toNanos(WAIT_SECONDS_MAX)) {
                return false;
            }
            try {
                wait(1000);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new AssertionError(e);
            }
        }
        return true;
    }

    void close() {
        requests.join().onError(Status.CANCELLED.asException());
    }

    @Override
    public synchronized void onNext(WatchResponse response) {
        long id = response.getWatchId();
        if (response.getEventsCount() > 0) {
            received.computeIfAbsent(id, _ -> new ArrayList<>()).addAll(response.getEventsList());
        } else if (response.getCompactRevision() != 0) {
            received.computeIfAbsent(id, _ -> new ArrayList<>()).add(Connection.withoutIds(response));
        } else if (response.getCreated() || response.getCanceled() || id == -1) {
            // A new watcher can have the id of an old one.
            notifications.remove(id);
            answers.add(Connection.withoutIds(response));
        } else {
            notifications.put(id, Connection.withoutIds(response));
        }
        notifyAll();
    }

    @Override
    public synchronized void onError(Throwable failure) {
        end = failure.toString();
        notifyAll();
    }

    @Override
    public synchronized void onCompleted() {
        end = "completed";
        notifyAll();
    }
}

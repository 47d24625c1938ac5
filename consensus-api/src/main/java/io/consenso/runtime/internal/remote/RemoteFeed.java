// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.remote;

import io.consenso.EventPosition;
import io.consenso.EventsLostException;
import io.consenso.runtime.internal.feed.Place;
import io.consenso.runtime.internal.node.ReplicaContext;
import io.consenso.runtime.proto.ClientReply;
import io.consenso.runtime.proto.FeedReply;
import io.consenso.runtime.proto.FeedRequest;
import io.consenso.spi.Frame;
import io.consenso.spi.MemoryBudget;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/** Answers the requests of remote subscribers. Each asks for one page at a time, so a replica keeps no state for it. */
record RemoteFeed(ReplicaContext context, ServedReplica replica) {
    private static final int PAGE_BYTES = 256 << 10;
    private static final int SMALL_PAGE_BYTES = 64 << 10;

    /**
     * The size of a page if the client asks for large pages and memory allows them. Under load, a round trip takes as
     * long as a batch of commands, so a reader catches up only if a page has more events than a batch. A frame just
     * above 1 MiB would take two regions of a small heap.
     */
    private static final int PAGE_BYTES_MAX = 1_000 << 10;

    /** A request of a disconnected client counts against the limit at most this long. */
    private static final long WAIT_MILLIS_MAX = 5_000;

    /** @param withValue returns an answer with these bytes, or throws if there is no room for them */
    CompletableFuture<CallAnswer> read(FeedRequest request, Function<Frame, CallAnswer> withValue) {
        if (!request.hasFrom()) {
            return replica.feedEnd()
                    .thenApply(end -> new CallAnswer(ClientReply.newBuilder().setFeed(reply(end))));
        }
        long waitMillis = Math.min(WAIT_MILLIS_MAX, Integer.toUnsignedLong(request.getWaitMillis()));
        long untilNanos = context.host().nanoTime() + TimeUnit.MILLISECONDS.toNanos(waitMillis);
        long spareBytes = context.node().budget().bytesMax(MemoryBudget.Use.CLIENT_OUTPUT) / 8;
        int usualBytes = request.getSmall() ? SMALL_PAGE_BYTES : PAGE_BYTES;
        int pageBytes = (int) Math.max(usualBytes, request.getLarge() ? Math.min(PAGE_BYTES_MAX, spareBytes) : 0);
        int bytesMax = Math.min(pageBytes, context.transport().frameBytesMax() / 2);
        return replica.readFeed(Place.decode(request.getFrom()), bytesMax, untilNanos)
                .handle((page, failure) -> {
                    if (failure instanceof EventsLostException lost) {
                        return new CallAnswer(ClientReply.newBuilder()
                                .setFeed(reply(lost.oldest()).setLost(true)));
                    } else if (failure != null) {
                        throw new CompletionException(failure);
                    } else if (page.isEmpty() && !replica.health().isReady()) {
                        // It may be cut off from the group. The client then looks for another replica.
                        return new CallAnswer(RemoteCalls.refusal(false));
                    }
                    CallAnswer answer = withValue.apply(new Frame(page.parts()));
                    return new CallAnswer(answer.reply().setFeed(reply(page.next())), answer.value());
                });
    }

    private static FeedReply.Builder reply(EventPosition next) {
        return FeedReply.newBuilder().setNext(Place.encode(next));
    }
}

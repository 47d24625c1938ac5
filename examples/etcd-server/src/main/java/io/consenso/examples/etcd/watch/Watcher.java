// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.etcd.watch;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.consenso.examples.etcd.store.History;
import io.consenso.examples.etcd.store.KeyRange;
import io.consenso.examples.etcd.store.NewerFields;
import io.consenso.examples.etcd.store.Place;
import io.consenso.examples.etcd.store.Requests;
import io.etcd.jetcd.api.Event;
import io.etcd.jetcd.api.ResponseHeader;
import io.etcd.jetcd.api.WatchCreateRequest;
import io.etcd.jetcd.api.WatchResponse;
import java.util.ArrayList;
import java.util.List;

/** One watch, and how far it has come. A response has whole revisions, unless it is marked as a fragment. */
final class Watcher {
    /** A response of this size ends with its revision. */
    private static final int RESPONSE_BYTES = 256 << 10;

    /** A revision that does not fit is sent in fragments. Clients of gRPC accept 4 MiB by default. */
    private static final int RESPONSE_BYTES_MAX = 3840 << 10;

    private static final int EVENT_BYTES = 4;

    final long id;

    private final WatchCreateRequest request;
    private final KeyRange range;
    private final int responseBytesMax;
    private final WatchStream.Output output;

    /** The events that wait for the end of their revision, encoded as a response. Objects need up to eight times more. */
    private ByteString held = ByteString.EMPTY;

    private long lastRevision;
    private Place next;
    private boolean isInFragments;
    private boolean isQuiet = true;
    private boolean owesProgress;

    Watcher(long id, WatchCreateRequest request, long revision, WatchStream.Output output) {
        this.id = id;
        this.request = request;
        this.output = output;
        // etcd watches the smallest key in place of an empty one.
        range = new KeyRange(request.getKey().isEmpty() ? KeyRange.OPEN : request.getKey(), request.getRangeEnd());
        responseBytesMax = NewerFields.wantsFragments(request) ? Requests.BYTES_MAX : RESPONSE_BYTES_MAX;
        next = Place.startOf(request.getStartRevision() == 0 ? revision + 1 : request.getStartRevision());
    }

    static WatchResponse.Builder response(long id, long revision) {
        return WatchResponse.newBuilder()
                .setWatchId(id)
                .setHeader(ResponseHeader.newBuilder().setRevision(revision));
    }

    /** Sends at most one response. Returns false if the watch has ended, because its changes are compacted. */
    boolean advance(Round round) {
        History history = round.history;
        if (next.revision() < history.compacted()) {
            output.send(response(id, 0).setCanceled(true).setCompactRevision(history.compacted()));
            return false;
        }
        long end = history.end(range, next.revision());
        if (next.revision() < end) {
            read(round.from(next, end), history);
        }
        if (owesProgress && isCurrent(history)) {
            output.send(response(id, history.revision()));
            owesProgress = false;
        }
        return true;
    }

    private void read(Round.Batch batch, History history) {
        List<Event> events = new ArrayList<>();
        long total = held.size();
        for (History.Entry entry : batch.within(range)) {
            if (request.getFiltersValueList().contains(entry.event().getTypeValue())) {
                continue;
            }
            Event event = request.getPrevKv() ? history.eventWithPrevious(entry) : entry.event();
            int bytes = event.getSerializedSize() + EVENT_BYTES;
            long revision = entry.place().revision();
            boolean continues = revision == lastRevision;
            if (total > 0 && total + bytes > (continues ? responseBytesMax : RESPONSE_BYTES)) {
                next = continues ? entry.place() : Place.startOf(revision);
                send(events);
                return;
            }
            events.add(event);
            total += bytes;
            lastRevision = revision;
        }
        next = batch.end();
        if (!next.isStart()) {
            held = held.concat(
                    WatchResponse.newBuilder().addAllEvents(events).build().toByteString());
        } else if (total > 0) {
            send(events);
        }
    }

    /** Some clients continue behind the revision of the header, so it is never that of a change that is not sent. */
    private void send(List<Event> events) {
        isInFragments = !next.isStart();
        WatchResponse.Builder response = response(id, next.revision() - 1);
        try {
            response.mergeFrom(held).addAllEvents(events);
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalStateException(e);
        }
        output.send(isInFragments ? response.setUnknownFields(NewerFields.FRAGMENT) : response);
        held = ByteString.EMPTY;
        isQuiet = false;
        owesProgress = false;
    }

    void notifyProgress() {
        owesProgress = request.getProgressNotify() && isQuiet;
        isQuiet = true;
    }

    boolean isBehind(History history) {
        return next.revision() < history.end(range, next.revision());
    }

    /** Returns whether the client has all events up to the newest revision, and has not asked for a later start. */
    boolean isCurrent(History history) {
        return next.isStart() && next.revision() == history.revision() + 1;
    }

    /**
     * Returns whether the other watchers of the stream must wait. Clients join consecutive fragments, so nothing may come
     * between them. And only one watcher of a stream may hold more than its share of a response.
     */
    boolean keepsTurn(int watchers) {
        return isInFragments || held.size() > RESPONSE_BYTES / watchers;
    }

    boolean isInFragments() {
        return isInFragments;
    }
}

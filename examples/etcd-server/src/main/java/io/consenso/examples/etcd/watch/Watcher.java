// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.etcd.watch;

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

    /** The events in front of {@link #next} that wait for the end of their revision. */
    private final List<Event> held = new ArrayList<>();

    private long heldBytes;
    private Place next;
    private boolean isInFragments;
    private boolean isQuiet = true;
    private boolean owesProgress;

    Watcher(long id, WatchCreateRequest request, long revision, WatchStream.Output output) {
        this.id = id;
        this.request = request;
        this.output = output;
        range = new KeyRange(request.getKey(), request.getRangeEnd());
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
        if (isBehind(history)) {
            read(round.from(next));
        }
        if (owesProgress && isCurrent(history)) {
            output.send(response(id, history.revision()));
            owesProgress = false;
        }
        return true;
    }

    private void read(Round.Batch batch) {
        for (History.Entry entry : batch.within(range)) {
            if (request.getFiltersValueList().contains(entry.event().getTypeValue())) {
                continue;
            }
            Event event = request.getPrevKv() ? entry.eventWithPrevious() : entry.event();
            int bytes = event.getSerializedSize() + EVENT_BYTES;
            long revision = entry.place().revision();
            boolean continues =
                    !held.isEmpty() && held.get(held.size() - 1).getKv().getModRevision() == revision;
            if (!held.isEmpty() && heldBytes + bytes > (continues ? responseBytesMax : RESPONSE_BYTES)) {
                next = continues ? entry.place() : Place.startOf(revision);
                send();
                return;
            }
            held.add(event);
            heldBytes += bytes;
        }
        next = batch.end();
        if (next.isStart() && !held.isEmpty()) {
            send();
        }
    }

    /** Some clients continue behind the revision of the header, so it is never that of a change that is not sent. */
    private void send() {
        isInFragments = !next.isStart();
        WatchResponse.Builder response = response(id, next.revision() - 1).addAllEvents(held);
        output.send(isInFragments ? response.setUnknownFields(NewerFields.FRAGMENT) : response);
        held.clear();
        heldBytes = 0;
        isQuiet = false;
        owesProgress = false;
    }

    void notifyProgress() {
        owesProgress = request.getProgressNotify() && isQuiet;
        isQuiet = true;
    }

    boolean isBehind(History history) {
        return next.revision() < history.end();
    }

    /** Returns whether the client has all events up to the newest revision, and has not asked for a later start. */
    boolean isCurrent(History history) {
        return next.revision() == history.revision() + 1;
    }

    boolean isInFragments() {
        return isInFragments;
    }
}

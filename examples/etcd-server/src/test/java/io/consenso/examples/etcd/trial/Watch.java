// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.etcd.trial;

import io.etcd.jetcd.api.Event;
import io.etcd.jetcd.api.WatchCreateRequest;
import java.util.ArrayList;
import java.util.List;

/** One watch of a client, over all its connections. It compares each response with the {@link Model}. */
public final class Watch {
    private final WatchCreateRequest request;
    private final Oracle oracle;
    private final Findings findings;
    private final List<Event> events = new ArrayList<>();

    /** The first revision that has not arrived; 0 until the server has chosen the start. */
    private long next;

    private long progress;
    private long compacted;
    private boolean wasCreated;

    Watch(WatchCreateRequest request, Oracle oracle, Findings findings) {
        this.request = request;
        this.oracle = oracle;
        this.findings = findings;
        next = request.getStartRevision();
    }

    /** Returns the events so far, such as {@code put a@2} and {@code delete a@3}. */
    public List<String> events() {
        return events.stream()
                .map(event -> (event.getType() == Event.EventType.PUT ? "put " : "delete ")
                        + event.getKv().getKey().toStringUtf8() + "@"
                        + event.getKv().getModRevision())
                .toList();
    }

    /** Returns the first revision that has not arrived. */
    public long next() {
        return next;
    }

    /** Returns the revision of the last progress, or 0. */
    public long progress() {
        return progress;
    }

    /** Returns the compaction that has ended the watch, or 0. */
    public long compacted() {
        return compacted;
    }

    /** Returns whether no event is missing up to now, or the watch was told of a compaction. */
    boolean isComplete() {
        return compacted != 0
                || (wasCreated
                        && oracle.model.events(request, next, Long.MAX_VALUE).isEmpty());
    }

    WatchCreateRequest resumption() {
        return request.toBuilder().setStartRevision(next).build();
    }

    void onCreated(long revision) {
        findings.countIf(wasCreated, Case.WATCH_RESUMED);
        findings.countIf(wasCreated && next > revision + 1, Case.WATCH_AHEAD_OF_ITS_MEMBER);
        wasCreated = true;
        next = next == 0 ? revision + 1 : next;
    }

    /** Takes the events of one response, or of all its fragments. */
    void onEvents(List<Event> got, long header) {
        long last = got.getLast().getKv().getModRevision();
        List<Event> expected = oracle.model.events(request, next, Math.max(last, header));
        for (int i = 0; i < Math.max(got.size(), expected.size()); i++) {
            Object one = i < got.size() ? got.get(i) : "the end of the response";
            Object wanted = i < expected.size() ? expected.get(i) : "nothing more";
            findings.require(
                    one.equals(wanted) || one.equals(afterCompaction(wanted)),
                    () -> this + " gets " + one + " in place of " + wanted);
        }
        findings.require(header >= last, () -> this + " gets revision " + last + " under the header " + header);
        findings.count(Case.EVENT_DELIVERED);
        findings.countIf(got.getFirst().hasPrevKv(), Case.PREVIOUS_VALUE_DELIVERED);
        findings.countIf(
                got.getFirst().getKv().getModRevision() == oracle.model.state().compacted(),
                Case.EVENT_OF_THE_COMPACTED_REVISION);
        oracle.watched(last);
        events.addAll(got);
        next = last + 1;
    }

    /** The previous value of an event may be left out once the revision in front of the event is compacted. */
    private Object afterCompaction(Object wanted) {
        return wanted instanceof Event event
                        && event.getKv().getModRevision()
                                <= oracle.model.state().compacted()
                ? event.toBuilder().clearPrevKv().build()
                : wanted;
    }

    void onProgress(long revision) {
        findings.require(revision >= next - 1, () -> this + " is sent back by the progress " + revision);
        findings.require(
                oracle.model.events(request, next, revision).isEmpty(),
                () -> this + " gets the false progress " + revision);
        oracle.watched(revision);
        progress = revision;
        next = revision + 1;
    }

    void onCompacted(long revision) {
        findings.require(
                revision > next && revision <= oracle.model.state().compacted(),
                () -> this + " is told of a compaction at " + revision + " in " + oracle.model.state());
        findings.count(Case.WATCH_COMPACTED);
        compacted = revision;
    }

    @Override
    public String toString() {
        return "the watch of " + request.getKey().toStringUtf8() + " at revision " + next;
    }
}

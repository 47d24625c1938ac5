// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.etcd.trial;

import io.consenso.PeerId;
import io.etcd.jetcd.api.WatchCancelRequest;
import io.etcd.jetcd.api.WatchCreateRequest;
import io.etcd.jetcd.api.WatchProgressRequest;
import io.etcd.jetcd.api.WatchRequest;
import io.etcd.jetcd.api.WatchResponse;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Runs several watches over one stream, as etcd's client for Go does. It joins fragments, and on a new connection it creates
 * each watch again behind its last event or progress.
 */
public final class WatchClient {
    private static final int FRAGMENT = 7;
    private static final int MESSAGE_BYTES_MAX = 4 << 20;
    private static final long WHOLE_STREAM = -1;

    private final SimulatedEtcd etcd;
    private final Findings findings;
    private final RandomGenerator random;
    private final int windowBytes;
    private final List<Watch> watches = new ArrayList<>();

    // The state of the connection.
    private final Queue<Watch> requested = new ArrayDeque<>();
    private final Map<Long, Watch> created = new LinkedHashMap<>();
    private final Set<Long> canceled = new HashSet<>();
    private final List<WatchResponse> fragments = new ArrayList<>();
    private @Nullable Connection connection;

    private Duration delayMax = Duration.ofMillis(1);
    private long responsesLeft = Long.MAX_VALUE;
    private boolean isReadPlanned;

    /** Creates a client without a connection. Its server may send while fewer than so many bytes are unread. */
    public WatchClient(SimulatedEtcd etcd, String name, int windowBytes) {
        this.etcd = etcd;
        this.windowBytes = windowBytes;
        findings = etcd.findings;
        random = etcd.simulation.random("reads of " + name);
    }

    /** Drops the connection, and resumes the watches on a member, unless that is down. */
    public WatchClient connect(PeerId peer) {
        if (connection != null) {
            connection.close();
        }
        etcd.server(peer).ifPresent(server -> connection = new Connection(etcd, server, this, windowBytes));
        watches.forEach(this::create);
        return this;
    }

    void disconnected() {
        connection = null;
        requested.clear();
        created.clear();
        canceled.clear();
        fragments.clear();
    }

    /** Returns the connection, unless it is lost. */
    public Optional<Connection> connection() {
        return Optional.ofNullable(connection);
    }

    /** Adds a watch. */
    public Watch watch(WatchCreateRequest.Builder request) {
        Watch watch = new Watch(request.build(), etcd.oracle, findings);
        watches.add(watch);
        create(watch);
        return watch;
    }

    private void create(Watch watch) {
        if (connection != null) {
            requested.add(watch);
            request(WatchRequest.newBuilder().setCreateRequest(watch.resumption()));
        }
    }

    /** Ends a watch, unless its creation is still under way. */
    public void cancel(Watch watch) {
        created.forEach((id, known) -> {
            if (known.equals(watch) && watches.remove(watch)) {
                canceled.add(id);
                request(WatchRequest.newBuilder()
                        .setCancelRequest(WatchCancelRequest.newBuilder().setWatchId(id)));
            }
        });
    }

    /** Asks for the progress of all watches. */
    public void requestProgress() {
        request(WatchRequest.newBuilder().setProgressRequest(WatchProgressRequest.getDefaultInstance()));
    }

    private void request(WatchRequest.Builder request) {
        connection().ifPresent(open -> open.request(request.build()));
    }

    /** Returns the watches that have not ended. */
    List<Watch> watches() {
        return List.copyOf(watches);
    }

    /** Sets how long the client takes for a response at most. */
    void readWithin(Duration delay) {
        delayMax = delay;
    }

    /** Reads only so many further responses. */
    public void read(long responses) {
        responsesLeft = responses;
        readSoon();
    }

    /** Reads all responses until each watch has all events or was told of a compaction. */
    public void awaitAll() {
        read(Long.MAX_VALUE);
        long deadline = etcd.simulation.now() + Duration.ofSeconds(30).toNanos();
        while (!watches.stream().allMatch(Watch::isComplete)) {
            findings.require(
                    etcd.simulation.now() < deadline,
                    () -> "events do not reach "
                            + watches.stream()
                                    .filter(watch -> !watch.isComplete())
                                    .toList() + " in " + etcd.oracle.model.state());
            etcd.pass(Duration.ofMillis(50));
        }
    }

    void readSoon() {
        if (!isReadPlanned) {
            isReadPlanned = true;
            etcd.simulation.after(Duration.ofNanos(random.nextLong(1, delayMax.toNanos())), this::readOne);
        }
    }

    private void readOne() {
        isReadPlanned = false;
        if (responsesLeft > 0) {
            connection().flatMap(Connection::read).ifPresent(response -> {
                responsesLeft--;
                receive(response);
                readSoon();
            });
        }
    }

    private void receive(WatchResponse response) {
        long id = response.getWatchId();
        long revision = response.getHeader().getRevision();
        findings.saw(revision + response.getSerializedSize());
        findings.require(revision <= etcd.revision(), () -> "a response is ahead of the group: " + response);
        findings.require(response.getSerializedSize() <= MESSAGE_BYTES_MAX, () -> "a response is too large for gRPC");
        findings.require(
                fragments.isEmpty()
                        || (id == fragments.getFirst().getWatchId()
                                && (response.getEventsCount() > 0 || response.getCompactRevision() != 0)),
                () -> "a response comes between fragments: " + response);
        if (response.getCreated()) {
            findings.require(!response.getCanceled() && !created.containsKey(id), () -> "no new watch: " + response);
            created.put(id, requested.remove());
            created.get(id).onCreated(revision);
        } else if (id == WHOLE_STREAM) {
            findings.count(Case.PROGRESS_ANSWERED);
            created.values().forEach(watch -> watch.onProgress(revision));
        } else if (created.containsKey(id)) {
            receive(created.get(id), response);
        } else {
            // A compaction may have ended the watch while the client canceled it.
            findings.require(
                    response.getCanceled() && canceled.remove(id), () -> "a response has no watch: " + response);
        }
    }

    private void receive(Watch watch, WatchResponse response) {
        if (response.getCanceled()) {
            if (response.getCompactRevision() != 0) {
                watch.onCompacted(response.getCompactRevision());
            } else {
                findings.require(!watches.contains(watch), () -> watch + " is canceled without a request");
                findings.count(Case.WATCH_CANCELED);
            }
            fragments.clear();
            watches.remove(watch);
            created.remove(response.getWatchId());
        } else if (response.getEventsCount() == 0) {
            findings.require(watch.resumption().getProgressNotify(), () -> watch + " has not asked for progress");
            findings.count(Case.PROGRESS_NOTIFIED);
            watch.onProgress(response.getHeader().getRevision());
        } else if (Calls.field(response, FRAGMENT) != 0) {
            findings.count(Case.FRAGMENT_DELIVERED);
            fragments.add(response);
        } else {
            fragments.add(response);
            watch.onEvents(
                    fragments.stream()
                            .flatMap(part -> part.getEventsList().stream())
                            .toList(),
                    response.getHeader().getRevision());
            fragments.clear();
        }
    }
}

// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.history.commandlog;

import com.google.protobuf.MessageLite;
import io.consenso.Bytes;
import io.consenso.ConsensusException;
import io.consenso.runtime.internal.core.loop.TaskContext;
import io.consenso.runtime.internal.node.ReplicaContext;
import io.consenso.runtime.proto.LogPage;
import io.consenso.runtime.proto.SessionCheckpoint;
import io.consenso.spi.Entry;
import io.consenso.spi.Host;
import io.consenso.spi.SnapshotStore;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Reads the committed log for an administrator, on a lane of its own. It never delays a compaction. Thread-safe. */
public final class LogServer {
    public static final String ENTRIES = "log/entries";
    public static final String SESSIONS = "log/sessions";

    private static final int PAGE_BYTES = 256 << 10;

    private final TaskContext loop;
    private final SnapshotStore snapshots;

    // Guarded by this. Most replicas are never asked, so the first question creates the lane.
    private Host.@Nullable Lane lane;
    private boolean isClosed;

    public LogServer(TaskContext loop, SnapshotStore snapshots) {
        this.loop = loop;
        this.snapshots = snapshots;
    }

    /** Returns an encoded {@link LogPage}. */
    public CompletableFuture<Bytes> entriesAfter(long index) {
        return answer(() -> {
            long committed = Math.max(
                    loop.appliedState().commitIndex(), loop.appliedState().appliedIndex());
            // The other half of a frame is for the headers.
            long bytesMax = Math.min(PAGE_BYTES, loop.context().transport().frameBytesMax() / 2);
            List<Entry> entries =
                    index < committed ? loop.tail().entries(index + 1, committed + 1, bytesMax) : List.of();
            LogPage.Builder page = LogPages.of(entries, bytesMax).setCommitIndex(committed);
            if (entries.isEmpty()) {
                page.setFirstIndex(loop.tail().firstIndex());
            }
            return page.setKnowsLeader(loop.reportedProgress().leader().isPresent())
                    .build();
        });
    }

    /** Returns an encoded {@link SessionCheckpoint}. */
    public CompletableFuture<Bytes> sessions() {
        return answer(() -> {
            Optional<SnapshotStore.Stored> newest = snapshots.latest();
            if (newest.isEmpty()) {
                return SessionCheckpoint.getDefaultInstance();
            }
            try (InputStream in = snapshots.open(newest.get())) {
                return SessionCheckpoint.newBuilder()
                        .setIndex(newest.get().meta().index())
                        .setHeader(SessionHeaders.read(in))
                        .build();
            } catch (IOException e) {
                if (snapshots.latest().equals(newest)) {
                    throw e;
                }
                // The client then asks again.
                throw new ConsensusException.Overloaded("the snapshot was replaced just now");
            }
        });
    }

    private synchronized CompletableFuture<Bytes> answer(Callable<MessageLite> reading) {
        if (isClosed) {
            return CompletableFuture.failedFuture(ReplicaContext.closedFault());
        } else if (!loop.setup().kind().hasState()) {
            // A witness leads only for a moment, and the client asks again.
            return CompletableFuture.failedFuture(
                    new ConsensusException.NotLeader("a witness stores no commands", Optional.empty()));
        } else if (lane == null) {
            lane = loop.context().host().lane(loop.context().name() + "-log-reader");
        }
        CompletableFuture<Bytes> answer = new CompletableFuture<>();
        lane.defer(() -> {
            try {
                answer.complete(Bytes.wrap(reading.call().toByteArray()));
            } catch (Throwable t) {
                answer.completeExceptionally(t);
            }
        });
        return answer;
    }

    /** Waits for the reads in progress. */
    public void close() {
        Host.Lane used;
        synchronized (this) {
            isClosed = true;
            used = lane;
        }
        if (used != null) {
            used.close();
        }
    }
}

// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.raft;

import io.consenso.LogPosition;
import io.consenso.PeerId;
import io.consenso.SnapshotMeta;
import io.consenso.engine.InvariantViolation;
import io.consenso.engine.Progress.Fetch;
import java.util.Optional;

/** Compacts the log after a snapshot (5), and chooses the snapshot that this replica fetches. */
final class Snapshots {
    private final RaftState state;
    private Optional<Fetch> fetch = Optional.empty();

    Snapshots(RaftState state) {
        this.state = state;
    }

    /** Returns the snapshot to fetch. It is empty if the log has caught up in the meantime. */
    Optional<Fetch> fetch() {
        if (fetch.isPresent() && fetch.get().meta().index() <= state.commitIndex()) {
            fetch = Optional.empty();
        }
        return fetch;
    }

    /** Handles a snapshot offer from the leader. A snapshot contains only committed entries. */
    void offered(PeerId leader, SnapshotMeta meta) {
        if (state.log().contains(meta.position())) {
            state.commitTo(meta.index());
        }
        if (meta.index() <= state.commitIndex()) {
            reportInstalled(leader);
        } else if (!isLateOffer(leader, meta)) {
            fetch = Optional.of(new Fetch(leader, meta));
        }
    }

    private boolean isLateOffer(PeerId leader, SnapshotMeta meta) {
        return fetch.isPresent()
                && fetch.get().from().equals(leader)
                && fetch.get().meta().index() >= meta.index();
    }

    /** Stops fetching a snapshot. The leader offers its newest snapshot again when this replica answers a heartbeat. */
    void fetchFailed(Fetch failed) {
        if (fetch.equals(Optional.of(failed))) {
            fetch = Optional.empty();
        }
    }

    /**
     * Acknowledges all entries that are committed here. They are equal to the leader's, and they are durable when all
     * writes so far are.
     */
    private void reportInstalled(PeerId leader) {
        state.sendAfterPersist(leader, new Message.SnapshotInstalled(state.term(), state.commitIndex()));
    }

    void taken(SnapshotMeta meta, long compactTo) {
        InvariantViolation.check(
                meta.index() <= state.commitIndex(),
                "a snapshot ends at " + meta.index() + ", but the commit index is " + state.commitIndex());
        state.hasSnapshot(meta);
        long index = Math.min(compactTo, meta.index());
        if (index > state.log().floor().index()) {
            state.log().compactTo(new LogPosition(index, state.log().termAt(index)));
        }
    }

    /**
     * Installs a fetched snapshot. The log keeps the entries after the snapshot if it contains the snapshot's last
     * position. Otherwise the whole log is dropped (5, figure 5.3).
     */
    void installed(SnapshotMeta meta, Optional<PeerId> leader) {
        RaftLog log = state.log();
        if (meta.index() > log.floor().index()) {
            if (log.contains(meta.position())) {
                log.compactTo(meta.position());
            } else {
                InvariantViolation.check(
                        meta.index() > state.commitIndex() && !leader.equals(Optional.of(state.self())),
                        "the snapshot of " + meta.position() + " contradicts committed entries of this replica");
                log.resetTo(meta.position());
                state.memberships().resetTo(meta.membership());
            }
            state.hasSnapshot(meta);
            state.commitTo(meta.index());
        }
        leader.filter(peer -> !peer.equals(state.self())).ifPresent(this::reportInstalled);
    }
}

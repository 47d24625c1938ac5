// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.history.restore;

import io.consenso.Bytes;
import io.consenso.LogPosition;
import io.consenso.Membership;
import io.consenso.PeerId;
import io.consenso.SnapshotMeta;
import io.consenso.runtime.internal.wire.IdentityCodec;
import io.consenso.runtime.proto.RuntimeState;
import io.consenso.spi.Entry;
import io.consenso.spi.Log;
import io.consenso.spi.SnapshotStore;
import io.consenso.spi.Storage;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * A group in a storage that no node uses, into which an archive is restored. From the first write to the last, its hard
 * state marks it as incomplete. A replica refuses such a group, and the next restore replaces it.
 */
public record RestoreTarget(Storage storage, String group, PeerId self) {
    /** The epochs of one engine mean nothing to the other. */
    private static final long EPOCH = 1;

    private static final Bytes INCOMPLETE = marker(RuntimeState.newBuilder().setRestoreIncomplete(true));

    private static Bytes marker(RuntimeState.Builder state) {
        return Bytes.wrap(state.setRestored(true).build().toByteArray());
    }

    private static Bytes completed(RestorePoint point) {
        return marker(RuntimeState.newBuilder()
                .setRestoredHistory(IdentityCodec.encode(point.history().identity()))
                .setRestoredIndex(point.last().index()));
    }

    /** Returns whether the restore of an archive into this log was interrupted. */
    public static boolean isIncomplete(Log log) {
        return log.hardState().equals(Optional.of(INCOMPLETE));
    }

    /** Returns whether this point is restored already, and no replica has written since. */
    public boolean has(RestorePoint point) throws IOException {
        RuntimeState state = state();
        return state.getRestored()
                && marker(state.toBuilder().clearEndingHistories()).equals(completed(point))
                && point.mayStartAt(storage.log(group).floor().index());
    }

    /** Turns a restore that was declared as a take-over, and has not started, into an ordinary one. */
    public void withdrawTakeOver() throws IOException {
        RuntimeState state = state();
        if (state.getEndingHistoriesCount() > 0) {
            write(Optional.of(marker(state.toBuilder().clearEndingHistories())), List.of(), Optional.empty());
        }
    }

    private RuntimeState state() throws IOException {
        return RuntimeState.parseFrom(
                storage.log(group).hardState().orElse(Bytes.EMPTY).toArray());
    }

    /** Leaves the group empty and incomplete. Throws {@link IllegalStateException} if it has data that counts. */
    public void reserve() throws IOException {
        storage.reuseGroup(group, () -> INCOMPLETE);
        Log log = storage.log(group);
        boolean isEmpty =
                log.lastIndex() == 0 && storage.snapshots(group).latest().isEmpty();
        if (isEmpty && log.hardState().isEmpty()) {
            write(Optional.of(INCOMPLETE), List.of(), Optional.empty());
        } else if (!isIncomplete(log)) {
            throw new IllegalStateException("the storage has data of group '" + group
                    + "', which stays. Use an empty one, or first run 'consenso remove-group " + group + "'");
        } else if (!isEmpty) {
            storage.removeGroup(group);
            storage.reuseGroup(group, () -> INCOMPLETE);
        }
    }

    SnapshotStore.Writing createSnapshot(long index) throws IOException {
        return storage.snapshots(group).create(new SnapshotMeta(index, EPOCH, Membership.of(List.of(self))));
    }

    void beginLogAfter(long index) throws IOException {
        write(Optional.of(INCOMPLETE), List.of(), Optional.of(new LogPosition(index, EPOCH)));
    }

    /** Leaves out the changes of the members, because the restored group begins with one member. */
    void append(List<Entry> entries) throws IOException {
        List<Entry> converted = entries.stream()
                .map(entry -> entry.kind() == Entry.Kind.COMMANDS
                        ? new Entry(entry.index(), EPOCH, entry.kind(), entry.payload())
                        : new Entry(entry.index(), EPOCH, Entry.Kind.NOOP, Bytes.EMPTY))
                .toList();
        write(Optional.empty(), converted, Optional.empty());
        if (!storage.hasSpace()) {
            throw new IOException("the disk is too full for the restored log");
        }
    }

    void complete(RestorePoint point) throws IOException {
        write(Optional.of(completed(point)), List.of(), Optional.empty());
    }

    private void write(Optional<Bytes> hardState, List<Entry> entries, Optional<LogPosition> floor) throws IOException {
        storage.write(
                List.of(new Storage.GroupBatch(group, new Log.Batch(hardState, OptionalLong.empty(), entries, floor))));
    }
}

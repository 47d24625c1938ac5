// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.spi;

import io.consenso.Bytes;
import io.consenso.PeerId;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** The log and the snapshots of all groups of a process. To wrap a storage, extend {@code ForwardingStorage}. */
public interface Storage extends Closeable {
    /** Opens a storage when its node starts. */
    @FunctionalInterface
    interface Provider {
        /** Opens the storage of this peer. */
        Storage open(PeerId self) throws IOException;
    }

    /**
     * Returns a random number that was drawn when the storage was created. It never changes. Peers store it, and so
     * notice a replica that has lost its storage.
     */
    long storageId();

    /**
     * Returns the sorted names of the groups that have a log or a snapshot, without removed ones. A group that was only
     * read may be among them. Partitions need this method.
     *
     * @throws UnsupportedOperationException by default
     */
    default List<String> groups() {
        throw new UnsupportedOperationException(getClass().getName() + " cannot list its groups");
    }

    /**
     * Returns the log of the group, always the same object. Creates it if the group is new, which may need a synced
     * write. Throws {@link java.io.UncheckedIOException} if the log cannot be read or created.
     */
    Log log(String group);

    /** Returns the snapshots of the group, always the same object. */
    SnapshotStore snapshots(String group);

    /**
     * Writes all batches atomically. If one of them {@link Log.Batch#mustBeDurable()}, returns when the write is on
     * disk. Batches of the same group are applied in their order. The node calls this from one thread at a time.
     *
     * @throws StorageFullException if there is no space now. Nothing is written, and the node tries again
     * @throws IOException if it is unknown whether the write is on disk. All groups of this storage halt. Do not retry:
     *     after a failed fsync, the page cache may contain data that the disk does not
     */
    void write(List<GroupBatch> batches) throws IOException;

    /**
     * Returns whether enough space is free for commands. If not, the node soon writes only what elections and changes
     * of the members need, so the storage must keep a reserve of several megabytes. The node calls this after each
     * write, and twice per second while it returns false, never during a write. By default, true.
     */
    default boolean hasSpace() {
        return true;
    }

    /**
     * Sets the listener for groups that should replace their log with a new snapshot now: because space is short, or
     * because of {@link #damage}. The storage calls it with the name of the group, on any thread, and again after some
     * time while the need lasts. The listener must not block. By default, it is never called.
     */
    default void onSnapshotNeeded(Consumer<String> listener) {}

    /**
     * Sets the listener for entries that the storage must soon copy, unless their log is compacted. The node may ignore
     * this advice. The storage calls the listener on any thread, without a lock that a write needs, and repeats an advice
     * while it holds. The listener must not block. By default, it is never called.
     */
    default void onCompactionAdvised(Consumer<CompactionAdvice> listener) {}

    /**
     * Returns the known damage to the data of a group. It ends when a new snapshot is committed, and the log is compacted
     * up to the last damaged entry. Any thread; does not wait for the disk. By default, empty.
     */
    default Optional<Damage> damage(String group) {
        return Optional.empty();
    }

    /**
     * Deletes the log and the snapshots of a group, durably, if there are any. Close the group's replica first.
     * Until {@link #reuseGroup}, {@link #log} and {@link #snapshots} throw {@link IllegalStateException} for this name.
     * Otherwise the other members would believe that a new replica in this storage still has the deleted data.
     *
     * @throws IOException if it is unknown whether the group is deleted. Close and open the storage before you try
     *     again
     * @throws UnsupportedOperationException by default. Nothing is deleted
     */
    default void removeGroup(String group) throws IOException {
        throw new UnsupportedOperationException(getClass().getName() + " cannot remove a group");
    }

    /**
     * Creates a removed group again, with only this hard state, atomically and durably. Does nothing if the group exists or
     * has never existed. The node calls this before each start of a replica; the hard state has a new storage id. By
     * default, does nothing, so the name of a removed group stays unusable.
     *
     * @throws IOException if it is unknown whether the group is created
     */
    default void reuseGroup(String group, Supplier<Bytes> hardState) throws IOException {}

    /**
     * Removes from all files, durably, the entries that this group's log has dropped, and its replaced snapshots. The node
     * calls this for {@link io.consenso.GroupAdmin#eraseDeleted}, on any thread and during writes. It may take long.
     *
     * @throws IOException if some of that data may remain. The storage stays usable
     * @throws UnsupportedOperationException by default
     */
    default void eraseDeleted(String group) throws IOException {
        throw new UnsupportedOperationException(getClass().getName() + " cannot erase deleted data");
    }

    /**
     * Returns a directory for the files of a {@link io.consenso.DiskState}, always the same one for a group. It need not
     * exist yet. Its file system must support hard links. The replica owns its content, and {@link #removeGroup} deletes
     * it. By default, empty, so such a state cannot be used.
     */
    default Optional<Path> stateDirectory(String group) {
        return Optional.empty();
    }

    /** Returns the disk of the {@linkplain #stateDirectory state directories}. By default, one without overrides. */
    default StateDisk stateDisk() {
        return new StateDisk() {};
    }

    /** Releases files and locks. Calling it again has no effect. */
    @Override
    void close() throws IOException;

    /**
     * A change to the log of one group.
     *
     * @param group the name of the group
     * @param batch the change
     */
    record GroupBatch(String group, Log.Batch batch) {}

    /**
     * Says that compacting a log would save the storage work.
     *
     * @param group the name of the group
     * @param index the last entry that would have to be copied; it need not be committed
     * @param snapshotBytesMax a longer snapshot costs more than it saves. Less than the size of the later entries
     */
    record CompactionAdvice(String group, long index, long snapshotBytesMax) {}

    /**
     * Damage that a snapshot can replace. The hard state, the floor, the last index and all entries after
     * {@code lastEntry} are intact. Asking for other entries or their epochs may throw {@link java.io.UncheckedIOException}.
     *
     * @param cause says what is damaged, in one line
     * @param isInSnapshot whether the newest snapshot cannot be read
     * @param lastEntry the index of the last entry that cannot be read; 0 if the log is intact
     */
    record Damage(String cause, boolean isInSnapshot, long lastEntry) {}
}

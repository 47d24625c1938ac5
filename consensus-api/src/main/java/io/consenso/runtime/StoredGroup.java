// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime;

import io.consenso.Bytes;
import io.consenso.GroupIdentity;
import io.consenso.Internal;
import io.consenso.engine.EngineFactory;
import io.consenso.internal.LengthPrefixed;
import io.consenso.runtime.internal.core.log.GroupSetup;
import io.consenso.runtime.internal.history.store.LogPoint;
import io.consenso.runtime.internal.wire.CommandBlock;
import io.consenso.runtime.internal.wire.EntryCodec;
import io.consenso.runtime.proto.Continuation;
import io.consenso.runtime.proto.RuntimeState;
import io.consenso.spi.Entry;
import io.consenso.spi.Log;
import io.consenso.spi.MalformedFrameException;
import io.consenso.spi.SnapshotStore;
import io.consenso.spi.Storage;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Reads the data of a group whose replica does not run. Changes nothing.
 *
 * @hidden
 */
@Internal
@SuppressWarnings("InvalidBlockTag")
public final class StoredGroup {
    private static final long READ_BYTES = 1 << 20;

    private final Storage storage;
    private final String group;
    private final Log log;
    private final SnapshotStore snapshots;

    /** Selects a group that exists in the storage. */
    public StoredGroup(Storage storage, String group) {
        this.storage = storage;
        this.group = group;
        log = storage.log(group);
        snapshots = storage.snapshots(group);
    }

    /**
     * A decoded log entry.
     *
     * @param values the commands. In the other styles of replication, each decision or reply follows its command or
     *     update
     * @hidden
     */
    public record Content(Entry entry, List<Bytes> values) {}

    /** Returns the name of the engine that has written the log, or an empty text. */
    public String engine() throws IOException {
        return state().getEngineName();
    }

    /** Returns the {@linkplain EngineFactory#settings settings} of the engine, or an empty text if it has never been a member. */
    public String settings() throws IOException {
        return state().getGroup().getSettings();
    }

    /** Returns the number of voters to which the {@link #settings} refer. */
    public int foundingVoters() throws IOException {
        return state().getGroup().getVotersCount();
    }

    /** Describes the take-over that has ended the history of this replica, if the replica has learned of one. */
    public Optional<String> endedBy() throws IOException {
        RuntimeState state = state();
        return state.hasEndedBy() ? Optional.of(GroupSetup.describe(state.getEndedBy())) : Optional.empty();
    }

    /** Returns the id of the group, or 0 if the replica has not recorded it. */
    public long groupId() throws IOException {
        return state().getGroupId();
    }

    /** Returns whether a majority has found that the state of this replica differs. */
    public boolean isOutvoted() throws IOException {
        return state().hasVerdict();
    }

    /** Returns a random number for each restore and recovery that has led to the present history, the oldest first. */
    public List<Long> histories() throws IOException {
        return state().getGroup().getContinuationsList().stream()
                .map(Continuation::getStorageId)
                .toList();
    }

    /**
     * Returns a survivor that does not ask the other members. The caller must know that none of them runs.
     *
     * @param node a node on this storage
     */
    public SurvivingReplica survivorWithoutAsking(Node node, EngineFactory<?> engine) {
        return new SurvivingReplica(node, group, engine, false);
    }

    /**
     * Returns whether the data can be from before a change of the members. That rules out a backup, another group or
     * history, and later members.
     *
     * @param changed the group that has committed the change
     */
    public boolean precedes(GroupIdentity changed, long membersIndex) throws IOException {
        RuntimeState state = state();
        Optional<SnapshotStore.Stored> snapshot = snapshots.latest();
        if (storage.damage(group).isPresent()) {
            return false;
        } else if (!state.hasGroup()) {
            return !state.getRestored() && snapshot.isEmpty() && log.lastIndex() == 0;
        }
        long historyId = histories().stream().reduce(0L, (_, later) -> later);
        if (!changed.confirms(new GroupIdentity(state.getGroupId(), historyId))) {
            return false;
        }
        Set<Entry.Kind> later = EnumSet.noneOf(Entry.Kind.class);
        if (membersIndex < log.lastIndex()) {
            forEach(membersIndex + 1, content -> later.add(content.entry().kind()));
        }
        long compacted = snapshot.map(stored -> stored.meta().membership().index())
                .orElse(log.floor().index());
        return compacted <= membersIndex && !later.contains(Entry.Kind.MEMBERSHIP);
    }

    /** Returns the log time of the newest command, if one of the last thousand entries has a time. */
    public OptionalLong lastCommandMillis() throws IOException {
        for (long index = log.lastIndex(); index >= Math.max(log.firstIndex(), log.lastIndex() - 1_000); index--) {
            for (Entry entry : log.entries(index, index + 1, READ_BYTES)) {
                long millis = new LogPoint(entry.index() - 1, 0).next(entry).timeMillis();
                if (millis > 0) {
                    return OptionalLong.of(millis);
                }
            }
        }
        return OptionalLong.empty();
    }

    private RuntimeState state() throws IOException {
        return RuntimeState.parseFrom(log.hardState().orElse(Bytes.EMPTY).toArray());
    }

    /** Passes the entries from this index on to the action, in order. The last ones may be uncommitted. */
    public void forEach(long from, Consumer<Content> action) throws IOException {
        List<Entry> entries = log.entries(Math.max(from, log.firstIndex()), log.lastIndex() + 1, READ_BYTES);
        while (!entries.isEmpty()) {
            for (Entry entry : entries) {
                action.accept(new Content(entry, values(entry)));
            }
            entries = log.entries(entries.getLast().index() + 1, log.lastIndex() + 1, READ_BYTES);
        }
    }

    private static List<Bytes> values(Entry entry) throws MalformedFrameException {
        List<Bytes> values = new ArrayList<>();
        if (entry.kind() == Entry.Kind.COMMANDS) {
            for (CommandBlock block : EntryCodec.decode(entry.payload()).blocks()) {
                for (LengthPrefixed reader = block.reader(); reader.hasNext(); ) {
                    values.add(reader.next());
                }
            }
        }
        return values;
    }

    /** Reads the snapshot and the log. Throws if one of them is damaged, or if entries between them are missing. */
    public void verify() throws IOException {
        Optional<Storage.Damage> known = storage.damage(group);
        if (known.isPresent()) {
            throw new IOException(known.get().cause());
        }
        try {
            Optional<SnapshotStore.Stored> snapshot = snapshots.latest();
            if (snapshot.isPresent()) {
                snapshots.open(snapshot.get()).close();
            }
            if (log.floor().index()
                    > snapshot.map(stored -> stored.meta().index()).orElse(0L)) {
                throw new IOException(
                        "no snapshot contains the entries up to " + log.floor().index());
            }
            forEach(0, _ -> {});
        } catch (UncheckedIOException e) {
            throw new IOException(e.getMessage(), e);
        }
    }
}

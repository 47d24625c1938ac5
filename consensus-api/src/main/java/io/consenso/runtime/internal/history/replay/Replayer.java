// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.history.replay;

import io.consenso.Bytes;
import io.consenso.Command;
import io.consenso.ForeignText;
import io.consenso.ReplicatedState;
import io.consenso.runtime.internal.history.commandlog.StoredHistory;
import io.consenso.runtime.internal.history.store.ArchivedHistory;
import io.consenso.runtime.internal.history.store.LogPoint;
import io.consenso.runtime.internal.history.store.Moment;
import io.consenso.runtime.internal.history.store.RecordedHistory;
import io.consenso.runtime.internal.outcome.divergence.SealedIndex;
import io.consenso.runtime.internal.outcome.divergence.Seals;
import io.consenso.runtime.internal.wire.EntryCodec;
import io.consenso.spi.Entry;
import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** Moves a state machine through a recorded history. Not thread-safe. */
public final class Replayer implements Closeable {
    private static final Logger LOG = ForeignText.logger("io.consenso.runtime.internal.replay.Replayer");

    private final RecordedHistory history;
    private final OfflineReplica replica;
    private final CallRecorder recorder;
    private final boolean checksSeals;
    private final Moment end;
    private final Queue<Entry> entries = new ArrayDeque<>();
    private final Queue<RecordedCall> steps = new ArrayDeque<>();
    private Consumer<RecordedCall> listener = _ -> {};
    private boolean isApplying;
    private long certainIndex;

    private Replayer(RecordedHistory history, OfflineReplica replica, Moment end, boolean checksSeals)
            throws IOException {
        this.history = history;
        this.replica = replica;
        this.end = end;
        this.checksSeals = checksSeals;
        certainIndex = history instanceof StoredHistory stored ? stored.committedIndex() : Long.MAX_VALUE;
        recorder = new CallRecorder(replica, this::afterCall);
        replica.features().outcomes().observe(recorder);
    }

    /** Brings an empty state machine to this moment, or without one to the oldest state of the history. */
    public static Replayer start(
            RecordedHistory history,
            ReplicatedState machine,
            @Nullable Moment from,
            Moment end,
            boolean checksSeals,
            Path temporary)
            throws IOException {
        var replica = new OfflineReplica(history.group(), machine, firstSnapshot(history, from), temporary);
        try {
            var replayer = new Replayer(history, replica, end, checksSeals);
            replayer.requireAhead(end);
            if (from != null) {
                replayer.runTo(from);
            } else if (history instanceof ArchivedHistory archived
                    && archived.identity().historyId() != 0) {
                LOG.warn(
                        "the replay begins with {} in {}, which began after a restore or a recovery."
                                + " For commands before that, select the former history with history(id)",
                        replayer.point(),
                        history);
            }
            return replayer;
        } catch (Throwable t) {
            try (replica) {
                throw t;
            }
        }
    }

    private static RecordedHistory.@Nullable Snapshot firstSnapshot(RecordedHistory history, @Nullable Moment from)
            throws IOException {
        List<RecordedHistory.Snapshot> snapshots = history.snapshots();
        for (int i = snapshots.size() - 1; from != null && i >= 0; i--) {
            if (from.includesSnapshot(snapshots.get(i))) {
                return snapshots.get(i);
            }
        }
        if (snapshots.isEmpty() || (snapshots.getFirst().index() > 1 && beginsAtEntry1(history))) {
            return null;
        }
        RecordedHistory.Snapshot oldest = snapshots.getFirst();
        if (from != null) {
            throw new IllegalArgumentException(
                    from + " is before the oldest recorded state, which is that of " + pointOf(oldest));
        }
        return oldest;
    }

    private static boolean beginsAtEntry1(RecordedHistory history) throws IOException {
        return history instanceof StoredHistory stored
                ? stored.firstIndex() == 1
                : ((ArchivedHistory) history).lastListed(new LogPoint(1, 0)).isPresent();
    }

    private static LogPoint pointOf(RecordedHistory.Snapshot snapshot) {
        return new LogPoint(snapshot.index(), snapshot.timeMillis());
    }

    private LogPoint point() {
        return new LogPoint(index(), timeMillis());
    }

    private void afterCall(RecordedCall call) {
        if (call.index() > certainIndex) {
            certainIndex = Long.MAX_VALUE;
            LOG.warn(
                    "{}: the directory does not show whether entry {} and the later ones were committed",
                    history.group(),
                    call.index());
        }
        listener.accept(call);
    }

    private void requireAhead(Moment limit) {
        if (!limit.includes(point())) {
            throw new IllegalArgumentException(
                    "the replay has reached " + point() + ", and cannot go back to " + limit);
        }
    }

    /** Applies the entries up to the limit. Throws if that is an index which the history does not reach. */
    public void runTo(Moment limit) {
        requireAhead(limit);
        steps.clear();
        while (hasNext(limit)) {
            applyChecked(_ -> {});
        }
        if (limit.isIndex() && index() < limit.index()) {
            throw new IllegalArgumentException("the replay ends with " + point() + ", before " + limit);
        }
    }

    /** Returns the next call. Applies a whole entry when those of the last one are taken. */
    public Optional<RecordedCall> step() {
        while (steps.isEmpty() && hasNext(Moment.LATEST)) {
            applyChecked(steps::add);
        }
        return Optional.ofNullable(steps.poll());
    }

    boolean hasNext(Moment limit) {
        replica.requireRunning();
        if (isApplying) {
            throw new IllegalStateException("a function that watches a replay cannot move it");
        } else if (index() >= Math.min(limit.index(), end.index())) {
            // A gap behind the limit does not matter.
            return false;
        }
        try {
            if (entries.isEmpty()) {
                entries.addAll(history.entriesAfter(index()));
            }
            Entry next = entries.peek();
            if (next == null || !(limit.isTime() || end.isTime())) {
                return next != null;
            }
            return limit.includesNext(point(), next) && end.includesNext(point(), next);
        } catch (IOException e) {
            throw new UncheckedIOException("the replay cannot go on after " + point() + ": " + e.getMessage(), e);
        }
    }

    /** Applies the next entry, and throws if a seal shows that the replay does not tell what has happened. */
    void applyChecked(Consumer<RecordedCall> calls) {
        apply(calls);
        Optional<String> difference = recorder.verdict().difference();
        if (checksSeals && difference.isPresent()) {
            steps.clear();
            throw new IllegalStateException("this build behaves differently from the recorded one: " + difference.get()
                    + ". To go on in spite of that, start the replay with ignoringSeals()");
        }
    }

    private void apply(Consumer<RecordedCall> calls) {
        steps.clear();
        listener = calls;
        isApplying = true;
        try {
            replica.apply(entries.remove());
            recorder.endVersion(index());
        } finally {
            isApplying = false;
        }
    }

    /** Runs until a seal differs, or to the end. */
    public Verdict compareWithSeals() {
        while (recorder.verdict().difference().isEmpty() && hasNext(Moment.LATEST)) {
            apply(_ -> {});
        }
        try {
            checkLaterSeals();
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read the seals after " + point() + ": " + e.getMessage(), e);
        }
        return requireEvidence(recorder.verdict(), "no sealed command");
    }

    /** The seals of the last commands of a replay lie behind its end. Reads on until one has passed that end. */
    private void checkLaterSeals() throws IOException {
        Seals seals = replica.features().outcomes().seals();
        long read = index();
        long sealed = 0;
        while (sealed < index()
                && seals.hasUnsealedUpTo(index())
                && recorder.verdict().difference().isEmpty()) {
            List<Entry> later = history.entriesAfter(read);
            if (later.isEmpty()) {
                return;
            }
            for (Entry entry : later) {
                read = entry.index();
                Bytes seal = entry.kind() == Entry.Kind.COMMANDS
                        ? EntryCodec.decode(entry.payload()).seal()
                        : Bytes.EMPTY;
                if (!seal.isEmpty()) {
                    seals.checkAhead(seal);
                    sealed = Math.max(sealed, SealedIndex.of(seal));
                }
            }
        }
    }

    /** Runs both replays until a call differs, or this one ends. */
    public Verdict compareWith(Replayer other) {
        if (other.equals(this) || other.index() != index()) {
            throw new IllegalArgumentException("a comparison needs two replays at the same entry; these are at "
                    + index() + " and " + other.index());
        }
        Verdict verdict = Verdict.NONE;
        while (hasNext(Moment.LATEST)) {
            if (!other.hasNext(Moment.LATEST)) {
                throw new IllegalStateException("the other replay ends with " + point()
                        + ", so the rest cannot be compared; use until() to end this one there");
            }
            apply(steps::add);
            other.applyChecked(other.steps::add);
            // Seals also cover what is no step here: earlier entries, and the parts of a migration.
            if (recorder.verdict().difference().isPresent()
                    && other.recorder.verdict().difference().isEmpty()) {
                return recorder.verdict();
            }
            while (!steps.isEmpty() || !other.steps.isEmpty()) {
                RecordedCall own = steps.poll();
                RecordedCall others = other.steps.poll();
                RecordedCall any = own != null ? own : Objects.requireNonNull(others);
                Optional<String> difference = own != null && others != null
                        ? own.differenceTo(others)
                        : Optional.of("only " + (own != null ? "this" : "the other") + " build has " + any);
                if (difference.isPresent()) {
                    return verdict.differsAt(
                            index(), difference.get(), any.command().map(Command::payload));
                }
                verdict = verdict.sameAt(index());
            }
        }
        return requireEvidence(verdict, "no command");
    }

    private Verdict requireEvidence(Verdict verdict, String lack) {
        if (verdict.firstIndex() == 0) {
            throw new IllegalStateException(
                    "nothing was compared: " + lack + " lies between the start of the replay and entry "
                            + index()
                            + ". A node usually takes a snapshot when it stops, so its directory has little to replay;"
                            + " use an archive, or an earlier start");
        }
        return verdict;
    }

    public Bytes query(Bytes query) {
        return replica.query(query);
    }

    public <V, T> T read(Class<V> type, Function<? super V, ? extends T> function) {
        return replica.read(type, function);
    }

    int version() {
        return replica.features().version();
    }

    public long index() {
        return replica.index();
    }

    public long timeMillis() {
        return replica.timeMillis();
    }

    @Override
    public void close() throws IOException {
        steps.clear();
        replica.close();
    }
}

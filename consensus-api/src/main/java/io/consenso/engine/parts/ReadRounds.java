// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.engine.parts;

import io.consenso.Internal;
import io.consenso.PeerId;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.LongSupplier;

/**
 * Confirms a leader's linearizable reads with heartbeats (Raft dissertation, section 6.4). The leader serves a read at
 * its current read index after a majority has answered a heartbeat that was sent after the read arrived. Heartbeat
 * rounds are numbered within a leadership. A confirmed round also confirms all earlier ones. All reads that are waiting
 * when a round starts share that round. While the leader has a valid {@link ReadLease}, reads that trust it need
 * no round.
 *
 * <p>The acknowledgement of an entry that was created after a round started also answers that round. Such
 * acknowledgements keep a leader in office, so it must not depend on heartbeats alone for its reads.
 *
 * @hidden
 */
@Internal
@SuppressWarnings("InvalidBlockTag")
public final class ReadRounds {
    /** A new round may start before the previous one is confirmed. The limit makes reads share rounds under load. */
    private static final int OPEN_ROUNDS_MAX = 2;

    private final LongSupplier readIndex;
    private final Answers answers;
    private final ReadLease lease;
    private final ArrayDeque<Round> open = new ArrayDeque<>();
    private List<Reader> waiting = new ArrayList<>();
    private long newest;

    /**
     * The origin of a read.
     *
     * @param from the peer that forwarded the read; empty for a read on this replica
     * @param id the number of the peer's request, or the id of the read
     * @param trustsLease whether a valid lease is sufficient
     * @hidden
     */
    public record Reader(Optional<PeerId> from, long id, boolean trustsLease) {}

    /**
     * Receives the result of each read.
     *
     * @hidden
     */
    public interface Answers {
        /** The read may be served when the reader has applied all entries up to this index. */
        void grant(Reader reader, long index);

        /** The leadership ended before the read was confirmed. */
        void refuse(Reader reader);
    }

    private record Round(long number, long readIndex, long nextIndex, List<Reader> readers) {}

    /**
     * Creates an object that is used for one leadership.
     *
     * @param readIndex returns the index up to which the log is known to be committed; called when a round starts
     * @param answers called once for each read
     */
    public ReadRounds(LongSupplier readIndex, Answers answers, ReadLease lease) {
        this.readIndex = readIndex;
        this.answers = answers;
        this.lease = lease;
    }

    /** Returns the number of the newest round; 0 before the first one. */
    public long newest() {
        return newest;
    }

    /** Starts a round without reads. Returns its number. */
    public long next() {
        return ++newest;
    }

    /** Adds a read on this replica to the next round. */
    public void add(long readId) {
        waiting.add(new Reader(Optional.empty(), readId, false));
    }

    /** Adds a read on this replica that needs a round only if the lease is not valid. */
    public void addByLease(long readId) {
        waiting.add(new Reader(Optional.empty(), readId, true));
    }

    /** Adds a read that a peer has forwarded to the next round. */
    public void add(PeerId from, long request) {
        waiting.add(new Reader(Optional.of(from), request, false));
    }

    /**
     * Starts a round for all waiting reads, unless too many rounds are open. Returns whether a round was started, so
     * that the caller must send heartbeats. If the lease is valid and all reads trust it, grants them instead.
     *
     * @param nextIndex the index from which on this leader has not created any entry yet
     */
    public boolean open(long nextIndex) {
        if (waiting.isEmpty()) {
            return false;
        }
        if (lease.isValid() && waiting.stream().allMatch(Reader::trustsLease)) {
            long index = readIndex.getAsLong();
            waiting.forEach(reader -> answers.grant(reader, index));
            waiting.clear();
            return false;
        }
        if (open.size() >= OPEN_ROUNDS_MAX) {
            return false;
        }
        newest++;
        open.add(new Round(newest, readIndex.getAsLong(), nextIndex, waiting));
        waiting = new ArrayList<>();
        return true;
    }

    /** Returns whether a round waits for answers. */
    public boolean isOpen() {
        return !open.isEmpty();
    }

    /** Returns the newest open round that the acknowledgement of this leader's entry answers; 0 if there is none. */
    public long answeredBy(long index) {
        long answered = 0;
        for (Round round : open) {
            if (round.nextIndex() <= index) {
                answered = round.number();
            }
        }
        return answered;
    }

    /** Grants the reads of this round and of all earlier ones. Called when a majority has answered the round. */
    public void confirm(long round) {
        while (!open.isEmpty() && open.element().number() <= round) {
            Round confirmed = open.remove();
            confirmed.readers().forEach(reader -> answers.grant(reader, confirmed.readIndex()));
        }
    }

    /**
     * Moves the reads of all open rounds to the next one. Called when other voters must answer than at the start of
     * these rounds.
     */
    public void restart() {
        List<Reader> readers = new ArrayList<>();
        open.forEach(round -> readers.addAll(round.readers()));
        open.clear();
        readers.addAll(waiting);
        waiting = readers;
    }

    /** Refuses all reads. Called when the leadership ends. */
    public void refuseAll() {
        open.forEach(round -> round.readers().forEach(answers::refuse));
        open.clear();
        waiting.forEach(answers::refuse);
        waiting.clear();
    }
}

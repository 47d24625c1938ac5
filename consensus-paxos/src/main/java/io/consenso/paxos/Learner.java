// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.paxos;

import io.consenso.LogPosition;
import io.consenso.PeerId;
import io.consenso.SnapshotMeta;
import io.consenso.engine.InvariantViolation;
import io.consenso.engine.Progress.Fetch;
import io.consenso.engine.parts.CatchUpPace;
import io.consenso.paxos.internal.wire.Ballot;
import io.consenso.paxos.internal.wire.EntryLists;
import io.consenso.paxos.internal.wire.Message.LearnReply;
import io.consenso.paxos.internal.wire.Message.LearnRequest;
import io.consenso.paxos.internal.wire.Message.Run;
import io.consenso.paxos.internal.wire.Message.SnapshotOffer;
import io.consenso.spi.Entry;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;

/**
 * Learns which values are chosen (Paxos Made Simple, 2.3). There are three sources: the leader counts the votes of a
 * quorum; the leader of a ballot reports a slot as chosen, and the record here has the same ballot; or a peer sends the
 * value, as an entry or in a snapshot. The learner also requests missing values from peers, and answers their requests.
 *
 * <p>A peer that has compacted its log offers its snapshot. The replica still asks the others, and gives up the
 * snapshot if one of them has the entries. It changes the source of a snapshot only if the source has lost its storage,
 * or if the fetch fails.
 *
 * <p>A {@code LearnReply} either contains the value, or confirms the ballot of a record that has not changed since the
 * request.
 */
final class Learner {
    private final PaxosState state;
    /** Chosen slots above the first slot that is not known to be chosen. */
    private final TreeSet<Long> ahead = new TreeSet<>();

    private final Map<PeerId, Known> chosenAt = new HashMap<>();
    /** The highest value in {@code chosenAt}, or 0. */
    private long chosenElsewhere;

    private long watermarkBallot;
    private long watermark;
    private Optional<PeerId> leader = Optional.empty();
    private Optional<Fetch> fetch = Optional.empty();

    /** The last request of each peer whose values are being read from the disk. */
    private final Map<PeerId, LearnRequest> unanswered = new LinkedHashMap<>();

    /** Chosen values whose records are being read from the disk. */
    private final List<Entry> uncompared = new ArrayList<>();

    private final SentAnswers answers;
    private final LearnWindow window;
    private final CatchUpPace pace;
    private Optional<PeerId> asked = Optional.empty();
    private long askAt;
    private long askAfterFailureAt = Long.MIN_VALUE;
    private boolean isUrgent;
    private int turns = -1;
    private long progressAt;

    /** The batch that stores the values that a peer sent last. */
    private long learnedBatch;

    /** Whether the peers treat this replica as a witness. It learns this before it learns the members. */
    private boolean receivesNoCommands;

    /** The slot up to which a peer knows the chosen values. Mutable, because nearly every message raises it. */
    private static final class Known {
        long upTo;
    }

    Learner(PaxosState state) {
        this.state = state;
        answers = new SentAnswers(state.probes(), /* isAfterPersist= */ false);
        window = new LearnWindow(state.options());
        pace = new CatchUpPace(state.now());
        askAt = Long.MAX_VALUE;
        progressAt = state.now();
    }

    /** Returns whether the slot is chosen and this replica has its value. */
    boolean knows(long slot) {
        return slot <= state.chosen() || isAhead(slot);
    }

    /** Most of the time the set is empty. Then no slot number needs to be boxed. */
    private boolean isAhead(long slot) {
        return !ahead.isEmpty() && ahead.contains(slot);
    }

    /** Records that the value of the record in the slot is chosen. */
    void chosen(long slot) {
        if (slot == state.chosen() + 1) {
            advanceFrom(slot);
        } else if (slot > state.chosen()) {
            ahead.add(slot);
            advance();
        }
    }

    /**
     * Records that the leader of a ballot knows all slots up to {@code upTo} to be chosen. This confirms only records
     * of the same ballot. A record of any other ballot may have a value that was not chosen.
     */
    void watermark(PeerId from, long ballot, long upTo) {
        if (ballot > watermarkBallot) {
            watermarkBallot = ballot;
            watermark = 0;
        }
        watermark = Math.max(watermark, upTo);
        if (leader.isEmpty() || !leader.get().equals(from)) {
            leader = Optional.of(from);
        }
        knownAt(from, upTo);
        advance();
    }

    /**
     * Stores the last chosen slot if nothing has followed it for some time. After a restart, peers can confirm only the
     * last slot that they have compacted, and a replica with a full disk could not fetch their snapshot.
     */
    void storeIfIdle() {
        if (state.now() - progressAt >= state.heartbeatNanos() && state.storedChosen() < state.chosen() - 1) {
            state.storeChosen();
        }
    }

    private void advance() {
        advanceFrom(state.chosen());
    }

    /** Raises the last chosen slot to this one, and over all chosen slots that follow it. */
    private void advanceFrom(long chosen) {
        long slot = chosen;
        while (isChosen(slot + 1)) {
            slot++;
        }
        while (!ahead.isEmpty() && ahead.first() <= slot) {
            ahead.pollFirst();
        }
        if (slot > state.chosen()) {
            state.setChosen(slot);
            moved();
        }
    }

    private boolean isChosen(long slot) {
        return (slot <= watermark && state.records().ballotAt(slot) == watermarkBallot) || isAhead(slot);
    }

    /** Restarts the timers after progress. The next missing slot gets a wait of its own. */
    private void moved() {
        progressAt = state.now();
        if (fetch.isPresent() && fetch.get().meta().index() <= state.chosen()) {
            fetch = Optional.empty();
        }
        if (asked.isEmpty()) {
            askAt = Long.MAX_VALUE;
        }
    }

    /** Returns the time when this replica last learned a value, or received an answer from the peer that it asked. */
    long progressAt() {
        return progressAt;
    }

    /** Records that the peer knows the chosen values up to a slot. */
    void knownAt(PeerId peer, long upTo) {
        if (upTo > knownAt(peer)) {
            known(peer).upTo = upTo;
            chosenElsewhere = Math.max(chosenElsewhere, upTo);
        }
    }

    /** Returns the slot up to which the peer is known to have the chosen values. */
    long knownAt(PeerId peer) {
        Known known = chosenAt.get(peer);
        return known == null ? 0 : known.upTo;
    }

    private Known known(PeerId peer) {
        return chosenAt.computeIfAbsent(peer, _ -> new Known());
    }

    /** Handles the loss of a peer's storage. The peer no longer knows any value and no longer has a snapshot. */
    void forgotten(PeerId peer) {
        chosenAt.remove(peer);
        unanswered.remove(peer);
        state.probes().forget(peer);
        chosenElsewhere = highestKnown();
        fetch = fetch.filter(wanted -> !wanted.from().equals(peer));
        disconnected(peer);
    }

    void disconnected(PeerId peer) {
        answers.forget(peer);
        if (isAsked(peer)) {
            asked = Optional.empty();
            askAt = state.now();
        }
    }

    /**
     * Requests missing slots from a peer. It waits for a short time first, because the values may only be late. It
     * sends the next request only after it has stored the last answer. The runtime does not limit answers by {@code
     * unsyncedBytesMax}.
     */
    void beforePoll() {
        if (!unanswered.isEmpty() || !uncompared.isEmpty()) {
            uncompared.removeIf(this::tryCompare);
            new LinkedHashMap<>(unanswered).forEach(this::onLearnRequest);
        }
        if (isStoring()) {
            return;
        }
        if (chosenElsewhere <= state.chosen()) {
            if (asked.isPresent()) {
                asked = Optional.empty();
            }
            askAt = Long.MAX_VALUE;
            return;
        }
        if (asked.isEmpty() && askAt == Long.MAX_VALUE) {
            askAt = hasOutdatedRecord() || isUrgent ? state.now() : state.now() + state.electionTimeoutNanos() / 32;
        }
        if (askAt <= state.now()) {
            if (isPaced() && !pace.tryBeginStep(chosenElsewhere, state.now())) {
                askAt = pace.nextStepAtNanos();
                return;
            }
            if (asked.isPresent()) {
                window.lost();
            }
            ask();
        }
        isUrgent = false;
    }

    /** A witness is not paced, because it cannot know how many bytes the peer reads for it. */
    private boolean isPaced() {
        return !state.isVoter() && !receivesNoCommands;
    }

    private boolean isStoring() {
        return learnedBatch > state.durableBatch();
    }

    /**
     * Returns whether the record in the next slot has a different ballot than the leader's. The leader's watermark can
     * never confirm such a record.
     */
    private boolean hasOutdatedRecord() {
        long ballot = state.records().ballotAt(state.chosen() + 1);
        return ballot != Ballot.ZERO && ballot != watermarkBallot;
    }

    private long highestKnown() {
        return chosenAt.values().stream().mapToLong(known -> known.upTo).max().orElse(0);
    }

    private void ask() {
        PeerId peer = nextPeerToAsk();
        long first = state.chosen() + 1;
        long last = Math.min(knownAt(peer), first + 2L * state.options().slotsMax() - 1);
        long bytesMax = isPaced() ? Math.min(window.bytes(), pace.leftBytes()) : window.bytes();
        state.send(peer, new LearnRequest(first, last, runs(first, last), bytesMax));
        window.asked(state.now());
        asked = Optional.of(peer);
        askAt = state.now() + window.timeoutNanos();
    }

    /**
     * Returns the same peer again if its last answer contained new values. Otherwise returns the next peer that knows
     * more than this replica, the leader and the witnesses last. This continues while a snapshot is fetched, because
     * another peer may still have the entries.
     */
    private PeerId nextPeerToAsk() {
        if (!isUrgent || turns < 0) {
            turns++;
        }
        List<PeerId> knowing = chosenAt.entrySet().stream()
                .filter(peer -> peer.getValue().upTo > state.chosen())
                .map(Map.Entry::getKey)
                .sorted(Comparator.comparing(state::isWitness)
                        .thenComparing(peer -> leader.equals(Optional.of(peer)))
                        .thenComparing(Comparator.naturalOrder()))
                .toList();
        return knowing.get(turns % knowing.size());
    }

    private List<Run> runs(long first, long last) {
        List<Run> runs = new ArrayList<>();
        for (long slot = first; slot <= last; slot++) {
            long ballot = state.records().ballotAt(slot);
            if (ballot != Ballot.ZERO) {
                add(runs, slot, ballot);
            }
        }
        return runs;
    }

    long wakeAtNanos() {
        return isStoring() ? Long.MAX_VALUE : askAt;
    }

    void onLearnReply(PeerId from, LearnReply reply) {
        boolean lacksCommands = reply.entries().stream().anyMatch(entry -> entry.kind() == Entry.Kind.OMITTED);
        if (lacksCommands && state.isWitness(from) && !state.isWitness(state.self())) {
            ignoreStateOfWitness(from);
            return;
        }
        if (reply.hasMore()) {
            heard(from, reply.chosen());
        } else {
            if (isAsked(from)) {
                window.answered(state.now());
            }
            answered(from, reply.chosen());
        }
        window.repeated(reply.entries().stream()
                .filter(entry -> knows(entry.index()))
                .mapToLong(Entry::size)
                .sum());
        for (Run run : reply.same()) {
            for (long slot = Math.max(run.first(), state.chosen() + 1); slot <= run.last(); slot++) {
                if (state.records().ballotAt(slot) == run.ballot()) {
                    ahead.add(slot);
                }
            }
        }
        receivesNoCommands |= lacksCommands;
        if (isPaced()) {
            pace.transferred(reply.entries());
        }
        reply.entries().forEach(this::learn);
        long before = state.chosen();
        advance();
        isUrgent = state.chosen() > before;
        if (isUrgent) {
            // A peer still has the entries, so the snapshot is not needed.
            fetch = Optional.empty();
        }
    }

    /**
     * Stores a chosen value as a record, with the ballot under which the peer has it. The ballot of a record never
     * decreases: a later leader needs the higher ballot, and the value is the same in this case.
     */
    private void learn(Entry entry) {
        long slot = entry.index();
        if (knows(slot)) {
            return;
        }
        long voted = state.records().votedAt(slot);
        if (voted < entry.epoch() || state.records().isFaulty(slot)) {
            state.records().put(new Entry(slot, Math.max(voted, entry.epoch()), entry.kind(), entry.payload()));
            learnedBatch = state.nextBatch();
            // A replica with a record of a ballot must have promised this ballot.
            state.promise(Math.max(state.promised(), entry.epoch()));
        } else if (!tryCompare(entry)) {
            uncompared.add(entry);
        }
        ahead.add(slot);
    }

    /** Checks that the record of a later ballot has the chosen value. Returns false while the record is being read. */
    private boolean tryCompare(Entry entry) {
        long slot = entry.index();
        if (slot <= state.records().floor().index()) {
            return true;
        }
        if (state.records().load(slot, 1) <= slot) {
            return false;
        }
        Entry held = state.records().at(slot).orElseThrow();
        Entry sent = held.kind() == Entry.Kind.OMITTED ? entry.forWitness() : entry;
        InvariantViolation.check(
                held.kind() == sent.kind() && held.payload().equals(sent.payload()),
                () -> "the chosen value of slot " + slot + " differs from the record of the later ballot "
                        + Ballot.toString(held.epoch()));
        return true;
    }

    private void answered(PeerId from, long chosenThere) {
        heard(from, chosenThere);
        if (isAsked(from)) {
            asked = Optional.empty();
            askAt = Long.MAX_VALUE;
        }
    }

    private void heard(PeerId from, long chosenThere) {
        known(from).upTo = chosenThere;
        chosenElsewhere = highestKnown();
        if (isAsked(from)) {
            progressAt = state.now();
            askAt = state.now() + window.timeoutNanos();
        }
    }

    private boolean isAsked(PeerId peer) {
        return asked.equals(Optional.of(peer));
    }

    /** Returns the snapshot to fetch, if there is one. */
    Optional<Fetch> fetch() {
        return fetch;
    }

    /**
     * A removed witness that has restarted no longer knows that it was one. It then offers its snapshot and its entries like
     * a replica with data, although they lack the commands. Counts it as a peer that knows no further slot.
     */
    private void ignoreStateOfWitness(PeerId witness) {
        answered(witness, state.chosen());
    }

    void onSnapshotOffer(PeerId from, SnapshotOffer offer) {
        if (state.isWitness(from)) {
            ignoreStateOfWitness(from);
            return;
        }
        answered(from, offer.chosen());
        boolean isSource = fetch.isEmpty() || fetch.get().from().equals(from);
        if (isSource && offer.meta().index() > state.chosen()) {
            fetch = Optional.of(new Fetch(from, offer.meta()));
        }
        // Ask again later: another peer may have the entries, or this one may have a newer snapshot.
        askAt = state.now() + state.electionTimeoutNanos();
    }

    /**
     * Stops fetching a snapshot and asks another peer. A lost message is no reason to do so, because the fetched part
     * of one snapshot cannot be used for another.
     */
    void fetchFailed(Fetch failed) {
        if (fetch.equals(Optional.of(failed))) {
            fetch = Optional.empty();
            asked = Optional.empty();
            // The same peer may be next, and offer the same snapshot.
            askAt = Math.max(state.now(), askAfterFailureAt);
            askAfterFailureAt = askAt + state.heartbeatNanos();
        }
    }

    void taken(SnapshotMeta meta, long compactTo) {
        InvariantViolation.check(
                meta.index() <= state.chosen(),
                "a snapshot ends at " + meta.index() + ", but the last chosen slot is " + state.chosen());
        state.hasSnapshot(meta);
        if (compactTo < meta.index() && state.storedChosen() < meta.index()) {
            // Otherwise a restart would drop all records up to the snapshot; see Recovery.
            state.storeChosen();
        }
        long index = Math.min(compactTo, meta.index());
        if (index > state.records().floor().index()) {
            state.records().compactTo(new LogPosition(index, state.records().ballotAt(index)));
        }
    }

    /** Installs a fetched snapshot. Keeps the records above it, because they are votes. */
    void installed(SnapshotMeta meta) {
        state.hasSnapshot(meta);
        if (meta.index() > state.chosen()) {
            state.records().compactTo(meta.position());
            state.setMembership(meta.membership());
            state.setChosen(meta.index());
            ahead.headSet(meta.index(), true).clear();
            state.promise(Math.max(state.promised(), meta.epoch()));
            moved();
            advance();
        }
        isUrgent = true;
    }

    /**
     * Answers a peer that lacks chosen values. A witness receives no commands, and learns nothing beyond its request: the
     * leader decides how much a witness may know.
     *
     * <p>A witness itself answers only up to the first command that the peer lacks. It reports no later slot as chosen, so
     * that the peer asks another replica for the rest.
     */
    void onLearnRequest(PeerId from, LearnRequest request) {
        unanswered.remove(from);
        boolean isWitness = state.isWitness(from);
        long told = isWitness ? Math.min(request.last(), state.chosen()) : state.chosen();
        long floor = state.records().floor().index();
        long last = Math.min(request.last(), state.chosen());
        // The ballot of the floor is known, so a peer that has this record needs no snapshot.
        List<Run> same = request.first() < floor ? List.of() : same(request, last);
        long lacking = firstLacking(request, same);
        if (lacking <= floor && state.isWitness(state.self())) {
            answer(from, lacking - 1, same, List.of());
            return;
        }
        if (lacking <= floor) {
            SnapshotMeta meta = state.snapshot()
                    .orElseThrow(() -> new InvariantViolation("the log is compacted, but there is no snapshot"));
            state.send(from, new SnapshotOffer(told, meta));
            return;
        }
        if (!answers.admits(from, lacking)) {
            return;
        }
        List<Entry> entries = new ArrayList<>();
        long budget = Math.max(request.bytesMax(), 1);
        long loaded = lacking > last ? last : Math.min(last, state.records().load(lacking, budget) - 1);
        if (lacking <= last && loaded < lacking) {
            unanswered.put(from, request);
            return;
        }
        long next = request.first();
        for (Run run : same) {
            budget = addEntries(entries, next, Math.min(loaded, run.first() - 1), budget);
            next = run.last() + 1;
        }
        addEntries(entries, next, loaded, budget);
        if (isWitness) {
            answer(from, told, same, entries.stream().map(Entry::forWitness).toList());
        } else {
            List<Entry> values = entries.stream()
                    .takeWhile(entry -> entry.kind() != Entry.Kind.OMITTED)
                    .toList();
            answer(
                    from,
                    values.size() < entries.size() ? entries.get(values.size()).index() - 1 : told,
                    same,
                    values);
        }
    }

    private void answer(PeerId to, long told, List<Run> same, List<Entry> sent) {
        Iterator<List<Entry>> messages =
                EntryLists.split(sent, state.options().entriesBytesMax()).iterator();
        List<Run> sameLeft = same;
        while (messages.hasNext()) {
            List<Entry> message = messages.next();
            state.send(to, new LearnReply(told, sameLeft, message, messages.hasNext()));
            sameLeft = List.of();
        }
        if (!sent.isEmpty()) {
            answers.sent(to, sent.getLast().index(), Entry.sizeOf(sent));
        }
    }

    /** Returns the first requested slot whose value the peer does not have. */
    private static long firstLacking(LearnRequest request, List<Run> same) {
        long slot = request.first();
        for (Run run : same) {
            slot = run.first() == slot ? run.last() + 1 : slot;
        }
        return slot;
    }

    /**
     * Adds the values of a range of slots, as many as fit into the budget, with one read. Returns the rest of the
     * budget.
     */
    private long addEntries(List<Entry> entries, long first, long last, long budget) {
        if (first > last || budget <= 0) {
            return budget;
        }
        long left = budget;
        for (Entry entry : state.records().entries(first, last, budget)) {
            entries.add(entry);
            left -= entry.size();
        }
        return left;
    }

    /**
     * Returns the slots in which the peer's record has the same ballot as the record here. The peer has the chosen
     * value there.
     */
    private List<Run> same(LearnRequest request, long last) {
        List<Run> same = new ArrayList<>();
        long next = request.first();
        for (Run run : request.have()) {
            for (long slot = Math.max(run.first(), next); slot <= Math.min(run.last(), last); slot++) {
                if (state.records().ballotAt(slot) == run.ballot()) {
                    add(same, slot, run.ballot());
                }
                next = slot + 1;
            }
        }
        return same;
    }

    private static void add(List<Run> runs, long slot, long ballot) {
        int end = runs.size() - 1;
        if (end >= 0 && runs.get(end).last() == slot - 1 && runs.get(end).ballot() == ballot) {
            runs.set(end, new Run(runs.get(end).first(), slot, ballot));
        } else {
            runs.add(new Run(slot, slot, ballot));
        }
    }
}

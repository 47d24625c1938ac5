// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.outcome.divergence;

import io.consenso.Divergence;
import io.consenso.ForeignText;
import io.consenso.Membership;
import io.consenso.PeerId;
import io.consenso.runtime.internal.core.log.StoredState;
import io.consenso.runtime.internal.node.Backoff;
import io.consenso.runtime.internal.node.ReplicaContext;
import io.consenso.runtime.internal.wire.DigestSample;
import io.consenso.runtime.internal.wire.Envelope;
import io.consenso.runtime.internal.wire.Headers;
import io.consenso.runtime.internal.wire.Sender;
import io.consenso.runtime.proto.DigestReport;
import io.consenso.spi.Frame;
import io.consenso.spi.MalformedFrameException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.slf4j.Logger;

/**
 * Finds out which replica is wrong after two digests have differed, or after a check of the whole state. The members
 * exchange their recent digests, and each member counts the votes for itself. The {@link DivergenceHandler} acts on the
 * result. Loop lane only, unless a method says otherwise.
 *
 * <p>A mismatch with a seal starts the exchange, and so does a sample that differs on a frame of the engine.
 */
public final class DivergenceSearch implements DigestSamples.Listener {
    private static final Logger LOG = ForeignText.logger("io.consenso.runtime.internal.digest.DivergenceSearch");
    private static final Duration FIRST_PAUSE = Duration.ofMillis(500);

    /** Members that stay silent get this many further requests. */
    private static final int RETRIES_MAX = 5;

    private static final int DIFFERENCE_LENGTH_MAX = 2_000;

    private final ReplicaContext context;
    private final RunningDigest digest;
    private final DivergenceGuard guard;
    private final StoredState stored;
    private final DigestReports reports = new DigestReports();
    private final StoredVerdicts storedVerdicts;
    private final DivergenceHandler handler;
    private final Sender sender;
    private final Events events;
    private final DigestVote results;
    private final DigestVote states;
    private final Backoff backoff = new Backoff(FIRST_PAUSE, Duration.ofSeconds(8));

    /**
     * Tells whether the start of another build may have caused a difference of this replica. That is not so if it has
     * run since the first command of the group, or already differed without such a start when it last ran.
     */
    private final BooleanSupplier isAfterStart;

    private Digests ownState = Digests.NONE;
    private boolean isStateCanonical;
    private int retriesLeft;
    private boolean isTimerArmed;
    private volatile List<Divergence> known = List.of();

    /** Connects the search with the replica. */
    public interface Events {
        Membership members();

        /** Runs the task on the loop lane after this time. */
        void after(long delayNanos, Runnable task);

        /** Returns whether the state machine is of a kind whose replica halts by default. */
        boolean hasFeatures();

        /** Returns whether no other voter has a state. */
        boolean isAlone();

        /** Returns whether this replica has applied all that was committed before its start. */
        boolean hasCaughtUp();

        /** Returns whether the check at this entry may still give a digest. */
        boolean isChecking(long index);

        /** Hands over to one of these members, if this replica leads. */
        void handOver(List<PeerId> candidates);

        /** The {@link DivergenceGuard} may allow more than before. */
        void decisionChanged();

        void halt(Throwable cause);
    }

    public DivergenceSearch(
            ReplicaContext context, Outcomes outcomes, StoredState stored, Sender sender, Events events) {
        this.context = context;
        digest = outcomes.digest();
        guard = outcomes.guard();
        this.stored = stored;
        this.sender = sender;
        this.events = events;
        results = new DigestVote(context.self(), false, reports::votesOnResults);
        states = new DigestVote(context.self(), true, reports::votesOnState);
        storedVerdicts = new StoredVerdicts(context.self(), stored, reports);
        isAfterStart = stored.verdict()
                .filter(verdict -> !verdict.getOfState())
                .<BooleanSupplier>map(verdict -> verdict::getAfterStart)
                .orElse(outcomes::hasEarlierOutcomes);
        List<Divergence> inherited = storedVerdicts.load();
        inherited.forEach(this::adopt);
        // Only certain verdicts are stored.
        isStateCanonical = !inherited.isEmpty();
        Optional<Divergence> lost = inherited.stream()
                .filter(verdict -> verdict.replica().equals(context.self()))
                .findFirst();
        handler = new DivergenceHandler(context, stored, guard, lost, events, this::askNow);
    }

    private void adopt(Divergence verdict) {
        results.adopt(verdict);
        states.adopt(verdict);
    }

    /** Votes again. Call it when the mismatch with the seals has changed, and at a start with a stored verdict. */
    public void reconsider() {
        if (guard.openMismatch() != null || guard.awaitsVote()) {
            backoff.reset();
            search();
        }
        judge(false);
    }

    /** Compares again without the usual pause, because a new version has begun the digest anew. */
    void versionRaised() {
        backoff.reset();
        search();
    }

    /** Ends the disputes of this replica, because a snapshot of a peer has replaced its state. */
    public void stateReplaced() {
        ownState = Digests.NONE;
        forget(context.self());
    }

    /** Forgets a member's reports and verdicts if its storage has changed, because its state is then gone. */
    public void heard(PeerId member, long storageId) {
        if (reports.of(member).filter(last -> last.storageId() != storageId).isPresent()) {
            forget(member);
        }
    }

    private void forget(PeerId member) {
        reports.members().remove(member);
        results.forget(member);
        states.forget(member);
        judge(false);
    }

    private void askNow() {
        send(withState(events.members().members().keySet()), true);
        judge(true);
    }

    /** Returns the verdicts on all replicas that are known to differ. Any thread. */
    public List<Divergence> known() {
        return known;
    }

    @Override
    public void compared(PeerId peer, DigestSample sample, boolean isEqual) {
        if (!isEqual
                && results.verdicts().stream()
                        .noneMatch(verdict -> verdict.replica().equals(peer))) {
            results.sampled(peer, new Digests(sample.index(), sample.digest()));
        }
        // A known difference ends when its replica is rebuilt.
        if (!isEqual || !known.isEmpty()) {
            search();
        }
    }

    /**
     * Compares the digest of the whole state at an entry.
     *
     * @param isCanonical whether the state machine has promised equal bytes for equal states
     */
    public void checked(long index, int stateDigest, boolean isCanonical) {
        ownState = new Digests(index, stateDigest);
        isStateCanonical = isCanonical;
        backoff.reset();
        search();
        judge(false);
    }

    public void onReport(PeerId from, Envelope envelope, DigestReport report) throws MalformedFrameException {
        if (!withState(events.members().members().keySet()).contains(from)) {
            return;
        }
        if (reports.of(from).isPresent()
                && report.getCopiedAt() > reports.reportOf(from).getCopiedAt()) {
            // A snapshot has replaced the state of the sender.
            forget(from);
        }
        results.report(from, Digests.decode(report.getResults()));
        states.report(from, Digests.decode(report.getState()));
        boolean mayShow = context.host().showsUserData() || DifferenceText.hasNoValues(report.getDifference());
        DigestReport cleaned = report.toBuilder()
                .setDifference(mayShow ? ForeignText.line(report.getDifference(), DIFFERENCE_LENGTH_MAX) : "")
                .build();
        reports.put(from, new DigestReports.MemberReport(envelope.storageId(), envelope.version(), cleaned));
        if (report.hasVerdict()) {
            adopt(StoredVerdicts.decode(from, report.getVerdict(), true));
        }
        if (report.getAsks()) {
            send(Set.of(from), false);
        }
        judge(false);
        if (results.isUndecided() || states.isUndecided()) {
            search();
        }
    }

    private void search() {
        if (backoff.tryNow(context.host().nanoTime())) {
            send(withState(events.members().members().keySet()), true);
            retriesLeft = isTimerArmed ? retriesLeft : RETRIES_MAX;
            armTimer();
        }
    }

    private void armTimer() {
        if (!isTimerArmed) {
            isTimerArmed = true;
            events.after(FIRST_PAUSE.toNanos() << (RETRIES_MAX - retriesLeft), this::retry);
        }
    }

    private void retry() {
        isTimerArmed = false;
        judge(true);
        Set<PeerId> members = withState(events.members().members().keySet());
        if ((results.isUndecided() || !states.isComplete(members)) && retriesLeft > 0) {
            retriesLeft--;
            send(members, true);
            armTimer();
        } else if (known.isEmpty()) {
            backoff.reset();
            results.forgetReports();
        }
    }

    private void send(Set<PeerId> members, boolean asks) {
        int countMax = context.transport().frameBytesMax() / 2 / Integer.BYTES;
        DigestReport report = ownReport()
                .setResults(digest.recent().encode(countMax))
                .setState(ownState.encode(1))
                .setAsks(asks)
                .build();
        Frame frame = Frame.of(Headers.encode(report));
        members.stream()
                .filter(peer -> !peer.equals(context.self()))
                .forEach(peer -> sender.send(peer, Envelope.Kind.DIGESTS, frame));
    }

    private DigestReport.Builder ownReport() {
        Mismatch mismatch = guard.mismatch();
        boolean isBound = mismatch != null && mismatch.isBinding() && guard.openMismatch() != null;
        boolean replays = isBound || !events.hasCaughtUp();
        DigestReport.Builder report = DigestReport.newBuilder()
                .setReplays(replays)
                .setOverrulesSeal(mismatch != null && !replays)
                .setDifference(mismatch == null ? "" : mismatch.text())
                .setCopiedAt(stored.copiedAt());
        LongStream origins = results.verdicts().stream()
                .filter(verdict -> verdict.isFirst() && reports.isOpen(verdict))
                .mapToLong(Divergence::index);
        if (mismatch != null && mismatch.isFirst() && guard.openMismatch() != null) {
            origins = LongStream.concat(origins, LongStream.of(mismatch.index()));
        }
        stored.verdict().ifPresent(report::setVerdict);
        return report.setOrigin(
                report.hasVerdict() || report.getReplays() ? 0 : origins.min().orElse(0));
    }

    private Set<PeerId> withState(Set<PeerId> peers) {
        Set<PeerId> found = new TreeSet<>(peers);
        found.removeIf(events.members()::isWitness);
        return found;
    }

    private void judge(boolean isFinal) {
        Set<PeerId> members = withState(events.members().members().keySet());
        Set<PeerId> voters = withState(events.members().voters());
        results.report(context.self(), digest.recent());
        states.report(context.self(), ownState);
        if (states.isUnanimous(voters) && ownState.last() >= stored.copiedAt()) {
            stored.setCopiedAt(0);
        }
        reports.put(
                context.self(),
                new DigestReports.MemberReport(
                        stored.storageId(), context.version(), ownReport().build()));
        // During a replay, the members may be those from before a dispute.
        if (events.hasCaughtUp()) {
            reports.members().retainAll(members);
            results.retain(members);
            states.retain(members);
        }
        results.judge(members, voters, isFinal);
        states.judge(members, voters, isFinal);
        if (guard.acceptsOtherReplies()) {
            results.acquitIfSplit(voters);
        }
        List<Divergence> before = known;
        known = Stream.concat(results.verdicts().stream(), states.verdicts().stream())
                .toList();
        known.stream().filter(divergence -> !before.contains(divergence)).forEach(this::announce);
        // The order of a snapshot's bytes may differ between equal states.
        boolean areStatesComparable =
                isStateCanonical || context.options().haltOnDivergence().orElse(false);
        List<Divergence> certain = known.stream()
                .filter(verdict -> areStatesComparable || !verdict.isOfState())
                .toList();
        VoteResult vote = VoteResult.of(context.self(), certain, reports, this::bearsOut);
        reports.keepOpen(vote.undecided());
        boolean mayBeOtherBuild = isAfterStart.getAsBoolean();
        storedVerdicts.store(vote.lost(), mayBeOtherBuild, certain);
        if (guard.acceptsOtherReplies() && !mayBeOtherBuild && vote.lost().isPresent()) {
            // A reply may name its zone, for example. The verdict is still reported, but only one on the state counts.
            certain = certain.stream().filter(Divergence::isOfState).toList();
            vote = VoteResult.of(context.self(), certain, reports, this::bearsOut);
        }
        handler.decide(vote, certain, reports, results.confirmedAt());
    }

    private boolean bearsOut(PeerId peer, Divergence verdict) {
        return (verdict.isOfState() ? states : results).isBorneOutBy(peer, verdict);
    }

    private void announce(Divergence divergence) {
        LOG.error("{}: {}", context.name(), divergence);
        context.callbacks().tell(listener -> listener.onDivergence(divergence));
    }
}

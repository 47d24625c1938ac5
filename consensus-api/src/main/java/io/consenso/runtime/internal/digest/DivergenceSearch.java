// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.digest;

import io.consenso.Divergence;
import io.consenso.Membership;
import io.consenso.PeerId;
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
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds out which replica is the odd one after two digests have differed, or after a check of the whole state. The members
 * exchange their recent digests, and each judges for itself. Loop lane only, unless a method says otherwise.
 */
public final class DivergenceSearch implements DigestSamples.Listener {
    private static final Logger LOG = LoggerFactory.getLogger(DivergenceSearch.class);
    private static final Duration FIRST_PAUSE = Duration.ofMillis(500);

    /** Members that stay silent get this many further requests. */
    private static final int RETRIES_MAX = 5;

    private final ReplicaContext context;
    private final RunningDigest digest;
    private final Sender sender;
    private final Events events;
    private final DigestVote results;
    private final DigestVote states;
    private final Backoff asking = new Backoff(FIRST_PAUSE, Duration.ofSeconds(8));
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

        void halt(Throwable cause);
    }

    public DivergenceSearch(ReplicaContext context, RunningDigest digest, Sender sender, Events events) {
        this.context = context;
        this.digest = digest;
        this.sender = sender;
        this.events = events;
        results = new DigestVote(context.self(), false);
        states = new DigestVote(context.self(), true);
    }

    /** Any thread. */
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
        asking.reset();
        search();
        judge(false);
    }

    public void onReport(PeerId from, DigestReport report) throws MalformedFrameException {
        if (!withState(events.members().members().keySet()).contains(from)) {
            return;
        }
        results.report(from, Digests.decode(report.getResults()));
        states.report(from, Digests.decode(report.getState()));
        if (report.getAsks()) {
            send(Set.of(from), false);
        }
        judge(false);
        if (results.isUndecided() || states.isUndecided()) {
            search();
        }
    }

    private void search() {
        if (asking.tryNow(context.host().nanoTime())) {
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
            asking.reset();
            results.forgetReports();
        }
    }

    private void send(Set<PeerId> members, boolean asks) {
        int countMax = context.transport().frameBytesMax() / 2 / Integer.BYTES;
        DigestReport report = DigestReport.newBuilder()
                .setResults(digest.recent().encode(countMax))
                .setState(ownState.encode(1))
                .setAsks(asks)
                .build();
        Frame frame = Frame.of(Headers.encode(report));
        members.stream()
                .filter(peer -> !peer.equals(context.self()))
                .forEach(peer -> sender.send(peer, Envelope.Kind.DIGESTS, frame));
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
        results.judge(members, voters, isFinal);
        states.judge(members, voters, isFinal);
        List<Divergence> before = known;
        known = Stream.concat(results.verdicts().stream(), states.verdicts().stream())
                .toList();
        known.stream().filter(divergence -> !before.contains(divergence)).forEach(this::announce);
    }

    private void announce(Divergence divergence) {
        LOG.error("{}: {}", context.name(), divergence);
        context.callbacks().tell(listener -> listener.onDivergence(divergence));
        boolean isCertain = !divergence.isOfState() || isStateCanonical;
        boolean halts = context.options().haltOnDivergence().orElse(isCertain && events.hasFeatures());
        if (halts && divergence.isOutvoted() && divergence.replica().equals(context.self())) {
            // The others get no answer from now on.
            send(withState(events.members().members().keySet()), false);
            events.halt(new IllegalStateException(
                    divergence + "; start it with an empty directory, and replace its storage to rebuild it"));
        }
    }
}

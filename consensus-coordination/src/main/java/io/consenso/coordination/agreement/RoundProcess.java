// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.coordination.agreement;

import io.consenso.Bytes;
import io.consenso.PeerId;
import io.consenso.coordination.Process;
import io.consenso.coordination.Send;
import io.consenso.coordination.agreement.AgreementMessage.OralOrder;
import io.consenso.coordination.agreement.AgreementMessage.Proposals;
import io.consenso.coordination.agreement.AgreementMessage.SignedOrder;
import io.consenso.coordination.agreement.AgreementMessage.Start;
import io.consenso.coordination.agreement.RoundAlgorithm.Received;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;

/**
 * Runs an algorithm in synchronous rounds of equal length. Round r lasts from {@code start + (r - 1) * length} to
 * {@code start + r * length} on the clock of this process.
 *
 * <ul>
 *   <li>A message for a later round is kept until that round, since its sender may be slightly ahead.
 *   <li>A message for an earlier round is late. It is counted and not used.
 *   <li>If this process itself runs later than the bounds allow, it gives up, because its messages would be late. To
 *       the others it has crashed.
 * </ul>
 */
final class RoundProcess<V> implements Process<AgreementMessage> {
    private final List<PeerId> others;
    private final Rounds rounds;
    private final RoundAlgorithm<V> algorithm;
    private final Listener<V> listener;
    private final OptionalLong fixedBeginningNanos;
    private final long lengthNanos;
    private final List<List<Received>> inboxes = new ArrayList<>();
    private final Map<PeerId, Long> late = new HashMap<>();
    private boolean isBegun;
    private long beginningNanos;
    private int round;
    private boolean hasProposed;
    private boolean hasStopped;
    private long messagesSent;
    private long messagesRefused;

    /**
     * Receives the result. Either {@code onDecision} or {@code onFailure} is called, once, unless the process ends
     * before.
     */
    interface Listener<V> {
        /** The process has decided. */
        void onDecision(Decision<V> decision);

        /** The process cannot decide. */
        void onFailure(AgreementException why);

        /** A message has arrived after its round. The map has the number of such messages by sender. */
        void onLate(Map<PeerId, Long> late);
    }

    /**
     * Creates a process that waits for the start.
     *
     * @param fixedBeginningNanos the fixed start time on the monotonic clock, if there is one
     */
    RoundProcess(
            List<PeerId> others,
            Rounds rounds,
            OptionalLong fixedBeginningNanos,
            RoundAlgorithm<V> algorithm,
            Listener<V> listener) {
        this.others = others;
        this.rounds = rounds;
        this.fixedBeginningNanos = fixedBeginningNanos;
        this.algorithm = algorithm;
        this.listener = listener;
        lengthNanos = rounds.length(algorithm.rounds()).toNanos();
        for (int i = 0; i <= algorithm.rounds(); i++) {
            inboxes.add(new ArrayList<>());
        }
    }

    /**
     * Proposes a value and starts the rounds unless they have started. Throws {@link AgreementException} if the value
     * is not accepted.
     */
    List<Send<AgreementMessage>> propose(long nowNanos, Bytes value) {
        if (hasProposed) {
            throw new AgreementException("this process has already proposed");
        }
        if (round > 0 || (isBegun && nowNanos - beginningNanos >= 0)) {
            throw new AgreementException("the first round has already started");
        }
        algorithm.propose(value);
        hasProposed = true;
        return begin(nowNanos);
    }

    /** Starts the rounds unless they have started. */
    List<Send<AgreementMessage>> begin(long nowNanos) {
        List<Send<AgreementMessage>> sends = new ArrayList<>(advance(nowNanos));
        sends.addAll(announce(nowNanos));
        sends.addAll(advance(nowNanos));
        return sends;
    }

    /** Returns the number of messages that no correct process would send. */
    long messagesRefused() {
        return messagesRefused;
    }

    @Override
    public List<Send<AgreementMessage>> start(long nowNanos) {
        fixedBeginningNanos.ifPresent(this::beginAt);
        return List.of();
    }

    @Override
    public List<Send<AgreementMessage>> receive(long nowNanos, PeerId from, AgreementMessage message) {
        List<Send<AgreementMessage>> sends = new ArrayList<>(advance(nowNanos));
        switch (message) {
            case Start _ -> sends.addAll(announce(nowNanos));
            case Proposals _, OralOrder _, SignedOrder _ -> take(from, message);
        }
        sends.addAll(advance(nowNanos));
        return sends;
    }

    @Override
    public List<Send<AgreementMessage>> tick(long nowNanos) {
        return advance(nowNanos);
    }

    @Override
    public long wakeAtNanos() {
        return isBegun && !isOver() ? endOfRoundNanos() : Long.MAX_VALUE;
    }

    private boolean isOver() {
        return hasStopped || round > algorithm.rounds();
    }

    /** Returns the end of the current round. Round 0 is the time before the first round. */
    private long endOfRoundNanos() {
        return beginningNanos + round * lengthNanos;
    }

    /**
     * Tells all others to start before it sends anything else, so a process that receives a message of a round has
     * started, too.
     */
    private List<Send<AgreementMessage>> announce(long nowNanos) {
        if (isBegun || !(rounds.beginning() instanceof Rounds.OnProposal proposal)) {
            return List.of();
        }
        beginAt(nowNanos + proposal.lead().toNanos());
        return Send.toEach(others, new Start());
    }

    private void beginAt(long nanos) {
        isBegun = true;
        beginningNanos = nanos;
    }

    private void take(PeerId from, AgreementMessage message) {
        int sentIn = message.round();
        if (sentIn < 1 || sentIn > algorithm.rounds()) {
            messagesRefused++;
        } else if (sentIn < round) {
            late.merge(from, 1L, Long::sum);
            listener.onLate(Map.copyOf(late));
        } else {
            List<Received> inbox = inboxes.get(sentIn);
            boolean isFull = inbox.stream()
                            .filter(received -> received.from().equals(from))
                            .count()
                    >= algorithm.inboxMax(sentIn);
            if (isFull || hasStopped) {
                messagesRefused++;
            } else {
                inbox.add(new Received(from, message));
            }
        }
    }

    private List<Send<AgreementMessage>> advance(long nowNanos) {
        List<Send<AgreementMessage>> sends = new ArrayList<>();
        while (isBegun && !isOver() && nowNanos - endOfRoundNanos() >= 0) {
            long lateNanos = nowNanos - endOfRoundNanos();
            if (lateNanos > rounds.processingMax().toNanos()) {
                giveUp("this process woke " + lateNanos / 1_000_000 + " ms after the end of round " + round
                        + ", which is more than the bound of "
                        + rounds.processingMax().toMillis() + " ms");
            } else {
                sends.addAll(nextRound());
            }
        }
        return sends;
    }

    private List<Send<AgreementMessage>> nextRound() {
        if (round > 0) {
            algorithm.end(round, inboxes.set(round, List.of()));
        }
        round++;
        if (round > algorithm.rounds()) {
            decide();
            return List.of();
        }
        List<Send<AgreementMessage>> sends = algorithm.begin(round);
        messagesSent += sends.size();
        return sends;
    }

    private void decide() {
        RoundAlgorithm.Outcome<V> outcome = algorithm.outcome();
        if (outcome.value().isPresent()) {
            listener.onDecision(
                    new Decision<>(outcome.value().get(), algorithm.rounds(), messagesSent, late, outcome.faulty()));
        } else {
            giveUp("no value was proposed");
        }
    }

    private void giveUp(String why) {
        hasStopped = true;
        listener.onFailure(new AgreementException(why));
    }
}

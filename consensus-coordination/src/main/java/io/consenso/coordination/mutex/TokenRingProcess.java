// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.coordination.mutex;

import io.consenso.ForeignText;
import io.consenso.PeerId;
import io.consenso.coordination.Member;
import io.consenso.coordination.Send;
import io.consenso.coordination.mutex.TokenRingMessage.Election;
import io.consenso.coordination.mutex.TokenRingMessage.Join;
import io.consenso.coordination.mutex.TokenRingMessage.Leave;
import io.consenso.coordination.mutex.TokenRingMessage.Receipt;
import io.consenso.coordination.mutex.TokenRingMessage.Token;
import io.consenso.coordination.mutex.TokenRingMessage.Welcome;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A process of the token ring (Le Lann 1977). An election on the ring (after Chang and Roberts 1979) replaces a lost
 * token.
 *
 * <p><b>Why there is only one token.</b> Each epoch belongs to one member, so two tokens never have the same epoch. To
 * create a token, a member first sends an election with a new epoch around the ring. A member that passes the election
 * on no longer accepts a token of a lower epoch. A member that has the token stops the election and raises the epoch of
 * its token above it. So when the election returns to its starter, no member on its way had the token, and no member
 * will accept the old one. If several elections run at the same time, only the one with the highest epoch returns. This
 * does not depend on time, with one exception: a member that does not confirm a message in time is considered dead and
 * skipped.
 */
final class TokenRingProcess implements MutexProcess<TokenRingMessage> {
    private final PeerId self;
    private final List<PeerId> members;
    private final TokenRingOptions options;
    private final long incarnation;
    private final LocalRequests requests;
    private final RingMembership ring;
    private final UnconfirmedMessages unconfirmed;
    private final NewestEpoch newest;
    private @Nullable HeldToken heldToken;
    private long seenNanos;
    private long roundUntilNanos;
    private long probeNanos;
    private final Set<PeerId> notWelcomedBy = new LinkedHashSet<>();
    private long joinUntilNanos;
    private boolean isJoining = true;
    private boolean isElectionDelayed;

    /** The token while this process has it. */
    private record HeldToken(long epoch, long hop, long sequence, long restUntilNanos) {}

    TokenRingProcess(Member member, TokenRingOptions options, long incarnation, MutexObserver observer) {
        self = member.self();
        members = member.peers();
        this.options = options;
        this.incarnation = incarnation;
        requests = new LocalRequests(self, options.holdMax(), observer);
        ring = new RingMembership(self, members);
        unconfirmed = new UnconfirmedMessages(incarnation, options.receiptTimeoutNanos());
        newest = new NewestEpoch(members.size(), members.indexOf(self));
        notWelcomedBy.addAll(member.others());
    }

    @Override
    public List<Send<TokenRingMessage>> start(long now) {
        seenNanos = now;
        restartRoundTimeout(now);
        joinUntilNanos = now + options.receiptTimeoutNanos();
        probeNanos = now + options.probeEveryNanos();
        List<Send<TokenRingMessage>> sends = new ArrayList<>(Send.toEach(notWelcomedBy, new Join(incarnation)));
        sends.addAll(notWelcomedBy.isEmpty() ? joined(now) : List.of());
        return sends;
    }

    @Override
    public List<Send<TokenRingMessage>> acquire(long now, Request request) {
        requests.add(request);
        if (isResting()) {
            grantFirstOfEach(now);
        }
        return List.of();
    }

    @Override
    public List<Send<TokenRingMessage>> release(long now, MutexGrant grant) {
        return requests.release(grant) && !requests.holdsAny() ? passTokenOn(now) : List.of();
    }

    @Override
    public List<Send<TokenRingMessage>> leave(long now) {
        requests.close();
        List<Send<TokenRingMessage>> sends =
                new ArrayList<>(ring.successor().equals(self) ? List.of() : passTokenOn(now));
        List<PeerId> others =
                members.stream().filter(peer -> !peer.equals(self)).toList();
        sends.addAll(Send.toEach(others, new Leave(incarnation)));
        return sends;
    }

    @Override
    public List<Send<TokenRingMessage>> receive(long now, PeerId from, TokenRingMessage message) {
        ring.heard(from);
        return switch (message) {
            case Token token -> onToken(now, from, token);
            case Election election -> onElection(now, from, election);
            case Receipt receipt -> {
                unconfirmed.confirmed(receipt.serial());
                yield List.of();
            }
            case Join join -> onJoin(now, from, join);
            case Welcome welcome -> onWelcome(now, from, welcome);
            case Leave leave -> {
                ring.left(from, leave.incarnation());
                yield allNotPassed(now, unconfirmed.pollTo(from));
            }
        };
    }

    private List<Send<TokenRingMessage>> onJoin(long now, PeerId from, Join join) {
        ring.joined(from, join.incarnation());
        List<Send<TokenRingMessage>> sends = new ArrayList<>();
        sends.add(new Send<>(from, new Welcome(join.incarnation(), incarnation, newest.number())));
        // If the peer has restarted, it does not know the messages that were passed to it before.
        sends.addAll(allNotPassed(now, unconfirmed.pollTo(from)));
        return Collections.unmodifiableList(sends);
    }

    @Override
    public List<Send<TokenRingMessage>> tick(long now) {
        List<Send<TokenRingMessage>> sends = new ArrayList<>();
        for (MutexGrant grant : requests.expired(now)) {
            requests.lose(grant);
            sends.addAll(release(now, grant));
        }
        requests.pollLate(now).forEach(request -> requests.timeOut(request, explainTimeout(now, request)));
        List<UnconfirmedMessages.Outgoing> overdue = unconfirmed.pollOverdue(now);
        for (UnconfirmedMessages.Outgoing each : overdue) {
            ring.silent(each.to());
            sends.addAll(notPassed(now, each));
        }
        if (isJoining && joinUntilNanos <= now) {
            sends.addAll(joined(now));
        }
        if (isResting() && restUntilNanos() <= now) {
            sends.addAll(passTokenOn(now));
        }
        if (isTokenElsewhere() && roundUntilNanos <= now) {
            sends.addAll(startElection(now));
        }
        if (probeNanos <= now) {
            probeNanos = now + options.probeEveryNanos();
            sends.addAll(Send.toEach(ring.missing(), new Join(incarnation)));
        }
        return sends;
    }

    @Override
    public long wakeAtNanos() {
        long wakeAt = Math.min(unconfirmed.wakeAtNanos(), requests.wakeAtNanos());
        if (isJoining) {
            wakeAt = Math.min(wakeAt, joinUntilNanos);
        }
        if (isResting()) {
            wakeAt = Math.min(wakeAt, restUntilNanos());
        }
        if (isTokenElsewhere()) {
            wakeAt = Math.min(wakeAt, roundUntilNanos);
        }
        return ring.missing().isEmpty() ? wakeAt : Math.min(wakeAt, probeNanos);
    }

    /** Returns whether this process has the token and no grant under it. */
    private boolean isResting() {
        return heldToken != null && !requests.holdsAny();
    }

    private long restUntilNanos() {
        return heldToken == null ? Long.MAX_VALUE : heldToken.restUntilNanos();
    }

    private boolean isTokenElsewhere() {
        return heldToken == null && !isJoining;
    }

    private void restartRoundTimeout(long now) {
        roundUntilNanos = now + options.roundTimeoutNanos(members.size());
    }

    private List<Send<TokenRingMessage>> onToken(long now, PeerId from, Token token) {
        if (token.receiver() != incarnation) {
            // The token was for an earlier incarnation and is lost. The Join tells the sender.
            return List.of(new Send<>(from, new Join(incarnation)));
        }
        if (newest.isOlderThan(token)) {
            // The ring knows this process, since it has sent the token here.
            isJoining = false;
            isElectionDelayed = false;
            take(now, token.epoch(), token.hop(), token.sequence());
        }
        return List.of(new Send<>(from, new Receipt(token.serial())));
    }

    private void take(long now, long epoch, long hop, long sequence) {
        newest.tokenSeen(epoch, hop);
        seenNanos = now;
        heldToken =
                new HeldToken(epoch, hop, sequence, now + options.restEvery().toNanos());
        if (!requests.holdsAny()) {
            grantFirstOfEach(now);
        }
    }

    /**
     * Grants one request for each resource. Later requests wait for the next round, so the token moves on after {@code
     * holdMax}.
     */
    private void grantFirstOfEach(long now) {
        for (String resource : requests.waitingFor()) {
            HeldToken token = heldToken;
            if (token != null && token.epoch() >= newest.number()) {
                long sequence = token.sequence() + 1;
                heldToken = new HeldToken(token.epoch(), token.hop(), sequence, token.restUntilNanos());
                requests.grantFirst(now, resource, FencingToken.of(token.epoch(), sequence));
            }
        }
    }

    private List<Send<TokenRingMessage>> passTokenOn(long now) {
        HeldToken token = heldToken;
        if (token == null) {
            return List.of();
        }
        seenNanos = now;
        restartRoundTimeout(now);
        PeerId next = ring.successor();
        if (token.epoch() < newest.number()) {
            // A newer token exists, or an election is about to create it.
            heldToken = null;
            return List.of();
        }
        long hop = token.hop() + 1;
        if (next.equals(self)) {
            take(now, token.epoch(), hop, token.sequence());
            return List.of();
        }
        heldToken = null;
        newest.tokenSeen(token.epoch(), hop);
        return List.of(unconfirmed.pass(
                now,
                next,
                new Token(unconfirmed.nextSerial(), ring.incarnation(next), token.epoch(), hop, token.sequence())));
    }

    private List<Send<TokenRingMessage>> allNotPassed(long now, List<UnconfirmedMessages.Outgoing> messages) {
        List<Send<TokenRingMessage>> sends = new ArrayList<>();
        messages.forEach(each -> sends.addAll(notPassed(now, each)));
        return sends;
    }

    /** The receiver has died, restarted or left before it confirmed the message. */
    private List<Send<TokenRingMessage>> notPassed(long now, UnconfirmedMessages.Outgoing outgoing) {
        if (outgoing.message() instanceof Election election) {
            return election.epoch() == newest.number() ? passElectionOn(now) : List.of();
        }
        return isTokenElsewhere() ? startElection(now) : List.of();
    }

    private List<Send<TokenRingMessage>> startElection(long now) {
        newest.startElection();
        restartRoundTimeout(now);
        return passElectionOn(now);
    }

    private List<Send<TokenRingMessage>> passElectionOn(long now) {
        PeerId next = ring.successor();
        if (!next.equals(self)) {
            return List.of(unconfirmed.pass(now, next, new Election(unconfirmed.nextSerial(), newest.number())));
        }
        if (!newest.isStartedHere(newest.number())) {
            return startElection(now);
        }
        createToken(now);
        return List.of();
    }

    private List<Send<TokenRingMessage>> onElection(long now, PeerId from, Election election) {
        List<Send<TokenRingMessage>> sends = new ArrayList<>();
        sends.add(new Send<>(from, new Receipt(election.serial())));
        HeldToken token = heldToken;
        if (newest.isStartedHere(election.epoch())) {
            createToken(now);
        } else if (token != null && election.epoch() > newest.number()) {
            long epoch = newest.ownAbove(election.epoch());
            newest.tokenSeen(epoch, 0);
            heldToken = new HeldToken(epoch, 0, 0, token.restUntilNanos());
        } else if (token == null && newest.isOlderThan(election)) {
            newest.passElection(election.epoch());
            restartRoundTimeout(now);
            isElectionDelayed = isJoining;
            sends.addAll(isJoining ? List.of() : passElectionOn(now));
        }
        return sends;
    }

    private void createToken(long now) {
        newest.endElection();
        if (heldToken == null) {
            take(now, newest.number(), 0, 0);
        }
    }

    private List<Send<TokenRingMessage>> onWelcome(long now, PeerId from, Welcome welcome) {
        if (welcome.newcomer() != incarnation) {
            return List.of();
        }
        ring.joined(from, welcome.incarnation());
        newest.learn(welcome.epoch());
        notWelcomedBy.remove(from);
        return isJoining && notWelcomedBy.isEmpty() ? joined(now) : List.of();
    }

    /** All live members and this process know each other, so this process may now pass elections on. */
    private List<Send<TokenRingMessage>> joined(long now) {
        isJoining = false;
        restartRoundTimeout(now);
        if (isElectionDelayed) {
            isElectionDelayed = false;
            return passElectionOn(now);
        }
        // In epoch 0 there has never been a token, so do not wait for one.
        return newest.number() == 0 ? startElection(now) : List.of();
    }

    private String explainTimeout(long now, Request request) {
        if (requests.holds(request.resource())) {
            return "this process itself holds " + ForeignText.line(request.resource());
        }
        String ago = Durations.millis(now - seenNanos);
        return now - seenNanos <= options.roundTimeoutNanos(members.size())
                ? "the token was here " + ago + " ago"
                : "the token was not here for " + ago;
    }
}

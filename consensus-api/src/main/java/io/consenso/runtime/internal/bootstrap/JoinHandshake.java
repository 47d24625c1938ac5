// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.bootstrap;

import io.consenso.ForeignText;
import io.consenso.PeerId;
import io.consenso.internal.advice.WaitLog;
import io.consenso.runtime.internal.core.log.StoredState;
import io.consenso.runtime.internal.core.loop.LoopTask;
import io.consenso.runtime.internal.node.Backoff;
import io.consenso.runtime.internal.node.HealthProblems;
import io.consenso.runtime.internal.node.ReplicaContext;
import io.consenso.runtime.internal.wire.Envelope;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.slf4j.Logger;

/**
 * Decides when this replica sends hellos, and repeats them until the peers have answered: the other founders, the
 * processes that will become members, and the members from which it needs something. Loop lane only.
 */
public final class JoinHandshake {
    private static final Logger LOG = ForeignText.logger("io.consenso.runtime.internal.member.Invitations");

    private final ReplicaContext context;
    private final Founders founders;
    private final StoredState stored;
    private final MemberAddresses addresses;
    private final Handshakes handshakes;
    private final Founding founding;
    private final StorageIdUpgrade idUpgrade;

    /** The processes that will become members. */
    private final Map<PeerId, Invitation> invited = new TreeMap<>();

    /** The pauses between the hellos to a peer whose frames this replica does not accept. */
    private final Map<PeerId, Backoff> unknownPeers = new HashMap<>();

    private final Backoff backoff = new Backoff(Duration.ofMillis(500), Duration.ofSeconds(8));
    private final WaitLog waits;
    private volatile boolean isComplete;
    private long helloAtNanos = LoopTask.NEVER;

    /** @param number distinguishes the answer from a late answer of the peer's former storage */
    private record Invitation(long number, OptionalLong answer) {}

    JoinHandshake(
            ReplicaContext context,
            Founders founders,
            StoredState stored,
            MemberAddresses addresses,
            Handshakes handshakes,
            Founding founding,
            StorageIdUpgrade idUpgrade) {
        this.context = context;
        this.founders = founders;
        this.stored = stored;
        this.addresses = addresses;
        this.handshakes = handshakes;
        this.founding = founding;
        this.idUpgrade = idUpgrade;
        waits = new WaitLog(LOG, context.name());
    }

    /** Lets a process enter the group, and asks for its storage id. */
    public void invite(PeerId peer) {
        invited.put(peer, new Invitation(newNumber(), OptionalLong.empty()));
        restartHellos();
    }

    /** Invites the sender once, unless it is invited already. */
    public void inviteOnce(Hello asker) {
        if (!isInvited(asker.from())) {
            handshakes.hello(asker.from(), asker.storageId(), newNumber());
        }
    }

    private long newNumber() {
        return context.host().random().nextLong() | 1;
    }

    public boolean isInvited(PeerId peer) {
        return invited.containsKey(peer);
    }

    /** Records the answer to an invitation. Repeats the invitation at once if the process has only now started. */
    void onHello(Hello hello) {
        Invitation open = invited.get(hello.from());
        if (open == null) {
            return;
        } else if (hello.isAnswer() && hello.isOfMember() && hello.number() == open.number) {
            invited.put(hello.from(), new Invitation(open.number, OptionalLong.of(hello.storageId())));
        } else if (!hello.isAnswer() && open.answer.isEmpty()) {
            heardUnknown(hello.from(), hello.storageId());
        }
    }

    /** Returns the storage that has answered the invitation. */
    public OptionalLong answerOf(PeerId peer) {
        Invitation open = invited.get(peer);
        return open == null ? OptionalLong.empty() : open.answer;
    }

    /** Stops asking for the storage id. */
    public void withdraw(Set<PeerId> peers) {
        invited.keySet().removeAll(peers);
    }

    /**
     * Sends a hello to the unknown sender of a frame. The sender may lead the group although this replica has missed
     * the entry that added it.
     */
    void heardUnknown(PeerId peer, long storageId) {
        Backoff pauses =
                unknownPeers.computeIfAbsent(peer, _ -> new Backoff(Duration.ofMillis(50), Duration.ofSeconds(2)));
        if (pauses.tryNow(context.host().nanoTime())) {
            sendHello(peer, storageId);
        }
    }

    /** Returns whether the reply of a peer may be missing. Any thread. */
    boolean awaitsReplies() {
        return !isComplete;
    }

    /** Returns when the next hellos are due. */
    long wakeAt() {
        return helloAtNanos;
    }

    /** Returns when a member asks the processes again that were silent at the founding. */
    long inquiryDueAt() {
        return founding.inquiry().dueAt();
    }

    /** Repeats the hello if the peer's reply is missing, because frames are lost while there is no connection. */
    void onConnect(PeerId peer) {
        if (missing().contains(peer)) {
            sendHello(peer, Envelope.ANY_STORAGE);
        }
    }

    void restartHellos() {
        isComplete = false;
        backoff.reset();
        unknownPeers.clear();
    }

    /** Sends a hello to each peer whose reply is missing, if it is time. */
    void sendHellos(long nowNanos) {
        helloAtNanos = sendDue(nowNanos);
        if (stored.isMember()) {
            for (PeerId peer : founding.inquiry().takeDue(nowNanos)) {
                if (!stored.peers().isMember(peer)) {
                    sendHello(peer, Envelope.ANY_STORAGE);
                }
            }
        }
    }

    /** Returns when the next hellos are due. */
    private long sendDue(long nowNanos) {
        addresses.start();
        if (isComplete) {
            return Long.MAX_VALUE;
        }
        List<PeerId> missing = missing();
        if (missing.isEmpty()) {
            // A member needs no further hellos until restartHellos() is called.
            isComplete = stored.isMember();
            return isComplete ? Long.MAX_VALUE : founding.wakeAt(nowNanos);
        }
        if (nowNanos >= backoff.dueAtNanos()) {
            reportFounding(missing, nowNanos);
            founding.inquiry().onRound(nowNanos);
            missing.forEach(peer -> sendHello(peer, Envelope.ANY_STORAGE));
            if (missing.stream().anyMatch(this::isInvited)) {
                // The application waits for the answer of a new member.
                backoff.reset();
            }
            backoff.tryNow(nowNanos);
        }
        return Math.min(backoff.dueAtNanos(), founding.wakeAt(nowNanos));
    }

    private List<PeerId> missing() {
        Set<PeerId> peers = new TreeSet<>(invited.keySet());
        if (stored.isMember()) {
            peers.addAll(stored.peers().names());
        } else {
            founders.members().ifPresent(members -> peers.addAll(members.voters()));
            peers.addAll(founding.inquiry().toAsk());
        }
        peers.remove(context.self());
        return peers.stream().filter(this::isMissing).toList();
    }

    private boolean isMissing(PeerId peer) {
        if (isInvited(peer)) {
            return answerOf(peer).isEmpty();
        }
        return !stored.isMember() || addresses.needsReplyOf(peer) || idUpgrade.awaits(peer);
    }

    /** Reports a wait only after several seconds, because processes never start at the same moment. */
    private void reportFounding(List<PeerId> others, long nowNanos) {
        if (stored.isMember() || !backoff.isLongest()) {
            return;
        }
        String problem = waits.update(founding.describeWait(others), nowNanos).orElse("");
        if (problem.isEmpty()) {
            context.problems().clear(HealthProblems.Kind.FOUNDING_WAITS);
        } else {
            context.problems().report(HealthProblems.Kind.FOUNDING_WAITS, problem);
        }
    }

    void sendHello(PeerId peer, long storageId) {
        Invitation open = invited.get(peer);
        if (open != null) {
            handshakes.hello(peer, storageId, open.number);
        } else {
            handshakes.hello(peer, storageId, stored.isMember() ? 0 : founding.numberFor(peer));
        }
    }
}

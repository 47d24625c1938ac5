// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.member;

import io.consenso.Membership;
import io.consenso.PeerId;
import io.consenso.runtime.internal.log.FrameSender;
import io.consenso.runtime.internal.log.PeerStorages;
import io.consenso.runtime.internal.log.StoredState;
import io.consenso.runtime.internal.node.Backoff;
import io.consenso.runtime.internal.node.ReplicaContext;
import io.consenso.runtime.internal.wire.Envelope;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Asks peers for their storage ids until they have answered: the other founders, the members that this replica does not
 * know yet, and the processes that will become members. Loop lane only.
 */
public final class Invitations {
    private static final Logger LOG = LoggerFactory.getLogger(Invitations.class);

    private final ReplicaContext context;
    private final Founders founders;
    private final StoredState stored;
    private final PeerStorages peers;
    private final FrameSender frames;
    private final MemberAddresses addresses;
    private final Introductions introductions;
    private final Confirmations confirmations;
    private final Set<PeerId> introducedTo = new HashSet<>();

    /** Processes that will become members, with the storage that has answered the invitation; 0 before the answer. */
    private final Map<PeerId, Long> invited = new TreeMap<>();

    /**
     * The number of the last invitation; 0 before the first one. The former storage of an invited process may have sent
     * answers to earlier introductions, which can arrive late. They must not count.
     */
    private long invitation;

    /** Processes that have sent messages to this member although its log does not contain them. */
    private final Set<PeerId> unlisted = new TreeSet<>();

    private Set<PeerId> missingLogged = Set.of();

    private boolean isLossLogged;

    private final Backoff backoff = new Backoff(Duration.ofMillis(500), Duration.ofSeconds(8));

    private volatile boolean isComplete;

    Invitations(
            ReplicaContext context,
            Founders founders,
            StoredState stored,
            FrameSender frames,
            MemberAddresses addresses,
            Introductions introductions,
            Confirmations confirmations) {
        this.context = context;
        this.founders = founders;
        this.stored = stored;
        peers = stored.peers();
        this.frames = frames;
        this.addresses = addresses;
        this.introductions = introductions;
        this.confirmations = confirmations;
    }

    boolean isInvited(PeerId peer) {
        return invited.containsKey(peer);
    }

    /** Returns whether the peer is invited, but its answer is to an earlier introduction. */
    boolean isLate(PeerId peer, long number) {
        return isInvited(peer) && number != invitation;
    }

    /** Records the storage of the peer, if it is invited. */
    void answered(PeerId peer, long storageId) {
        invited.replace(peer, storageId);
    }

    /** Asks the sender of a frame. It may lead the group although this replica has missed the entry that added it. */
    void heardUnknown(PeerId peer) {
        if (unlisted.add(peer)) {
            isComplete = false;
        }
        sendHelloOnce(peer);
    }

    /**
     * Asks a process that will become a member for its storage id. {@link PeerStorages#storageOf} returns the id when it
     * is known. If the process is a member now, only {@link #answerOf} returns it.
     */
    void invite(PeerId peer) {
        peers.forget(peer);
        invited.put(peer, Envelope.ANY_STORAGE);
        invitation = context.host().random().nextLong() | 1;
        introduceAgain();
    }

    /** Returns the storage that has answered the invitation. */
    OptionalLong answerOf(PeerId peer) {
        long answer = invited.getOrDefault(peer, Envelope.ANY_STORAGE);
        return answer == Envelope.ANY_STORAGE ? OptionalLong.empty() : OptionalLong.of(answer);
    }

    /** Stops asking for the storage id. */
    void withdraw(Set<PeerId> peers) {
        invited.keySet().removeAll(peers);
    }

    /** Returns whether the reply of a peer may be missing. Any thread. */
    public boolean awaitsReplies() {
        return !isComplete;
    }

    /** Repeats the introduction if the peer's reply is missing, because frames are lost while there is no connection. */
    public void onConnect(PeerId peer) {
        introducedTo.remove(peer);
        sendHelloOnce(peer);
    }

    void introduceAgain() {
        isComplete = false;
        backoff.reset();
    }

    /**
     * Sends an introduction to each peer whose reply is missing, if it is time. Returns when to call this method again.
     */
    public long introduce(long nowNanos) {
        addresses.start();
        if (isComplete) {
            return Long.MAX_VALUE;
        }
        List<PeerId> missing = missing();
        if (missing.isEmpty()) {
            // Later calls, one per run of the loop, can return early until the members change.
            isComplete = stored.isMember();
            unlisted.clear();
            return Long.MAX_VALUE;
        }
        if (nowNanos >= backoff.dueAtNanos()) {
            logMissing(missing);
            missing.forEach(this::sendHello);
            introducedTo.clear();
            if (!invited.isEmpty()) {
                // The application waits for the answer of a new member.
                backoff.reset();
            }
            backoff.tryNow(nowNanos);
        }
        return backoff.dueAtNanos();
    }

    private List<PeerId> missing() {
        List<PeerId> missing = new ArrayList<>();
        Set<PeerId> others = new TreeSet<>(invited.keySet());
        others.addAll(unlisted);
        for (PeerId peer : stored.isMember() ? peers.peersWith(others) : founders()) {
            if (!peer.equals(context.self())
                    && (!hasAnswered(peer) || (stored.isMember() && addresses.needsReplyOf(peer)))) {
                missing.add(peer);
            }
        }
        return missing;
    }

    private boolean hasAnswered(PeerId peer) {
        if (!stored.isMember()) {
            return confirmations.contains(peer);
        }
        return (invited.containsKey(peer) ? answerOf(peer) : peers.storageOf(peer)).isPresent();
    }

    private Set<PeerId> founders() {
        return founders.members().map(Membership::voters).orElse(Collections.emptySortedSet());
    }

    /** Warns only after several seconds, because processes never start at the same moment. */
    private void logMissing(List<PeerId> missing) {
        Set<PeerId> now = Set.copyOf(missing);
        if (isStartedAsFounder() && !isLossLogged && backoff.isLongest() && !now.equals(missingLogged)) {
            missingLogged = now;
            LOG.warn(
                    "{}: waits for all voters to form the group; no reply yet from {}. If one of them cannot be "
                            + "started, start the others with formWithout",
                    context.name(),
                    missing);
        }
    }

    private boolean isStartedAsFounder() {
        return !stored.isMember() && founders.setup().founders().isPresent();
    }

    void sendHello(PeerId peer) {
        if (invited.containsKey(peer)) {
            frames.sendToAnyStorage(peer, Envelope.Kind.HELLO, introductions.own(0, invitation));
        } else if (stored.isMember()) {
            frames.send(peer, Envelope.Kind.HELLO, introductions.own());
        } else {
            // The storage of the peer that this replica knows may be lost.
            frames.sendToAnyStorage(peer, Envelope.Kind.HELLO, introductions.own());
        }
    }

    /**
     * Sends an introduction to a peer that is running, if its reply is missing. Does so only once until the next retry.
     * Otherwise two new replicas whose replies are lost would exchange introductions endlessly.
     */
    void sendHelloOnce(PeerId peer) {
        if (missing().contains(peer) && introducedTo.add(peer)) {
            sendHello(peer);
        }
    }

    /** If this replica has an empty storage, says once how it can return to a group that knows another one. */
    void logLostStorage() {
        if (!stored.isMember() && !isLossLogged && !founders.setup().mayFound()) {
            isLossLogged = true;
            LOG.warn(
                    "{}: the group knows another storage of {}, which contains promises to the group. This replica waits. "
                            + "If it was started with a wrong directory, restart it with the right one. If the storage "
                            + "is lost, call replaceStorage({}) on the leader, or run consenso replace-disk",
                    context.name(),
                    context.self(),
                    context.self());
        }
    }
}

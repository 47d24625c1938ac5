// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.bootstrap;

import io.consenso.Membership;
import io.consenso.PeerId;
import io.consenso.runtime.internal.core.log.GroupSetup;
import io.consenso.runtime.internal.core.log.StoredState;
import io.consenso.runtime.internal.core.loop.LoopTask;
import io.consenso.runtime.internal.node.Backoff;
import io.consenso.runtime.internal.node.ReplicaContext;
import io.consenso.spi.Transport;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Asks the known processes that are not founders whether the group exists, before an empty founder founds it. A group may
 * have grown since its founding, and then survives the loss of all disks of its founders. Loop lane only.
 *
 * <p>The settings of a founder need not name the later members. But these keep connecting to it, also while their groups
 * sleep, so it also asks each process that is {@linkplain Transport#peersInContact in contact} with it.
 *
 * <p>A process that stays silent may never have been started, or may not run this group at all. So the founder waits only
 * for a few rounds of questions, and {@link SecondGroupGuard} covers the case that the silence was misleading. Rounds are
 * counted, and not seconds, so that a pause of this process does not end the wait.
 */
final class FoundingInquiry {
    /** With the pauses of {@link JoinHandshake}, these rounds and the last wait take 2 s. */
    private static final int ROUNDS = 3;

    private static final long LAST_WAIT_NANOS = Duration.ofMillis(500).toNanos();

    private static final long POLL_NANOS = Duration.ofMillis(50).toNanos();

    private final Transport transport;
    private final StoredState stored;

    /** Empty if no process is asked. */
    private final Optional<Membership> founders;

    private final Set<PeerId> asked = new TreeSet<>();
    private final Set<PeerId> outside = new TreeSet<>();
    private final Set<PeerId> members = new TreeSet<>();
    private final Backoff backoff = new Backoff(Duration.ofSeconds(2), Duration.ofMinutes(1));

    /** A contact needs no time to connect. So it gets only one round if all would outlast the first request. */
    private final int contactRounds;

    private boolean awaitsContacts;
    private int roundsLeft;
    private long endsAtNanos = LoopTask.NEVER;

    /** Asks no process if the storage has data, such as a restored backup, or if an autopilot decides on the founding. */
    FoundingInquiry(ReplicaContext context, GroupSetup<?> setup, StoredState stored) {
        boolean isEmpty =
                !stored.isMember() && !stored.isRestored() && stored.engine().isEmpty();
        contactRounds = context.options().requestTimeout().toSeconds() < 4 ? 1 : ROUNDS;
        this.stored = stored;
        transport = context.transport();
        founders = setup.founders().filter(_ -> isEmpty);
        if (founders.isPresent()) {
            add(context.node().addresses().knownPeers(), ROUNDS);
        }
    }

    /** Adds the processes that have connected. Returns whether one is new; the rounds then begin again. */
    boolean addContacts() {
        if (founders.isEmpty()) {
            return false;
        }
        Optional<Set<PeerId>> contacts = transport.peersInContact();
        awaitsContacts = contacts.isEmpty();
        return contacts.isPresent() && add(contacts.get(), contactRounds);
    }

    private boolean add(Set<PeerId> peers, int roundsNeeded) {
        Set<PeerId> others = new TreeSet<>(peers);
        others.removeAll(founders.orElseThrow().voters());
        boolean isNew = asked.addAll(others);
        if (isNew) {
            roundsLeft = Math.max(roundsLeft, roundsNeeded);
            endsAtNanos = LoopTask.NEVER;
        }
        return isNew;
    }

    boolean hasAsked(PeerId peer) {
        return asked.contains(peer);
    }

    /** Returns the processes that have not said that they are outside the group. */
    Set<PeerId> toAsk() {
        Set<PeerId> peers = new TreeSet<>(asked);
        peers.removeAll(outside);
        return peers;
    }

    /**
     * Returns the processes that are due to be asked again after the founding. The real group does not reach this replica
     * if it sleeps or has removed it. No timer runs for this, because an idle group acknowledges nothing.
     */
    Set<PeerId> takeDue(long nowNanos) {
        return roundsLeft == 0 && !asked.isEmpty() && backoff.tryNow(nowNanos) ? toAsk() : Set.of();
    }

    /** Counts a round of questions. */
    void onRound(long nowNanos) {
        if (roundsLeft > 0 && --roundsLeft == 0) {
            endsAtNanos = nowNanos + LAST_WAIT_NANOS;
        }
    }

    /** Records the reply of a process that is not a founder, also of one that has reached this replica by itself. */
    void onReply(PeerId from, boolean isMember) {
        (isMember ? members : outside).add(from);
        (isMember ? outside : members).remove(from);
    }

    /** Returns the processes that have said that they are members of the group. */
    Set<PeerId> members() {
        return members;
    }

    boolean allowsFounding(long nowNanos) {
        return !awaitsContacts && members.isEmpty() && (outside.containsAll(asked) || nowNanos >= endsAtNanos);
    }

    /** Returns when the result may change without a reply. */
    long wakeAt(long nowNanos) {
        if (awaitsContacts && !stored.isMember()) {
            return nowNanos + POLL_NANOS;
        }
        return nowNanos < endsAtNanos ? endsAtNanos : LoopTask.NEVER;
    }

    /** Returns when {@link #takeDue} has a result again. */
    long dueAt() {
        return roundsLeft == 0 && !asked.isEmpty() ? backoff.dueAtNanos() : LoopTask.NEVER;
    }
}

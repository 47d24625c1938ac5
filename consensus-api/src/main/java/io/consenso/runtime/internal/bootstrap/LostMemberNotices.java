// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.bootstrap;

import io.consenso.ConsensusException;
import io.consenso.Membership;
import io.consenso.PeerId;
import io.consenso.engine.Progress;
import io.consenso.runtime.internal.core.log.StoredState;
import io.consenso.runtime.internal.core.loop.LoopLane;
import io.consenso.runtime.internal.core.loop.LoopTask;
import io.consenso.runtime.internal.core.loop.TaskContext;
import io.consenso.runtime.internal.node.AddressBook;
import io.consenso.runtime.internal.wire.Envelope;
import io.consenso.runtime.proto.Continuation;
import io.consenso.runtime.proto.GroupConfig;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Sends hellos to the members that a take-over has left behind, so that their {@link HistoryFence} stops them. They would
 * not ask if they had removed the stand-bys during an outage. A lost site may return at any time, so this goes on for as
 * long as they are no members. Loop lane only.
 */
public final class LostMemberNotices extends LoopTask {
    private final StoredState stored;
    private final JoinHandshake handshake;
    private final AddressBook addresses;

    /** Each lost member, with what withdraws its address. The threads of the transport read the keys. */
    private final Map<PeerId, Runnable> lost = new ConcurrentHashMap<>();

    private long dueAtNanos = Long.MIN_VALUE;
    private boolean haveMembersChanged = true;

    public LostMemberNotices(TaskContext loop, StoredState stored, Bootstrap bootstrap) {
        super(loop);
        this.stored = stored;
        handshake = bootstrap.formation().joinHandshake();
        addresses = loop.context().node().addresses();
    }

    @Override
    protected State state() {
        return lost.isEmpty() && !haveMembersChanged ? State.IDLE : State.WATCHING;
    }

    @Override
    protected long wakeAt(long nowNanos) {
        return lost.isEmpty() ? NEVER : Math.max(nowNanos, dueAtNanos);
    }

    @Override
    protected void onMembers(Membership members) {
        if (!lost.isEmpty() || !lostIn(members).isEmpty()) {
            haveMembersChanged = true;
            announce();
        }
    }

    @Override
    protected void afterPoll(Progress progress, long nowNanos) {
        if (haveMembersChanged) {
            haveMembersChanged = false;
            update(lostIn(progress.membership()));
        }
        if (!lost.isEmpty() && nowNanos >= dueAtNanos) {
            dueAtNanos = nowNanos + HistoryFence.INTERVAL.toNanos();
            lost.keySet().stream().sorted().forEach(this::greet);
        }
    }

    /** Returns the address of each, which is empty if the take-over has not stored it. */
    private Map<PeerId, String> lostIn(Membership members) {
        Map<PeerId, String> found = new TreeMap<>();
        for (Continuation made :
                stored.group().map(GroupConfig::getContinuationsList).orElse(List.of())) {
            for (int i = 0; i < made.getLostCount() && made.getEndedHistoriesCount() > 0; i++) {
                found.put(PeerId.of(made.getLost(i)), i < made.getLostAddressesCount() ? made.getLostAddresses(i) : "");
            }
        }
        found.keySet()
                .removeIf(peer ->
                        members.contains(peer) || peer.equals(loop.context().self()));
        return found;
    }

    private void update(Map<PeerId, String> now) {
        lost.keySet().stream()
                .sorted()
                .filter(peer -> !now.containsKey(peer))
                .toList()
                .forEach(peer -> Objects.requireNonNull(lost.remove(peer)).run());
        // If the node knows an address already, the peer may have moved there since the take-over.
        now.forEach((peer, address) -> lost.computeIfAbsent(
                peer, _ -> addresses.offer(addresses.knows(peer) ? Map.of() : Map.of(peer, address), Set.of())));
    }

    private void greet(PeerId peer) {
        if (addresses.knows(peer)) {
            handshake.sendHello(peer, Envelope.ANY_STORAGE);
        }
    }

    @Override
    protected void onConnect(PeerId peer) {
        if (lost.containsKey(peer)) {
            loop.lane().submit(() -> greet(peer), LoopLane.Place.APART);
        }
    }

    @Override
    protected void onStop(ConsensusException.Halted reason) {
        update(Map.of());
    }
}

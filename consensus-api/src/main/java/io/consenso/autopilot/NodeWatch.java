// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.autopilot;

import io.consenso.PeerId;
import io.consenso.autopilot.proto.Poll;
import io.consenso.runtime.Node;
import io.consenso.spi.Host;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Finds the news for all autopilots of a process that have the same interval, so that they can rest. Once per interval, it
 * reads their sources, and polls each peer: which of your groups have changed since your last answer? If a peer cannot
 * tell, falls silent or returns, that is news for all its groups. A lost poll loses no change, because the next one asks
 * from the same position. Thread-safe.
 */
final class NodeWatch {
    /**
     * Bounds the cost of looking for changes that have no event, which are mainly those of health. They only alter the advice
     * of a group that rests, because a question always gets a new report.
     */
    private static final long NANOS_PER_LOOK = Duration.ofMillis(20).toNanos();

    /** The questions of fewer groups overload no peer. */
    private static final int GROUPS_UNTHROTTLED_MAX = 32;

    private static final int WORKING_PERMITS = 256;
    private static final int WATCHING_PERMITS = 128;

    private final RateLimiter working = new RateLimiter(WORKING_PERMITS);
    private final RateLimiter watching = new RateLimiter(WATCHING_PERMITS);
    private final NodeChannel channel;
    private final Host host;
    private final Host.Lane lane;
    private final PeriodicTask ticks;
    private final SourceReaders sources;
    private final long asker;
    private final long intervalNanos;

    /**
     * After this time without an answer, a peer counts as silent. It is one interval shorter than the life of an
     * answer: a woken autopilot needs that interval to ask, and must then see the peer as silent, too.
     */
    private final long silenceNanos;

    private final List<Watched> all = new CopyOnWriteArrayList<>();
    private final AtomicBoolean isStarted = new AtomicBoolean();

    /** Guarded by this. */
    private final Map<PeerId, Polled> polled = new TreeMap<>();

    /** Lane only. */
    private int nextLook;

    /**
     * An autopilot. Its tasks never block.
     *
     * @param look compares its process with the last report
     */
    record Watched(String group, Runnable look, Runnable onNews) {}

    private static final class Polled {
        final Set<Watched> groups = new LinkedHashSet<>();
        Poll last = Poll.getDefaultInstance();
        boolean isAnswering;
        long fastestNanos = Long.MAX_VALUE;
    }

    NodeWatch(NodeChannel channel, Node node, AutopilotOptions options) {
        this.channel = channel;
        host = node.host();
        lane = host.lane(node.self() + "-autopilots");
        ticks = new PeriodicTask(node.self().value(), lane, options.interval(), this::tick);
        sources = new SourceReaders(node, lane, options);
        asker = host.random().nextLong();
        intervalNanos = options.interval().toNanos();
        silenceNanos = options.freshNanos() - intervalNanos;
    }

    SourceReaders sources() {
        return sources;
    }

    NodeChannel channel() {
        return channel;
    }

    /** Autopilots that have work do not wait behind those that only watch their groups. */
    RateLimiter limiter(boolean hasWork) {
        return hasWork ? working : watching;
    }

    void add(Watched autopilot) {
        all.add(autopilot);
        if (isStarted.compareAndSet(false, true)) {
            ticks.start();
        }
    }

    /** Reports the changes of these peers to the autopilot, in place of those before. */
    synchronized void subscribe(Watched autopilot, Set<PeerId> peers) {
        peers.forEach(
                peer -> polled.computeIfAbsent(peer, _ -> new Polled()).groups.add(autopilot));
        polled.forEach((peer, state) -> {
            if (!peers.contains(peer)) {
                state.groups.remove(autopilot);
            }
        });
        polled.values().removeIf(state -> state.groups.isEmpty());
    }

    /** Returns whether the peer answers the polls. Each change of that is news. */
    synchronized boolean isAnswering(PeerId peer) {
        Polled state = polled.get(peer);
        return state != null && state.isAnswering;
    }

    /** Returns the time of the last poll that the peer has answered. */
    synchronized OptionalLong answeredAtNanos(PeerId peer) {
        Polled state = polled.get(peer);
        return state != null && state.last.getAnswer()
                ? OptionalLong.of(state.last.getAskedAtNanos())
                : OptionalLong.empty();
    }

    /** Returns whether many groups ask the peer, and it takes much longer for a poll than it can. */
    synchronized boolean isOverloaded(PeerId peer) {
        Polled state = polled.get(peer);
        return state != null
                && state.groups.size() > GROUPS_UNTHROTTLED_MAX
                && state.last.getAnswer()
                && host.nanoTime() - state.last.getAskedAtNanos() - state.fastestNanos > 2 * intervalNanos;
    }

    private void tick() {
        long nowNanos = host.nanoTime();
        working.refill();
        watching.refill();
        silenced(nowNanos).forEach(this::wakeAll);
        questions(nowNanos).forEach(channel::send);
        sources.readAll();
        lookAtNext();
    }

    private void lookAtNext() {
        List<Watched> now = List.copyOf(all);
        for (long left = Math.min(now.size(), 1 + intervalNanos / NANOS_PER_LOOK); left > 0; left--) {
            nextLook = (nextLook + 1) % now.size();
            look(now.get(nextLook));
        }
    }

    private static void look(Watched autopilot) {
        try {
            autopilot.look().run();
        } catch (RuntimeException _) {
            // Its own round fails in the same way, and logs that.
            autopilot.onNews().run();
        }
    }

    private synchronized List<PeerId> silenced(long nowNanos) {
        List<PeerId> peers = new ArrayList<>();
        polled.forEach((peer, state) -> {
            if (state.isAnswering && nowNanos - state.last.getAskedAtNanos() >= silenceNanos) {
                state.isAnswering = false;
                peers.add(peer);
            }
        });
        return peers;
    }

    private synchronized Map<PeerId, Poll> questions(long nowNanos) {
        Map<PeerId, Poll> questions = new TreeMap<>();
        polled.forEach((peer, state) -> questions.put(
                peer,
                Poll.newBuilder()
                        .setAsker(asker)
                        .setAskedAtNanos(nowNanos)
                        .setLogId(state.last.getLogId())
                        .setPosition(state.last.getPosition())
                        .build()));
        return questions;
    }

    void onAnswer(PeerId from, Poll answer) {
        if (answer.getAsker() == asker && host.nanoTime() - answer.getAskedAtNanos() < silenceNanos) {
            wake(concerned(from, answer));
        }
    }

    private synchronized List<Watched> concerned(PeerId from, Poll answer) {
        Polled state = polled.get(from);
        if (state == null || (state.isAnswering && answer.getAskedAtNanos() - state.last.getAskedAtNanos() <= 0)) {
            return List.of();
        }
        boolean hasReturned = !state.isAnswering;
        state.isAnswering = true;
        state.last = answer;
        state.fastestNanos = Math.min(state.fastestNanos, host.nanoTime() - answer.getAskedAtNanos());
        if (hasReturned || !answer.getComplete()) {
            return List.copyOf(state.groups);
        }
        Set<Integer> changed = Set.copyOf(answer.getChangedList());
        return changed.isEmpty()
                ? List.of()
                : state.groups.stream()
                        .filter(autopilot -> changed.contains(autopilot.group().hashCode()))
                        .toList();
    }

    void wakeAll(PeerId peer) {
        wake(groupsWith(peer));
    }

    private synchronized List<Watched> groupsWith(PeerId peer) {
        Polled state = polled.get(peer);
        return state == null ? List.of() : List.copyOf(state.groups);
    }

    private static void wake(List<Watched> autopilots) {
        autopilots.forEach(autopilot -> autopilot.onNews().run());
    }

    /** Tells the peers that the autopilot has ended. The last one ends this watch. */
    void release(Watched autopilot) {
        all.remove(autopilot);
        subscribe(autopilot, Set.of());
        channel.changes().add(autopilot.group());
        if (channel.release(this)) {
            lane.close();
            sources.close();
        }
    }
}

// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.coordination.mutex;

import io.consenso.ForeignText;
import io.consenso.PeerId;
import io.consenso.coordination.Member;
import io.consenso.coordination.PeerOrder;
import io.consenso.coordination.Send;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * A process of Ricart and Agrawala's algorithm ("An Optimal Algorithm for Mutual Exclusion in Computer Networks",
 * 1981), for many resources.
 *
 * <p><b>Why tokens grow.</b> The token of an entry is (T, id): the Lamport time of its request and the process. Let a
 * and b be entries of one resource with (Ta, a) < (Tb, b). Then a comes before b, because b needs the permission of a's
 * process. If that process had already sent its request when it received b's, it deferred b until a was over. Otherwise
 * its clock was later than Tb from then on, so Ta > Tb, which is a contradiction.
 *
 * <p>A process that restarts has lost its clock. Before it sends a request, it therefore learns the clocks of all other
 * live members. These are later than every request that they have permitted and every request of their own. So its
 * requests come after all earlier entries and all waiting requests, if one of the members that permitted them has not
 * restarted.
 */
final class RicartAgrawalaProcess implements MutexProcess<RicartAgrawalaMessage> {
    private final PeerId self;
    private final List<PeerId> members;
    private final List<PeerId> others;
    private final RicartAgrawalaOptions options;
    private final long incarnation;
    private final Peers peers;
    private final LocalRequests requests;
    private final Map<String, Permissions> asked = new LinkedHashMap<>();
    // The deferred requests by resource: for each peer, the time of its latest request.
    private final Map<String, Map<PeerId, Long>> deferred = new LinkedHashMap<>();
    private long clock;
    private long nextHeartbeatNanos;

    RicartAgrawalaProcess(Member member, RicartAgrawalaOptions options, long incarnation, MutexObserver observer) {
        self = member.self();
        members = member.peers();
        others = member.others();
        this.options = options;
        this.incarnation = incarnation;
        requests = new LocalRequests(self, options.holdMax(), observer);
        peers = new Peers(others, options.detector());
    }

    @Override
    public List<Send<RicartAgrawalaMessage>> start(long now) {
        peers.start(now);
        nextHeartbeatNanos = now + options.heartbeatEvery().toNanos();
        return Send.toEach(others, new RicartAgrawalaMessage.Join(incarnation));
    }

    @Override
    public List<Send<RicartAgrawalaMessage>> acquire(long now, Request request) {
        requests.add(request);
        return proceed(now, request.resource());
    }

    @Override
    public List<Send<RicartAgrawalaMessage>> release(long now, MutexGrant grant) {
        if (!requests.release(grant)) {
            return List.of();
        }
        List<Send<RicartAgrawalaMessage>> sends = permitDeferred(grant.resource());
        sends.addAll(proceed(now, grant.resource()));
        return sends;
    }

    @Override
    public List<Send<RicartAgrawalaMessage>> leave(long now) {
        requests.close();
        List<Send<RicartAgrawalaMessage>> sends = new ArrayList<>();
        List.copyOf(deferred.keySet()).forEach(resource -> sends.addAll(permitDeferred(resource)));
        sends.addAll(Send.toEach(others, new RicartAgrawalaMessage.Leave(incarnation)));
        return sends;
    }

    @Override
    public List<Send<RicartAgrawalaMessage>> receive(long now, PeerId from, RicartAgrawalaMessage message) {
        peers.heard(from, now);
        return switch (message) {
            case RicartAgrawalaMessage.Request request -> List.of(answer(now, from, request));
            case RicartAgrawalaMessage.Reply reply -> permitted(now, from, reply);
            case RicartAgrawalaMessage.Deferred(long time, String resource) -> {
                permissions(resource, time).ifPresent(each -> each.defer(from, now));
                yield List.of();
            }
            case RicartAgrawalaMessage.Join join -> joined(now, from, join);
            case RicartAgrawalaMessage.Welcome welcome -> welcomed(now, from, welcome);
            case RicartAgrawalaMessage.Alive _ -> List.of();
            case RicartAgrawalaMessage.Leave leave -> {
                peers.left(from, leave.incarnation());
                deferred.values().forEach(each -> each.remove(from));
                yield proceed(now);
            }
        };
    }

    @Override
    public List<Send<RicartAgrawalaMessage>> tick(long now) {
        List<Send<RicartAgrawalaMessage>> sends = new ArrayList<>();
        for (MutexGrant grant : requests.expired(now)) {
            requests.lose(grant);
            sends.addAll(release(now, grant));
        }
        for (Request request : requests.pollLate(now)) {
            requests.timeOut(request, explainTimeout(now, request));
            sends.addAll(withdraw(request));
        }
        if (nextHeartbeatNanos <= now) {
            nextHeartbeatNanos = now + options.heartbeatEvery().toNanos();
            sends.addAll(heartbeat(now));
        }
        // The detector may suspect more peers by now, whose permission is then not needed.
        sends.addAll(proceed(now));
        return sends;
    }

    @Override
    public long wakeAtNanos() {
        boolean isBeating = options.detector().isPresent()
                || !peers.notWelcomedBy().isEmpty()
                || !asked.isEmpty()
                || deferred.values().stream().anyMatch(each -> !each.isEmpty());
        long wakeAt = requests.wakeAtNanos();
        return isBeating ? Math.min(wakeAt, nextHeartbeatNanos) : wakeAt;
    }

    private List<Send<RicartAgrawalaMessage>> proceed(long now) {
        List<Send<RicartAgrawalaMessage>> sends = new ArrayList<>();
        requests.waitingFor().forEach(resource -> sends.addAll(proceed(now, resource)));
        return sends;
    }

    /**
     * Sends the first waiting request for the resource unless it was sent, and grants the resource if no permission is
     * missing.
     */
    private List<Send<RicartAgrawalaMessage>> proceed(long now, String resource) {
        List<Send<RicartAgrawalaMessage>> sends = new ArrayList<>();
        Optional<Request> first = requests.first(resource);
        if (first.isEmpty() || requests.holds(resource) || !peers.missing(now).isEmpty()) {
            return sends;
        }
        @Nullable Permissions permissions = asked.get(resource);
        if (permissions == null) {
            clock++;
            permissions = new Permissions(first.get(), clock, others, now);
            asked.put(resource, permissions);
            restartHeartbeat(now);
            sends.addAll(Send.toEach(others, new RicartAgrawalaMessage.Request(clock, resource)));
        }
        if (permissions.missing().stream().allMatch(peer -> peers.isLeftOut(peer, now))) {
            enter(now, permissions);
        }
        return sends;
    }

    private void enter(long now, Permissions permissions) {
        String resource = permissions.request.resource();
        asked.remove(resource);
        long token = Math.addExact(Math.multiplyExact(permissions.time, members.size()), members.indexOf(self));
        requests.grantFirst(now, resource, token);
    }

    private Send<RicartAgrawalaMessage> answer(long now, PeerId from, RicartAgrawalaMessage.Request request) {
        clock = Math.max(clock, request.time()) + 1;
        String resource = request.resource();
        if (!requests.holds(resource) && !comesFirst(resource, from, request.time())) {
            return new Send<>(from, new RicartAgrawalaMessage.Reply(request.time(), resource));
        }
        restartHeartbeat(now);
        deferred.computeIfAbsent(resource, _ -> new LinkedHashMap<>()).merge(from, request.time(), Math::max);
        return new Send<>(from, new RicartAgrawalaMessage.Deferred(request.time(), resource));
    }

    /** Returns whether this process has an earlier request for the resource, by (T, id). */
    private boolean comesFirst(String resource, PeerId from, long time) {
        @Nullable Permissions own = asked.get(resource);
        if (own == null) {
            return false;
        }
        return own.time != time ? own.time < time : PeerOrder.BY_NAME.compare(self, from) < 0;
    }

    private List<Send<RicartAgrawalaMessage>> permitted(long now, PeerId from, RicartAgrawalaMessage.Reply reply) {
        permissions(reply.resource(), reply.time()).ifPresent(each -> each.give(from));
        return proceed(now, reply.resource());
    }

    private Optional<Permissions> permissions(String resource, long time) {
        return Optional.ofNullable(asked.get(resource)).filter(each -> each.time == time);
    }

    /** The peer has restarted. Its deferred requests are void, and it has forgotten the requests of this process. */
    private List<Send<RicartAgrawalaMessage>> joined(long now, PeerId from, RicartAgrawalaMessage.Join join) {
        peers.joined(from, join.incarnation());
        deferred.values().forEach(each -> each.remove(from));
        List<Send<RicartAgrawalaMessage>> sends = new ArrayList<>();
        sends.add(new Send<>(from, new RicartAgrawalaMessage.Welcome(join.incarnation(), incarnation, clock)));
        if (!peers.hasWelcomed(from)) {
            sends.add(new Send<>(from, new RicartAgrawalaMessage.Join(incarnation)));
        }
        asked.forEach((resource, permissions) -> {
            if (permissions.missing().contains(from)) {
                permissions.asked(from, now);
                sends.add(new Send<>(from, new RicartAgrawalaMessage.Request(permissions.time, resource)));
            }
        });
        return sends;
    }

    private List<Send<RicartAgrawalaMessage>> welcomed(long now, PeerId from, RicartAgrawalaMessage.Welcome welcome) {
        if (welcome.newcomer() != incarnation) {
            return List.of();
        }
        clock = Math.max(clock, welcome.clock());
        peers.welcomed(from, welcome.incarnation());
        return proceed(now);
    }

    private List<Send<RicartAgrawalaMessage>> withdraw(Request request) {
        @Nullable Permissions permissions = asked.get(request.resource());
        if (permissions == null || !permissions.request.equals(request)) {
            return List.of();
        }
        asked.remove(request.resource());
        return permitDeferred(request.resource());
    }

    private List<Send<RicartAgrawalaMessage>> permitDeferred(String resource) {
        List<Send<RicartAgrawalaMessage>> sends = new ArrayList<>();
        Map<PeerId, Long> due = deferred.remove(resource);
        if (due != null) {
            due.forEach((peer, time) -> sends.add(new Send<>(peer, new RicartAgrawalaMessage.Reply(time, resource))));
        }
        return sends;
    }

    private List<Send<RicartAgrawalaMessage>> heartbeat(long now) {
        List<Send<RicartAgrawalaMessage>> sends = new ArrayList<>();
        sends.addAll(Send.toEach(peers.notWelcomedBy(), new RicartAgrawalaMessage.Join(incarnation)));
        asked.forEach((resource, permissions) -> {
            for (PeerId peer : permissions.silent(2 * options.heartbeatEvery().toNanos(), now)) {
                sends.add(new Send<>(peer, new RicartAgrawalaMessage.Request(permissions.time, resource)));
            }
        });
        deferred.forEach((resource, due) -> due.forEach(
                (peer, time) -> sends.add(new Send<>(peer, new RicartAgrawalaMessage.Deferred(time, resource)))));
        if (options.detector().isPresent()) {
            sends.addAll(Send.toEach(others, new RicartAgrawalaMessage.Alive()));
        }
        return sends;
    }

    private void restartHeartbeat(long now) {
        if (nextHeartbeatNanos <= now) {
            nextHeartbeatNanos = now + options.heartbeatEvery().toNanos();
        }
    }

    private String explainTimeout(long now, Request request) {
        @Nullable Permissions permissions = asked.get(request.resource());
        if (permissions == null && peers.missing(now).isEmpty()) {
            return "this process itself holds " + ForeignText.line(request.resource());
        }
        List<PeerId> missing = permissions == null ? peers.missing(now) : permissions.missing();
        TreeSet<PeerId> busy = new TreeSet<>(PeerOrder.BY_NAME);
        List<String> silent = new ArrayList<>();
        for (PeerId peer : missing) {
            long silence = peers.silenceNanos(peer, now);
            if (silence > options.silenceNanos() || permissions == null || !permissions.isDeferring(peer)) {
                silent.add("no message from " + peer + " for " + Durations.millis(silence));
            } else {
                busy.add(peer);
            }
        }
        if (!busy.isEmpty()) {
            silent.add(0, "waiting for " + busy);
        }
        return String.join(", ", silent);
    }
}

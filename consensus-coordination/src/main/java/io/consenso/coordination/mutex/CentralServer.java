// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.coordination.mutex;

import io.consenso.PeerId;
import io.consenso.coordination.Send;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The server side of the central server mutex: a queue and at most one holder for each resource.
 *
 * <p>The server stores nothing on disk. When it starts, it asks all members what they hold. It grants nothing until all
 * have answered, or until every grant of its previous run must have expired. Each answer names the smallest token that
 * the member still accepts, and the server starts with the largest of these. So members refuse grants of the previous
 * run that are still in transit.
 */
final class CentralServer {
    private final CentralServerOptions options;
    private final List<PeerId> members;
    private final long inquiry;
    private final Map<String, Resource> resources = new LinkedHashMap<>();
    private final Set<PeerId> unreported = new HashSet<>();
    private long lastToken;
    private long recoveredNanos;
    private long nextHeartbeatNanos;
    private boolean isRecovering = true;

    private record ClientRequest(PeerId from, long request) {}

    private record Held(ClientRequest waiting, long token, long untilNanos) {}

    private static final class Resource {
        final Set<ClientRequest> queue = new LinkedHashSet<>();

        @Nullable
        Held held;
    }

    /**
     * Creates a server for these members, which include itself.
     *
     * @param inquiry a random number that identifies this run of the server
     */
    CentralServer(CentralServerOptions options, List<PeerId> members, long inquiry) {
        this.options = options;
        this.members = members;
        this.inquiry = inquiry;
    }

    List<Send<CentralServerMessage>> start(long now) {
        unreported.addAll(members);
        recoveredNanos = now + options.serverHoldNanos();
        nextHeartbeatNanos = now + options.heartbeatEvery().toNanos();
        return Send.toEach(members, new CentralServerMessage.Recover(inquiry));
    }

    List<Send<CentralServerMessage>> request(long now, PeerId from, CentralServerMessage.Request request) {
        lastToken = Math.max(lastToken, request.tokenSeen());
        ClientRequest waiting = new ClientRequest(from, request.request());
        Resource resource = resources.computeIfAbsent(request.resource(), _ -> new Resource());
        if (resource.held != null && resource.held.waiting().equals(waiting)) {
            // The client asks again, so the grant was lost, or the client refused its epoch.
            resource.held = null;
            return List.of(grant(now, request.resource(), resource, waiting));
        }
        resource.queue.add(waiting);
        if (nextHeartbeatNanos <= now) {
            nextHeartbeatNanos = now + options.heartbeatEvery().toNanos();
        }
        List<Send<CentralServerMessage>> sends = new ArrayList<>(grantNext(now, request.resource(), resource));
        if (resource.queue.contains(waiting)) {
            sends.add(queued(resource, waiting));
        }
        return Collections.unmodifiableList(sends);
    }

    List<Send<CentralServerMessage>> release(long now, PeerId from, CentralServerMessage.Release release) {
        @Nullable Resource resource = resources.get(release.resource());
        if (resource == null) {
            return List.of();
        }
        ClientRequest waiting = new ClientRequest(from, release.request());
        resource.queue.remove(waiting);
        if (resource.held != null && resource.held.waiting().equals(waiting)) {
            resource.held = null;
        }
        List<Send<CentralServerMessage>> sends = grantNext(now, release.resource(), resource);
        forgetUnused();
        return sends;
    }

    List<Send<CentralServerMessage>> report(long now, PeerId from, CentralServerMessage.Report report) {
        lastToken = Math.max(lastToken, report.tokenMin());
        if (!isRecovering || report.inquiry() != inquiry || !unreported.remove(from)) {
            return List.of();
        }
        for (CentralServerMessage.Holding holding : report.holdings()) {
            lastToken = Math.max(lastToken, holding.token());
            long until = now
                    + Math.min(
                            holding.remainingNanos()
                                    + 2 * options.messageDelayMax().toNanos(),
                            options.serverHoldNanos());
            resources.computeIfAbsent(holding.resource(), _ -> new Resource()).held =
                    new Held(new ClientRequest(from, holding.request()), holding.token(), until);
        }
        return unreported.isEmpty() ? recovered(now) : List.of();
    }

    List<Send<CentralServerMessage>> tick(long now) {
        List<Send<CentralServerMessage>> sends = new ArrayList<>();
        if (isRecovering && recoveredNanos <= now) {
            sends.addAll(recovered(now));
        }
        resources.forEach((name, resource) -> {
            if (resource.held != null && resource.held.untilNanos() <= now) {
                resource.held = null;
                sends.addAll(grantNext(now, name, resource));
            }
        });
        forgetUnused();
        if (nextHeartbeatNanos <= now) {
            nextHeartbeatNanos = now + options.heartbeatEvery().toNanos();
            sends.addAll(Send.toEach(unreported, new CentralServerMessage.Recover(inquiry)));
            resources
                    .values()
                    .forEach(resource -> resource.queue.forEach(waiting -> sends.add(queued(resource, waiting))));
        }
        return sends;
    }

    long wakeAtNanos() {
        boolean isAnyoneWaiting = resources.values().stream().anyMatch(resource -> !resource.queue.isEmpty());
        long wakeAt = isRecovering ? recoveredNanos : Long.MAX_VALUE;
        for (Resource resource : resources.values()) {
            wakeAt = Math.min(wakeAt, resource.held == null ? Long.MAX_VALUE : resource.held.untilNanos());
        }
        return isAnyoneWaiting || isRecovering ? Math.min(wakeAt, nextHeartbeatNanos) : wakeAt;
    }

    private List<Send<CentralServerMessage>> recovered(long now) {
        isRecovering = false;
        unreported.clear();
        List<Send<CentralServerMessage>> sends = new ArrayList<>();
        resources.forEach((name, resource) -> sends.addAll(grantNext(now, name, resource)));
        return sends;
    }

    private List<Send<CentralServerMessage>> grantNext(long now, String name, Resource resource) {
        if (isRecovering || resource.held != null || resource.queue.isEmpty()) {
            return List.of();
        }
        ClientRequest first = resource.queue.iterator().next();
        resource.queue.remove(first);
        return List.of(grant(now, name, resource, first));
    }

    private Send<CentralServerMessage> grant(long now, String name, Resource resource, ClientRequest waiting) {
        lastToken = FencingToken.next(lastToken);
        resource.held = new Held(waiting, lastToken, now + options.serverHoldNanos());
        return new Send<>(waiting.from(), new CentralServerMessage.Granted(waiting.request(), name, lastToken));
    }

    private Send<CentralServerMessage> queued(Resource resource, ClientRequest waiting) {
        int ahead = resource.held == null ? 0 : 1;
        for (ClientRequest each : resource.queue) {
            if (each.equals(waiting)) {
                break;
            }
            ahead++;
        }
        return new Send<>(
                waiting.from(), new CentralServerMessage.Queued(waiting.request(), ahead, isRecovering, lastToken));
    }

    private void forgetUnused() {
        resources.values().removeIf(resource -> resource.held == null && resource.queue.isEmpty());
    }
}

// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.coordination.mutex;

import io.consenso.PeerId;
import io.consenso.coordination.Member;
import io.consenso.coordination.Send;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * A member: a client and, on the server, also the server side. Messages between the two sides of the same member do not
 * use the network.
 */
final class CentralServerProcess implements MutexProcess<CentralServerMessage> {
    private final PeerId self;
    private final PeerId server;
    private final CentralClient client;
    private final Optional<CentralServer> granting;

    CentralServerProcess(Member member, CentralServerOptions options, long inquiry, MutexObserver observer) {
        self = member.self();
        server = options.server();
        client = new CentralClient(self, options, observer);
        granting = self.equals(server)
                ? Optional.of(new CentralServer(options, member.peers(), inquiry))
                : Optional.empty();
    }

    @Override
    public List<Send<CentralServerMessage>> start(long now) {
        return outside(now, granting.map(side -> side.start(now)).orElse(List.of()));
    }

    @Override
    public List<Send<CentralServerMessage>> acquire(long now, Request request) {
        return outside(now, client.acquire(now, request));
    }

    @Override
    public List<Send<CentralServerMessage>> release(long now, MutexGrant grant) {
        return outside(now, client.release(grant));
    }

    @Override
    public List<Send<CentralServerMessage>> leave(long now) {
        return outside(now, client.leave());
    }

    @Override
    public List<Send<CentralServerMessage>> receive(long now, PeerId from, CentralServerMessage message) {
        return outside(now, dispatch(now, from, message));
    }

    @Override
    public List<Send<CentralServerMessage>> tick(long now) {
        List<Send<CentralServerMessage>> sends = new ArrayList<>(client.tick(now));
        granting.ifPresent(side -> sends.addAll(side.tick(now)));
        return outside(now, sends);
    }

    @Override
    public long wakeAtNanos() {
        return Math.min(
                client.wakeAtNanos(), granting.map(CentralServer::wakeAtNanos).orElse(Long.MAX_VALUE));
    }

    /** Delivers the messages to this process itself, including those that result from them, and returns the rest. */
    private List<Send<CentralServerMessage>> outside(long now, List<Send<CentralServerMessage>> sends) {
        ArrayDeque<Send<CentralServerMessage>> due = new ArrayDeque<>(sends);
        List<Send<CentralServerMessage>> outside = new ArrayList<>();
        while (!due.isEmpty()) {
            Send<CentralServerMessage> send = due.remove();
            if (send.to().equals(self)) {
                due.addAll(dispatch(now, self, send.message()));
            } else {
                outside.add(send);
            }
        }
        return outside;
    }

    /** Ignores a message from or for the wrong server, because its sender has other options. */
    private List<Send<CentralServerMessage>> dispatch(long now, PeerId from, CentralServerMessage message) {
        boolean isFromServer = from.equals(server);
        return switch (message) {
            case CentralServerMessage.Queued queued -> isFromServer ? client.queued(now, queued) : List.of();
            case CentralServerMessage.Granted granted -> isFromServer ? client.granted(now, granted) : List.of();
            case CentralServerMessage.Recover recover -> isFromServer ? client.recover(now, recover) : List.of();
            case CentralServerMessage.Request request -> asServer(side -> side.request(now, from, request));
            case CentralServerMessage.Release release -> asServer(side -> side.release(now, from, release));
            case CentralServerMessage.Report report -> asServer(side -> side.report(now, from, report));
        };
    }

    private List<Send<CentralServerMessage>> asServer(Function<CentralServer, List<Send<CentralServerMessage>>> step) {
        return granting.map(step).orElse(List.of());
    }
}

// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.kv.internal.server;

import io.consenso.Bytes;
import io.consenso.examples.kv.internal.request.Request;
import io.consenso.examples.kv.internal.store.KvCommand;
import io.consenso.examples.kv.internal.store.Refusal;
import io.consenso.examples.kv.internal.store.Usage;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Serves one group, which looks like a single Redis server. */
final class GroupService implements Service {
    private static final Session.Server SERVER = new Session.Server(
            "standalone", Stream.of(Verb.values()).map(Verb::describe).toList());

    private final Backend backend;
    private final Call.Target group;

    GroupService(Backend backend) {
        this.backend = backend;
        group = new Call.Target(backend.propose(), backend.query(), backend.longestValueBytes());
    }

    @Override
    public Call call(Request request, Session session, ClientMemory clients) throws Refusal {
        Verb verb = Verb.of(request);
        if (verb.kind() == Verb.Kind.STORE) {
            return new Call.Store(group, KvRequests.translate(verb, request), false, KvRequests.finish(verb));
        } else if (verb == Verb.INFO) {
            return Call.ofUsage(group, true, answer -> {
                Optional<Usage> usage = Usage.of(answer);
                return Info.render(SERVER, Map.of("Consenso", Info.ofReplica(backend, usage)), clients, request, usage);
            });
        } else if (verb == Verb.CONFIG) {
            return Config.call(group, request, clients);
        }
        return session.call(SERVER, verb, request);
    }

    @Override
    public Call.Target target(List<Bytes> keys, KvCommand transaction) {
        return group;
    }

    @Override
    public long descriptionBytes(Request request) {
        return Verb.describesServer(request) ? Verb.DESCRIPTION_BYTES : 0;
    }

    @Override
    public void batch(Runnable action) {
        backend.batch().accept(action);
    }
}

// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.etcd.store;

import com.google.protobuf.Message;
import io.consenso.CommandContext;
import io.consenso.examples.etcd.proto.Lease;
import io.consenso.storage.rocksdb.state.TableReader;
import io.etcd.jetcd.api.LeaseGrantRequest;
import io.etcd.jetcd.api.LeaseGrantResponse;
import io.etcd.jetcd.api.LeaseKeepAliveResponse;
import io.etcd.jetcd.api.LeaseRevokeRequest;
import io.etcd.jetcd.api.LeaseRevokeResponse;
import java.util.concurrent.TimeUnit;

/** The commands for leases. Each lease has a lease timer, which is never early and starts again under a new leader. */
final class Leases {
    private static final long TTL_SECONDS_MIN = 2;
    private static final long TTL_SECONDS_MAX = 9_000_000_000L;

    private Leases() {}

    /** Refuses a lease that does not exist. 0 means no lease. */
    static void requireExisting(TableReader tables, long id) {
        EtcdError.LEASE_NOT_FOUND.throwIf(
                id != 0 && tables.get(Layout.LEASES, id).isEmpty());
    }

    static LeaseGrantResponse grant(Revision command, LeaseGrantRequest request, CommandContext<Message, ?> context) {
        long id = request.getID() != 0 ? request.getID() : context.random().nextLong(1, Long.MAX_VALUE);
        EtcdError.TTL_TOO_LARGE.throwIf(request.getTTL() > TTL_SECONDS_MAX);
        EtcdError.LEASE_EXISTS.throwIf(command.tables.get(Layout.LEASES, id).isPresent());
        long ttl = Math.max(TTL_SECONDS_MIN, request.getTTL());
        start(command, id, ttl, context);
        return LeaseGrantResponse.newBuilder()
                .setHeader(command.header())
                .setID(id)
                .setTTL(ttl)
                .build();
    }

    /** Answers with the TTL 0 if the lease has ended. */
    static LeaseKeepAliveResponse renew(Revision command, long id, CommandContext<Message, ?> context) {
        long ttl =
                command.tables.get(Layout.LEASES, id).map(Lease::getTtlSeconds).orElse(0L);
        if (ttl > 0) {
            start(command, id, ttl, context);
        }
        return LeaseKeepAliveResponse.newBuilder()
                .setHeader(command.header())
                .setID(id)
                .setTTL(ttl)
                .build();
    }

    static LeaseRevokeResponse revoke(Revision command, long id, CommandContext<Message, ?> context) {
        EtcdError.LEASE_NOT_FOUND.throwIf(command.tables.get(Layout.LEASES, id).isEmpty());
        command.deleteKeysOf(id);
        command.writes.delete(Layout.LEASES, id);
        context.cancel(timer(id));
        return LeaseRevokeResponse.newBuilder().setHeader(command.header()).build();
    }

    private static void start(Revision command, long id, long ttl, CommandContext<Message, ?> context) {
        long millis = TimeUnit.SECONDS.toMillis(ttl);
        Lease lease = Lease.newBuilder()
                .setTtlSeconds(ttl)
                .setEndsMillis(context.timeMillis() + millis)
                .setLogIndex(context.command().index())
                .build();
        command.writes.put(Layout.LEASES, id, lease);
        context.scheduleLease(
                timer(id), millis, LeaseRevokeRequest.newBuilder().setID(id).build());
    }

    private static String timer(long id) {
        return "lease/" + Long.toHexString(id);
    }
}

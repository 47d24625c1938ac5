// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.etcd.server;

import com.google.protobuf.Empty;
import com.google.protobuf.Message;
import io.consenso.examples.etcd.proto.LeaseList;
import io.consenso.examples.etcd.store.EtcdError;
import io.consenso.examples.etcd.store.Reads;
import io.consenso.examples.etcd.watch.Watches;
import io.etcd.jetcd.api.AlarmRequest;
import io.etcd.jetcd.api.AlarmResponse;
import io.etcd.jetcd.api.ClusterGrpc;
import io.etcd.jetcd.api.KVGrpc;
import io.etcd.jetcd.api.LeaseGrpc;
import io.etcd.jetcd.api.MaintenanceGrpc;
import io.etcd.jetcd.api.WatchGrpc;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerServiceDefinition;
import io.grpc.protobuf.ProtoUtils;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiFunction;
import java.util.function.Function;

/** Says which calls of etcd the server has. gRPC answers all others with {@code UNIMPLEMENTED}. Thread-safe. */
final class Services {
    /** With this header, a client wants to hear at once that this member has no leader, so that it can try another. */
    private static final Metadata.Key<String> NEEDS_LEADER =
            Metadata.Key.of("hasleader", Metadata.ASCII_STRING_MARSHALLER);

    private static final MethodDescriptor<Empty, LeaseList> LEASE_LEASES = MethodDescriptor.newBuilder(
                    ProtoUtils.marshaller(Empty.getDefaultInstance()),
                    ProtoUtils.marshaller(LeaseList.getDefaultInstance()))
            .setType(MethodDescriptor.MethodType.UNARY)
            .setFullMethodName(LeaseGrpc.SERVICE_NAME + "/LeaseLeases")
            .build();

    private record Kind(boolean isStream, boolean needsLeader) {}

    private final Etcd etcd;
    private final Cluster cluster;
    private final AtomicLong responseBytesLeft =
            new AtomicLong(Runtime.getRuntime().maxMemory() / 3);

    /** The open calls. */
    private final Map<Call<?, ?>, Kind> calls = new ConcurrentHashMap<>();

    private final Map<String, ServerServiceDefinition.Builder> services = new HashMap<>();

    private volatile boolean isLeaderLost;

    Services(Etcd etcd, Cluster cluster, Watches watches) {
        this.etcd = etcd;
        this.cluster = cluster;

        unary(KVGrpc.getRangeMethod(), etcd::answer);
        unary(KVGrpc.getPutMethod(), etcd::answer);
        unary(KVGrpc.getDeleteRangeMethod(), etcd::answer);
        unary(KVGrpc.getTxnMethod(), etcd::answer);
        unary(KVGrpc.getCompactMethod(), etcd::answer);
        add(WatchGrpc.getWatchMethod(), call -> new WatchCall(call, watches, cluster));

        unary(LeaseGrpc.getLeaseGrantMethod(), etcd::answer);
        unary(LeaseGrpc.getLeaseRevokeMethod(), etcd::answer);
        add(LeaseGrpc.getLeaseKeepAliveMethod(), call -> new KeepAliveCall(call, etcd, cluster));
        read(
                LeaseGrpc.getLeaseTimeToLiveMethod(),
                false,
                (request, reads) -> reads.timeToLive(request, System.currentTimeMillis()));
        read(
                LEASE_LEASES,
                false,
                (_, reads) -> reads.leases()
                        .setHeader(cluster.complete(reads.header()).toByteString())
                        .build());

        read(ClusterGrpc.getMemberListMethod(), true, (_, reads) -> cluster.members(reads));
        read(MaintenanceGrpc.getStatusMethod(), true, (_, reads) -> cluster.status(reads));
        read(MaintenanceGrpc.getAlarmMethod(), true, Services::alarms);
    }

    /** etcdctl lists the alarms to check the health. This server has none. */
    private static AlarmResponse alarms(AlarmRequest request, Reads reads) {
        EtcdError.NO_ALARMS.throwIf(request.getAction() != AlarmRequest.AlarmAction.GET);
        return AlarmResponse.newBuilder().setHeader(reads.header()).build();
    }

    List<ServerServiceDefinition> definitions() {
        return services.values().stream()
                .map(ServerServiceDefinition.Builder::build)
                .toList();
    }

    /**
     * Tells whether the leader is missing for longer than an election takes. Until then, new streams are accepted:
     * clients open them again just when the leader has died, and Kubernetes reloads a cache after each refusal.
     */
    void setLeaderLost(boolean isLost) {
        isLeaderLost = isLost;
        if (isLost) {
            endStreams(EtcdError.NO_LEADER);
        }
    }

    /** Ends all streams, or those that need a leader. */
    void endStreams(EtcdError error) {
        calls.forEach((call, kind) -> {
            if (kind.isStream() && (kind.needsLeader() || error != EtcdError.NO_LEADER)) {
                call.end(error.status());
            }
        });
    }

    /** Ends all calls with the error that leaves open whether a write is applied. */
    void timeOutCalls() {
        calls.keySet().forEach(call -> call.end(EtcdError.TIMEOUT.status()));
    }

    private <Q, R extends Message> void read(
            MethodDescriptor<Q, R> method, boolean mayBeOld, BiFunction<Q, Reads, R> read) {
        unary(method, (request, bytes) -> etcd.read(mayBeOld, bytes, reads -> read.apply(request, reads)));
    }

    private <Q, R extends Message> void unary(MethodDescriptor<Q, R> method, UnaryCall.Handler<Q> handler) {
        add(method, call -> new UnaryCall<>(call, handler, cluster::completeHeaderOf, responseBytesLeft));
    }

    private <Q, R> void add(MethodDescriptor<Q, R> method, Function<ServerCall<Q, R>, Call<Q, R>> start) {
        boolean isStream = !method.getType().clientSendsOneMessage();
        String service = Objects.requireNonNull(method.getServiceName());
        services.computeIfAbsent(service, ServerServiceDefinition::builder).addMethod(method, (call, headers) -> {
            boolean needsLeader = "true".equals(headers.get(NEEDS_LEADER));
            if (needsLeader && (isLeaderLost || !isStream) && !cluster.hasLeader()) {
                call.close(EtcdError.NO_LEADER.status(), new Metadata());
                return new ServerCall.Listener<Q>() {};
            }
            Call<Q, R> started = start.apply(call);
            calls.put(started, new Kind(isStream, needsLeader));
            started.whenGone(() -> calls.remove(started));
            return started;
        });
    }
}

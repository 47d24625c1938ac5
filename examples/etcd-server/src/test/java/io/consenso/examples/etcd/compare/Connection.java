// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.etcd.compare;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Empty;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.StringValue;
import io.consenso.examples.etcd.proto.LeaseList;
import io.etcd.jetcd.api.CompactionRequest;
import io.etcd.jetcd.api.DeleteRangeRequest;
import io.etcd.jetcd.api.KVGrpc;
import io.etcd.jetcd.api.LeaseGrantRequest;
import io.etcd.jetcd.api.LeaseGrpc;
import io.etcd.jetcd.api.LeaseKeepAliveRequest;
import io.etcd.jetcd.api.LeaseRevokeRequest;
import io.etcd.jetcd.api.LeaseTimeToLiveRequest;
import io.etcd.jetcd.api.PutRequest;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.ResponseHeader;
import io.etcd.jetcd.api.TxnRequest;
import io.etcd.jetcd.api.WatchRequest;
import io.grpc.CallOptions;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.protobuf.ProtoUtils;
import io.grpc.stub.ClientCalls;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;

/** A client of one server. An error is an answer too: a {@link StringValue} with its code and text. */
final class Connection {
    private static final MethodDescriptor<Empty, LeaseList> LEASE_LEASES = MethodDescriptor.newBuilder(
                    ProtoUtils.marshaller(Empty.getDefaultInstance()),
                    ProtoUtils.marshaller(LeaseList.getDefaultInstance()))
            .setType(MethodDescriptor.MethodType.UNARY)
            .setFullMethodName("etcdserverpb.Lease/LeaseLeases")
            .build();

    private static final Map<Class<?>, MethodDescriptor<?, ?>> METHODS = Map.of(
            RangeRequest.class, KVGrpc.getRangeMethod(),
            PutRequest.class, KVGrpc.getPutMethod(),
            DeleteRangeRequest.class, KVGrpc.getDeleteRangeMethod(),
            TxnRequest.class, KVGrpc.getTxnMethod(),
            CompactionRequest.class, KVGrpc.getCompactMethod(),
            LeaseGrantRequest.class, LeaseGrpc.getLeaseGrantMethod(),
            LeaseRevokeRequest.class, LeaseGrpc.getLeaseRevokeMethod(),
            LeaseKeepAliveRequest.class, LeaseGrpc.getLeaseKeepAliveMethod(),
            LeaseTimeToLiveRequest.class, LeaseGrpc.getLeaseTimeToLiveMethod(),
            Empty.class, LEASE_LEASES);

    private final ManagedChannel channel;
    private WatchInbox watches;

    Connection(NettyChannelBuilder server) {
        // A window that adapts costs a ping for each lone request.
        channel = server.flowControlWindow(NettyChannelBuilder.DEFAULT_FLOW_CONTROL_WINDOW)
                .directExecutor()
                .disableRetry()
                .build();
        watches = WatchInbox.open(channel);
    }

    void close() {
        channel.shutdownNow();
    }

    WatchInbox watches() {
        return watches;
    }

    void replaceWatchStream() {
        watches.close();
        watches = WatchInbox.open(channel);
    }

    /** Returns the answer without the ids and the term. {@link Empty} asks for the list of leases. */
    @SuppressWarnings("unchecked") // each method is listed under the class of its request
    Message call(Message request) {
        if (request instanceof WatchRequest watch) {
            return watches.call(watch);
        }
        var method = (MethodDescriptor<Message, Message>) Objects.requireNonNull(METHODS.get(request.getClass()));
        CallOptions options = CallOptions.DEFAULT.withDeadlineAfter(WatchInbox.WAIT_SECONDS_MAX, TimeUnit.SECONDS);
        try {
            return withoutIds(ClientCalls.blockingUnaryCall(channel, method, options, request));
        } catch (StatusRuntimeException e) {
            return StringValue.of(e.getStatus().getCode() + " " + e.getStatus().getDescription());
        }
    }

    static Message withoutIds(Message response) {
        FieldDescriptor field = response.getDescriptorForType().findFieldByNumber(1);
        ResponseHeader header =
                ResponseHeader.newBuilder().setRevision(revisionOf(response)).build();
        return response.toBuilder()
                .setField(field, response instanceof LeaseList ? header.toByteString() : header)
                .build();
    }

    /** Returns the revision in the header of an answer, or 0 if it has none. */
    static long revisionOf(Message answer) {
        if (answer instanceof StringValue || answer instanceof Empty) {
            return 0;
        }
        try {
            Object header = answer.getField(answer.getDescriptorForType().findFieldByNumber(1));
            return (header instanceof ByteString bytes ? ResponseHeader.parseFrom(bytes) : (ResponseHeader) header)
                    .getRevision();
        } catch (InvalidProtocolBufferException e) {
            throw new AssertionError(e);
        }
    }
}

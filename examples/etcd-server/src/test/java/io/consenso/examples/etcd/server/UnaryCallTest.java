// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.etcd.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.consenso.ConsensusException;
import io.consenso.examples.etcd.store.EtcdError;
import io.etcd.jetcd.api.KVGrpc;
import io.etcd.jetcd.api.KeyValue;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.RangeResponse;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.Status;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class UnaryCallTest {
    private static final int BUDGET = 1_000_000;
    private static final RangeRequest REQUEST = RangeRequest.getDefaultInstance();

    private final AtomicLong left = new AtomicLong(BUDGET);

    @Test
    void theLoopDoesNotWaitForAResponseThatIsBeingEncoded() {
        Wire wire = new Wire();
        Call<RangeRequest, RangeResponse> call = call(wire, write(10));
        wire.whileEncoding =
                () -> assertThat(CompletableFuture.runAsync(call::onCancel)).succeedsWithin(Duration.ofMinutes(1));

        call.onMessage(REQUEST);

        assertThat(wire.responses).isOne();
        assertThat(left).hasValue(BUDGET);
    }

    /** Until then, gRPC keeps the response in the queue of the connection, where no limit counts it. */
    @Test
    void aCallIsClosedAlthoughItsClientLeavesDuringTheResponse() {
        Wire wire = new Wire();
        Call<RangeRequest, RangeResponse> call = call(wire, write(10));
        wire.whileEncoding = call::onCancel;

        call.onMessage(REQUEST);

        assertThat(wire.status).isEqualTo(Status.OK);
    }

    @Test
    void unreadResponsesLeaveRoomForSmallerOnes() {
        for (int i = 0; i < 20; i++) {
            assertThat(unread(read(100)).status)
                    .hasToString((i < 9 ? Status.OK : EtcdError.RESPONSE_TOO_LARGE.status()).toString());
        }

        assertThat(left).hasValue(100_000);
        assertThat(unread(read(50)).responses).isOne();
        assertThat(unread(write(10)).responses).isOne();
    }

    @Test
    void aWriteWhoseResponseDoesNotFitTimesOut() {
        assertThat(unread(write(400_000)).responses).isOne();
        Wire refused = unread(write(400_000));

        assertThat(refused.responses).isZero();
        assertThat(refused.status).hasToString(EtcdError.TIMEOUT.status().toString());
    }

    @Test
    void aReadEndsWhenItsClientIsGone() {
        List<LongConsumer> growing = new ArrayList<>();
        Call<RangeRequest, RangeResponse> call = call(new Wire(), (_, bytes) -> {
            growing.add(bytes);
            return new CompletableFuture<>();
        });
        call.onMessage(REQUEST);
        growing.getFirst().accept(1_000);

        call.onCancel();

        assertThatThrownBy(() -> growing.getFirst().accept(-1_000)).isInstanceOf(ConsensusException.Rejected.class);
        assertThat(left).hasValue(BUDGET);
    }

    private Call<RangeRequest, RangeResponse> call(Wire wire, UnaryCall.Handler<RangeRequest> handler) {
        return new UnaryCall<>(wire, handler, response -> response, left);
    }

    private Wire unread(UnaryCall.Handler<RangeRequest> handler) {
        Wire wire = new Wire();
        call(wire, handler).onMessage(REQUEST);
        return wire;
    }

    /** Reports so many rows of 1,000 bytes. */
    private static UnaryCall.Handler<RangeRequest> read(int rows) {
        return (_, bytes) -> CompletableFuture.supplyAsync(
                () -> {
                    IntStream.range(0, rows).forEach(_ -> bytes.accept(1_000));
                    return RangeResponse.getDefaultInstance();
                },
                Runnable::run);
    }

    /** Reports nothing before its response is complete. */
    private static UnaryCall.Handler<RangeRequest> write(int size) {
        KeyValue.Builder key = KeyValue.newBuilder().setValue(ByteString.copyFrom(new byte[size]));
        return (_, _) -> CompletableFuture.completedFuture(
                RangeResponse.newBuilder().addKvs(key).build());
    }

    private static final class Wire extends ServerCall<RangeRequest, RangeResponse> {
        Status status = Status.UNKNOWN;
        int responses;
        Runnable whileEncoding = () -> {};

        @Override
        public void request(int count) {}

        @Override
        public void sendHeaders(Metadata headers) {}

        @Override
        public void sendMessage(RangeResponse response) {
            whileEncoding.run();
            responses++;
        }

        @Override
        public void close(Status end, Metadata trailers) {
            status = end;
        }

        @Override
        public boolean isCancelled() {
            return false;
        }

        @Override
        public MethodDescriptor<RangeRequest, RangeResponse> getMethodDescriptor() {
            return KVGrpc.getRangeMethod();
        }
    }
}

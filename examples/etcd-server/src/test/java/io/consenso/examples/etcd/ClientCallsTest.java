// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.etcd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.consenso.client.Client;
import io.consenso.examples.etcd.fixture.Members;
import io.consenso.examples.etcd.store.EtcdError;
import io.consenso.examples.etcd.store.EtcdStore;
import io.consenso.spi.Transport;
import io.consenso.transport.netty.NettyOptions;
import io.consenso.transport.netty.NettyTransport;
import io.etcd.jetcd.api.AlarmRequest;
import io.etcd.jetcd.api.ClusterGrpc;
import io.etcd.jetcd.api.KVGrpc;
import io.etcd.jetcd.api.LeaseGrantRequest;
import io.etcd.jetcd.api.LeaseGrpc;
import io.etcd.jetcd.api.LeaseKeepAliveRequest;
import io.etcd.jetcd.api.MaintenanceGrpc;
import io.etcd.jetcd.api.Member;
import io.etcd.jetcd.api.MemberListRequest;
import io.etcd.jetcd.api.PutRequest;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.RequestOp;
import io.etcd.jetcd.api.StatusRequest;
import io.etcd.jetcd.api.StatusResponse;
import io.etcd.jetcd.api.TxnRequest;
import io.etcd.jetcd.api.WatchCreateRequest;
import io.etcd.jetcd.api.WatchGrpc;
import io.etcd.jetcd.api.WatchRequest;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** How calls end when members fail, and what clients cost that do not behave. */
@Tag("process")
@Tag("long")
@Timeout(300)
class ClientCallsTest {
    private static final List<String> SMALL = Members.ours(List.of(
            "-Xmx128m",
            "-XX:MaxDirectMemorySize=192m",
            "-XX:+ExitOnOutOfMemoryError",
            "-XX:TieredStopAtLevel=1",
            "-XX:+UseSerialGC"));

    private static final ByteString KEY = ByteString.copyFromUtf8("k");
    private static final PutRequest PUT = PutRequest.newBuilder().setKey(KEY).build();
    private static final RangeRequest GET =
            RangeRequest.newBuilder().setKey(KEY).build();
    private static final RangeRequest LARGE = RangeRequest.newBuilder()
            .setKey(ByteString.copyFromUtf8("large/"))
            .setRangeEnd(ByteString.copyFromUtf8("large0"))
            .build();
    private static final WatchRequest WATCH_ALL = WatchRequest.newBuilder()
            .setCreateRequest(WatchCreateRequest.newBuilder()
                    .setKey(KEY)
                    .setRangeEnd(LARGE.getRangeEnd())
                    .setStartRevision(1))
            .build();

    @TempDir
    Path directory;

    @Test
    void aMemberWithoutAMajorityRefusesOrTimesOut() throws Exception {
        try (Members members = new Members(SMALL, 3, directory).start()) {
            int leader = leader(members);
            Channel channel = members.connect(leader);
            var demanding = new Probe<>(channel, WatchGrpc.getWatchMethod(), true)
                    .send(WATCH_ALL)
                    .read();
            var patient = new Probe<>(channel, WatchGrpc.getWatchMethod(), false)
                    .send(WATCH_ALL)
                    .read();
            assertThat(demanding.responses.take().getCreated()).isTrue();
            assertThat(patient.responses.take().getCreated()).isTrue();
            members.process((leader + 1) % 3).signal("-STOP");
            members.process((leader + 2) % 3).signal("-STOP");

            var unknown =
                    new Probe<>(channel, KVGrpc.getPutMethod(), false).send(PUT).read();
            demanding.assertEnds(EtcdError.NO_LEADER);
            assertThat(status(members, leader).getErrorsList()).startsWith("etcdserver: no leader");
            new Probe<>(channel, KVGrpc.getPutMethod(), true).send(PUT).read().assertEnds(EtcdError.NO_LEADER);
            var old = GET.toBuilder().setSerializable(true).build();
            assertThat(KVGrpc.newBlockingStub(channel).range(old).getCount()).isZero();
            Status end = unknown.end.get();

            members.process((leader + 1) % 3).signal("-CONT");
            members.awaitAnswer(leader);
            // If the leader had stepped down before the put arrived, the put may be refused.
            if (KVGrpc.newBlockingStub(channel).range(GET).getCount() > 0 || !isError(end, EtcdError.NO_LEADER)) {
                unknown.assertEnds(EtcdError.TIMEOUT);
            }
            assertThat(KVGrpc.newBlockingStub(channel).put(PUT).hasHeader()).isTrue();
            assertThat(patient.responses.take().getEventsCount()).isPositive();
            members.process(leader).terminate();
            patient.assertEnds(EtcdError.STOPPED);
        }
    }

    @Test
    void aWriteThatIsOpenAtTheStopTimesOut() throws Exception {
        try (Members members = new Members(SMALL, 2, directory).start()) {
            int leader = leader(members);
            Channel channel = members.connect(leader);
            var old = GET.toBuilder().setSerializable(true).build();
            assertThat(KVGrpc.newBlockingStub(channel).range(old).getCount()).isZero();
            members.process(1 - leader).kill();

            var open =
                    new Probe<>(channel, KVGrpc.getPutMethod(), false).send(PUT).read();
            assertThat(KVGrpc.newBlockingStub(channel).range(old).getCount()).isZero();
            members.process(leader).terminate();

            open.assertEnds(EtcdError.TIMEOUT);
        }
    }

    @Test
    void unreadResponsesOfWritesDoNotFillTheMemory() throws Exception {
        int writes = 240;
        try (Members members = new Members(SMALL, 1, directory).start()) {
            var keys = KVGrpc.newBlockingStub(members.connect(0));
            long revision = keys.put(put(LARGE.getKey(), 1 << 20)).getHeader().getRevision();
            TxnRequest write = TxnRequest.newBuilder()
                    .addSuccess(RequestOp.newBuilder().setRequestPut(PUT))
                    .addSuccess(RequestOp.newBuilder().setRequestRange(LARGE))
                    .build();
            ManagedChannel deaf = members.builder(0).flowControlWindow(1 << 16).build();
            try {
                List<Probe<?, ?>> calls = new ArrayList<>();
                while (calls.size() < writes) {
                    for (int i = 0; i < 20; i++) {
                        calls.add(new Probe<>(deaf, KVGrpc.getTxnMethod(), false).send(write));
                    }
                    Programs.await(
                            "the writes", () -> keys.range(GET).getHeader().getRevision() == revision + calls.size());
                }
                assertThat(keys.put(PUT).hasHeader()).isTrue();

                for (var call : calls) {
                    if (!call.read().end.get().isOk()) {
                        call.assertEnds(EtcdError.TIMEOUT);
                    }
                }
                assertThat(calls).anyMatch(call -> call.responses.size() == 1);
            } finally {
                deaf.shutdownNow();
            }
            assertThat(Programs.output(members.process(0))).doesNotContain("OutOf");
        }
    }

    @Test
    void aLeaseOutlivesTheLeaderAndALongOutage() throws Exception {
        int ttl = 8;
        try (Members members = new Members(SMALL, 3, directory).start()) {
            int leader = leader(members);
            Channel channel = members.connect((leader + 1) % 3);
            var grant = LeaseGrantRequest.newBuilder().setTTL(ttl).build();
            long id = LeaseGrpc.newBlockingStub(channel).leaseGrant(grant).getID();
            assertThat(KVGrpc.newBlockingStub(channel)
                            .put(PUT.toBuilder().setLease(id).build())
                            .hasHeader())
                    .isTrue();
            var renewal = LeaseKeepAliveRequest.newBuilder().setID(id).build();
            var renewals = new Probe<>(channel, LeaseGrpc.getLeaseKeepAliveMethod(), false).read();
            assertThat(renewals.send(renewal).responses.take().getTTL()).isEqualTo(ttl);

            members.process(leader).kill();
            assertThat(renewals.send(renewal).responses.take().getTTL()).isEqualTo(ttl);

            for (int i = 0; i < 3; i++) {
                members.process(i).kill();
            }
            TimeUnit.SECONDS.sleep(ttl);
            long restart = System.nanoTime();
            members.start();
            var keys = KVGrpc.newBlockingStub(members.connect(0));
            Programs.await("the end of the lease", () -> keys.range(GET).getCount() == 0);
            assertThat(System.nanoTime() - restart).isGreaterThan(TimeUnit.SECONDS.toNanos(ttl));
        }
    }

    /** The clients ask for several times the memory of the member. */
    @Test
    void clientsThatNeverReadDoNotFillTheMemoryAndLeaveNothing() throws Exception {
        try (Members members = new Members(SMALL, 1, directory).start();
                Programs programs = new Programs(directory)) {
            var keys = KVGrpc.newBlockingStub(members.connect(0));
            assertThat(keys.put(put(KEY, 60_000)).hasHeader()).isTrue();
            for (int i = 0; i < 16; i++) {
                assertThat(keys.put(put(ByteString.copyFromUtf8("large/" + i), 1 << 20))
                                .hasHeader())
                        .isTrue();
            }
            long before = status(members, 0).getRaftIndex();

            ManagedChannel deaf = members.builder(0).flowControlWindow(1 << 16).build();
            List<Probe<?, ?>> calls = new ArrayList<>();
            try {
                var renewals = new Probe<>(deaf, LeaseGrpc.getLeaseKeepAliveMethod(), false);
                for (int i = 0; i < 100_000; i++) {
                    renewals.send(LeaseKeepAliveRequest.newBuilder().setID(1).build());
                }
                for (int i = 0; i < 30; i++) {
                    calls.add(new Probe<>(deaf, WatchGrpc.getWatchMethod(), false).send(WATCH_ALL));
                    calls.add(new Probe<>(deaf, KVGrpc.getRangeMethod(), false).send(LARGE));
                }
                for (int i = 0; i < 8_000; i++) {
                    calls.add(new Probe<>(deaf, KVGrpc.getRangeMethod(), false).send(GET));
                    if (i % 100 == 0) {
                        assertThat(keys.put(put(ByteString.copyFromUtf8("other"), 1))
                                        .hasHeader())
                                .isTrue();
                    }
                }
                Programs.await("an answer to each call", () -> calls.stream().allMatch(call -> call.isAnswered));
                // The small responses fit into the windows of their calls, so they take memory only until they are
                // sent.
                Programs.await("a read without a renewal beside it", () -> {
                    long index = status(members, 0).getRaftIndex();
                    var read = new Probe<>(keys.getChannel(), KVGrpc.getRangeMethod(), false)
                            .send(GET)
                            .read();
                    return read.end.get().isOk()
                            && read.responses.remove().getCount() == 1
                            && renewals.isAnswered
                            && status(members, 0).getRaftIndex() == index;
                });
                assertThat(status(members, 0).getRaftIndex() - before).isLessThan(20_000);
                calls.forEach(probe -> probe.call.cancel("the client gives up", null));
            } finally {
                deaf.shutdownNow();
            }
            for (int micros = 100; micros < 20_000; micros += 200) {
                var late = CallOptions.DEFAULT.withDeadlineAfter(micros, TimeUnit.MICROSECONDS);
                assertThat(new Probe<>(keys.getChannel(), KVGrpc.getRangeMethod(), false, late)
                                .send(LARGE)
                                .end
                                .get()
                                .isOk())
                        .isFalse();
            }

            String histogram = Path.of(System.getProperty("java.home"), "bin", "jcmd") + " "
                    + members.process(0).process().pid() + " GC.class_histogram";
            Programs.await("the end of all calls", () -> {
                String objects = programs.run(histogram);
                assertThat(objects).contains("EtcdServer");
                return objects.lines()
                        .noneMatch(line -> line.matches(".*examples\\.etcd\\..*(Call|Watcher|WatchStream)"));
            });
            assertThat(keys.range(LARGE).getKvsCount()).isEqualTo(16);
            assertThat(Programs.output(members.process(0))).doesNotContain("OutOf", "\tat ");
        }
    }

    @Test
    void aClientOfConsensoCannotBreakTheRulesOfEtcd() throws Exception {
        try (Members members = new Members(SMALL, 1, directory).start();
                Transport transport = NettyTransport.bind(
                        NettyOptions.client(members.peerUrl(0).replace("http://", ""))
                                .cluster("etcd-cluster")
                                .build());
                Client client = Client.open(transport, NodeCommand.GROUP)) {
            var group = client.typed(EtcdStore.SCHEMA);
            RequestOp put = RequestOp.newBuilder().setRequestPut(PUT).build();

            assertThatThrownBy(
                            () -> group.propose(PutRequest.getDefaultInstance()).get())
                    .hasMessageContaining("key is not provided");
            assertThatThrownBy(() -> group.propose(TxnRequest.newBuilder()
                                    .addSuccess(put)
                                    .addSuccess(put)
                                    .build())
                            .get())
                    .hasMessageContaining("duplicate key");
            assertThat(KVGrpc.newBlockingStub(members.connect(0))
                            .range(GET)
                            .getHeader()
                            .getRevision())
                    .isOne();
        }
    }

    @Test
    void membersAreListedByTheirUnsignedIds() throws Exception {
        try (Members members = new Members(SMALL, 3, directory).start()) {
            var list =
                    ClusterGrpc.newBlockingStub(members.connect(0)).memberList(MemberListRequest.getDefaultInstance());

            assertThat(list.getMembersList())
                    .extracting(Member::getID)
                    .hasSize(3)
                    .isSortedAccordingTo(Long::compareUnsigned);
            assertThat(list.getHeader().getMemberId()).isNotZero();
            assertThat(list.getHeader().getRevision()).isZero();
            assertThat(status(members, 0).getErrorsList()).doesNotContain("etcdserver: no leader");
        }
    }

    @Test
    void alarmsCanOnlyBeListed() throws Exception {
        try (Members members = new Members(SMALL, 1, directory).start()) {
            Channel channel = members.connect(0);
            var raise = AlarmRequest.newBuilder()
                    .setAction(AlarmRequest.AlarmAction.ACTIVATE)
                    .build();

            assertThatThrownBy(() -> MaintenanceGrpc.newBlockingStub(channel).alarm(raise))
                    .hasMessageStartingWith("UNIMPLEMENTED");
            assertThat(MaintenanceGrpc.newBlockingStub(channel)
                            .alarm(AlarmRequest.getDefaultInstance())
                            .getAlarmsList())
                    .isEmpty();
        }
    }

    private static PutRequest put(ByteString key, int bytes) {
        return PutRequest.newBuilder()
                .setKey(key)
                .setValue(ByteString.copyFrom(new byte[bytes]))
                .build();
    }

    private static StatusResponse status(Members members, int member) {
        return MaintenanceGrpc.newBlockingStub(members.connect(member)).status(StatusRequest.getDefaultInstance());
    }

    private static int leader(Members members) {
        long id = status(members, 0).getLeader();
        return IntStream.range(0, members.count())
                .filter(member -> status(members, member).getHeader().getMemberId() == id)
                .findFirst()
                .orElseThrow();
    }

    private static boolean isError(Status status, EtcdError error) {
        return status.toString().equals(error.status().toString());
    }

    /** A call that reads no response until it is told to. */
    private static final class Probe<Q, R> {
        final BlockingQueue<R> responses = new LinkedBlockingQueue<>();
        final CompletableFuture<Status> end = new CompletableFuture<>();
        final ClientCall<Q, R> call;
        private final boolean isUnary;

        /** Whether the member has begun to answer. Headers also reach a client that does not read. */
        volatile boolean isAnswered;

        Probe(Channel channel, MethodDescriptor<Q, R> method, boolean needsLeader) {
            this(channel, method, needsLeader, CallOptions.DEFAULT);
        }

        Probe(Channel channel, MethodDescriptor<Q, R> method, boolean needsLeader, CallOptions options) {
            isUnary = method.getType() == MethodDescriptor.MethodType.UNARY;
            call = channel.newCall(method, options);
            Metadata headers = new Metadata();
            if (needsLeader) {
                headers.put(Metadata.Key.of("hasleader", Metadata.ASCII_STRING_MARSHALLER), "true");
            }
            call.start(
                    new ClientCall.Listener<R>() {
                        @Override
                        public void onHeaders(Metadata received) {
                            isAnswered = true;
                        }

                        @Override
                        public void onMessage(R response) {
                            responses.add(response);
                        }

                        @Override
                        public void onClose(Status status, Metadata trailers) {
                            isAnswered = true;
                            end.complete(status);
                        }
                    },
                    headers);
        }

        Probe<Q, R> send(Q request) {
            call.sendMessage(request);
            if (isUnary) {
                call.halfClose();
            }
            return this;
        }

        Probe<Q, R> read() {
            call.request(Integer.MAX_VALUE);
            return this;
        }

        void assertEnds(EtcdError error) throws Exception {
            assertThat(end.get()).hasToString(error.status().toString());
        }
    }
}

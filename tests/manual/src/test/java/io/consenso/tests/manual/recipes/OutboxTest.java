// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.manual.recipes;

import static io.consenso.tests.fixtures.RealGroup.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.consenso.ConsensusException.Rejected;
import io.consenso.PeerId;
import io.consenso.Role;
import io.consenso.raft.Raft;
import io.consenso.runtime.Node;
import io.consenso.runtime.Replica;
import io.consenso.storage.rocksdb.RocksStorage;
import io.consenso.storage.rocksdb.state.TableView;
import io.consenso.testkit.trial.StateMachineDriver;
import io.consenso.tests.fixtures.RealGroup;
import io.consenso.tests.manual.recipes.Outbox.Notice;
import io.consenso.transport.netty.NettyTransport;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.NullAndEmptySource;

class OutboxTest {
    private static final List<String> HEALTHY = List.of("anna", "bert", "cleo");
    private static final List<String> BROKEN = List.of("dead", "hanging");

    private final List<Node> nodes = new ArrayList<>();
    private final List<Replica> replicas = new ArrayList<>();
    private final List<Sender> senders = new ArrayList<>();
    private final List<Notice> attempts = new CopyOnWriteArrayList<>();
    private final List<Notice> accepted = new CopyOnWriteArrayList<>();
    private final CountDownLatch repaired = new CountDownLatch(1);

    @Test
    void doublesThePauseUpToTenMinutesAndIgnoresARepeatedConfirmation() {
        try (var outbox = StateMachineDriver.start(Raft.engine(), Outbox.SCHEMA, Outbox::new)) {
            notices("dead", 0, 2).forEach(outbox::propose);
            for (int seconds : List.of(1, 2, 4, 8, 16, 32, 64, 128, 256, 512, 600, 600)) {
                int before = outbox.events().size();
                outbox.advance(Duration.ofSeconds(seconds).minusMillis(1));
                assertThat(outbox.events()).hasSize(before);
                outbox.advance(Duration.ofMillis(1));
                assertThat(outbox.events()).hasSize(before + 1).containsOnly(notice("dead", 0));
            }
            outbox.propose(new Outbox.Delivered("dead", "dead-0"));
            outbox.propose(new Outbox.Delivered("dead", "dead-0"));
            outbox.restart();
            outbox.advance(Duration.ofSeconds(1));
            assertThat(outbox.events()).endsWith(notice("dead", 0), notice("dead", 1), notice("dead", 1));
        }
    }

    @ParameterizedTest
    @NullAndEmptySource
    void aNoticeWithoutAnIdIsRejected(String id) {
        try (var outbox = StateMachineDriver.start(Raft.engine(), Outbox.SCHEMA, Outbox::new)) {
            assertThatThrownBy(() -> outbox.propose(new Notice("anna", id, "text")))
                    .isInstanceOf(Rejected.class);
            assertThat(outbox.events()).isEmpty();
        }
    }

    @Test
    void brokenReceiversDelayNobodyAndMissNothingAcrossAFailOverAndARestart(@TempDir Path directory) throws Exception {
        Map<PeerId, InetSocketAddress> peers = RealGroup.freeAddresses();
        try {
            start(peers, directory);
            add(0, 10);
            await(() -> haveAccepted(HEALTHY, 10));
            await(() -> idsIn(attempts, "dead").size() >= 2);

            add(10, 20);
            int former = leader();
            replicas.remove(former);
            nodes.remove(former).close();
            senders.remove(former).close();
            add(20, 30);
            await(() -> haveAccepted(HEALTHY, 30));
            for (String receiver : BROKEN) {
                assertThat(idsIn(attempts, receiver)).containsOnly(receiver + "-0");
                assertThat(idsIn(accepted, receiver)).isEmpty();
            }

            stop();
            repaired.countDown();
            start(peers, directory);
            await(() -> haveAccepted(BROKEN, 30));
            Replica leader = replicas.get(leader());
            await(() -> leader.timers("outbox/", null).join().isEmpty());
            assertThat(leader.read(
                                    TableView.class,
                                    view -> view.scan(Outbox.QUEUES.all()).count())
                            .get())
                    .isZero();
        } finally {
            stop();
        }
        for (String receiver : receivers()) {
            assertThat(accepted.stream()
                            .filter(notice -> notice.receiver().equals(receiver))
                            .distinct())
                    .containsExactlyElementsOf(notices(receiver, 0, 30));
        }
    }

    private void call(Notice notice) throws IOException, InterruptedException {
        attempts.add(notice);
        if (notice.receiver().equals("hanging")) {
            repaired.await();
        } else if (notice.receiver().equals("dead") && repaired.getCount() > 0) {
            throw new IOException("connection refused");
        }
        accepted.add(notice);
    }

    private void start(Map<PeerId, InetSocketAddress> peers, Path directory) throws IOException {
        for (PeerId id : peers.keySet()) {
            Node node = Node.start(NettyTransport.bind(id, peers), RocksStorage.at(directory.resolve(id.toString())));
            nodes.add(node);
            Replica replica = node.replica("outbox")
                    .engine(Raft.engine())
                    .stateMachine(new Outbox())
                    .start();
            replicas.add(replica);
            Sender.Webhook webhook = this::call;
            // tag::start[]
            var group = replica.typed(Outbox.SCHEMA);
            var sender = new Sender(group, webhook);
            group.consume("outbox", sender);
            // end::start[]
            senders.add(sender);
        }
    }

    private void stop() throws IOException {
        for (Node node : nodes) {
            node.close();
        }
        senders.forEach(Sender::close);
        List.of(nodes, replicas, senders).forEach(List::clear);
    }

    private int leader() throws InterruptedException {
        int[] found = {0};
        await(() -> replicas.get(++found[0] % replicas.size()).status().role() == Role.LEADER);
        return found[0] % replicas.size();
    }

    private void add(int from, int until) throws InterruptedException {
        var group = replicas.get(leader()).typed(Outbox.SCHEMA);
        for (String receiver : receivers()) {
            for (Notice notice : notices(receiver, from, until)) {
                await(() -> group.propose(notice)
                        .handle((_, failure) -> failure == null)
                        .join());
            }
        }
    }

    private boolean haveAccepted(List<String> receivers, int count) {
        return receivers.stream()
                .allMatch(receiver -> Set.copyOf(idsIn(accepted, receiver)).size() == count);
    }

    /** The broken ones come first, so that the others would have to wait for them in a single queue. */
    private static List<String> receivers() {
        List<String> all = new ArrayList<>(BROKEN);
        all.addAll(HEALTHY);
        return all;
    }

    private static List<String> idsIn(List<Notice> calls, String receiver) {
        return calls.stream()
                .filter(notice -> notice.receiver().equals(receiver))
                .map(Notice::id)
                .toList();
    }

    private static List<Notice> notices(String receiver, int from, int until) {
        return IntStream.range(from, until).mapToObj(i -> notice(receiver, i)).toList();
    }

    private static Notice notice(String receiver, int number) {
        return new Notice(receiver, receiver + "-" + number, "text " + number);
    }
}

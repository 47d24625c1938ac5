// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.request;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Bytes;
import io.consenso.Command;
import io.consenso.GroupCalls;
import io.consenso.PeerId;
import io.consenso.client.Client;
import io.consenso.client.ClientOptions;
import io.consenso.internal.calls.LibraryCalls;
import io.consenso.runtime.Replica;
import io.consenso.testkit.machine.JournalMachine;
import io.consenso.testkit.simulation.SimulatedNode;
import io.consenso.testkit.simulation.Work;
import io.consenso.tests.runtime.fixture.ClusterTest;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Closes a sender, or renews a lease, while the window holds commands back. Each command takes 20 ms. */
class HeldCommandsTest extends ClusterTest<JournalMachine> {
    private final List<Bytes> proposed = new ArrayList<>();
    private final List<CompletableFuture<Bytes>> calls = new ArrayList<>();
    private PeerId leader;
    private SimulatedNode process;
    private GroupCalls sender;
    private Runnable closing;

    enum From {
        LEADER,
        FOLLOWER,
        CLIENT
    }

    @Override
    public JournalMachine machine(PeerId peer) {
        return new JournalMachine();
    }

    @Override
    public void forget() {}

    @ParameterizedTest
    @CsvSource({"LEADER,4", "LEADER,20000", "FOLLOWER,4", "FOLLOWER,20000", "CLIENT,4", "CLIENT,20000"})
    void theWholeBurstIsAppliedInOrderAfterAClose(From from, int commandBytes) {
        begin(from);
        burst(300, commandBytes);
        run(200);
        process.run(closing);
        run(10_000);
        assertAllApplied();
    }

    @Test
    void theBurstOfAClosedClientOutlastsItsLeader() {
        begin(From.CLIENT);
        burst(300, 4);
        process.run(closing);
        run(1_100);
        node(leader).run(cluster.replica(leader).orElseThrow()::close);
        run(10_000);
        assertAllApplied();
    }

    @ParameterizedTest
    @EnumSource
    void anOverloadedSenderLeavesNoBacklogToTheGroup(From from) {
        begin(from);
        for (int i = 0; i < 150; i++) {
            burst(20, 4);
            run(100);
        }
        int before = applied().size();
        process.run(closing);
        run(10_000);
        assertThat(applied().size() - before).isBetween(1, 50);
    }

    @ParameterizedTest
    @EnumSource
    void aRenewalAndTheCommandsThatItPassesKeepTheirOwnDeadlines(From from) {
        begin(from);
        burst(1_000, 4);
        run(1_000);
        var renewal = process.call(() -> LibraryCalls.renew(Bytes.EMPTY, sender::propose));
        run(200);
        cluster.nodes().forEach(node -> node.workTakes(Work.APPLY, Duration.ofMillis(9_200)));
        run(8_900);
        assertThat(calls).allMatch(CompletableFuture::isDone);
        assertThat(renewal).isNotDone();
        cluster.nodes().forEach(node -> node.workTakes(Work.APPLY, Duration.ZERO));
        run(1_000);
        assertThat(renewal).isCompleted();
    }

    @ParameterizedTest
    @EnumSource
    void aCommandThatAWrapperAddsToARenewalKeepsItsOrder(From from) {
        begin(from);
        burst(300, 4);
        run(200);
        Bytes audit = Bytes.ofUtf8("audit");
        proposed.add(audit);
        var renewal = process.call(() -> LibraryCalls.renewIndirectly(Bytes.EMPTY, command -> {
            calls.add(sender.propose(audit));
            return sender.propose(command);
        }));
        run(10_000);
        assertThat(renewal).isCompleted();
        assertThat(applied().indexOf(Bytes.EMPTY)).isLessThan(200);
        assertThat(applied().indexOf(audit)).isEqualTo(proposed.size());
    }

    private void begin(From from) {
        options.servesClients(true);
        leader = start(3, 1);
        cluster.nodes().forEach(node -> node.workTakes(Work.APPLY, Duration.ofMillis(20)));
        if (from == From.CLIENT) {
            process = node(PeerId.of("client"));
            process.start();
            run(1);
            process.run(() -> {
                Client client = Client.open(process.transport(), GROUP, ClientOptions.defaults(), process.host());
                sender = client;
                closing = client::close;
            });
        } else {
            process = node(from == From.LEADER ? leader : others(leader).getFirst());
            Replica replica = cluster.replica(process.peer()).orElseThrow();
            sender = replica;
            closing = replica::close;
        }
        burst(1, 4);
        run(1_000);
    }

    private void burst(int count, int commandBytes) {
        for (int i = 0; i < count; i++) {
            Bytes command = Bytes.wrap(
                    ByteBuffer.allocate(commandBytes).putInt(proposed.size()).array());
            proposed.add(command);
            calls.add(process.call(() -> sender.propose(command)));
        }
    }

    private List<Bytes> applied() {
        return cluster.machine(others(leader).get(1)).commands().stream()
                .map(Command::payload)
                .toList();
    }

    private void assertAllApplied() {
        assertThat(applied().size()).isEqualTo(proposed.size());
        assertThat(applied()).isEqualTo(proposed);
    }
}

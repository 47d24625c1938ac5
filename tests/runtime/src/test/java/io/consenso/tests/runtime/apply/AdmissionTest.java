// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.apply;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.consenso.Bytes;
import io.consenso.Codec;
import io.consenso.Command;
import io.consenso.ConsensusException;
import io.consenso.GroupCalls;
import io.consenso.PeerId;
import io.consenso.SimpleStateMachine;
import io.consenso.StateMachine;
import io.consenso.client.Client;
import io.consenso.client.ClientOptions;
import io.consenso.forwarding.ForwardingState;
import io.consenso.spi.Log;
import io.consenso.testkit.simulation.LinkOptions;
import io.consenso.testkit.simulation.SimulatedNode;
import io.consenso.tests.runtime.fixture.ClusterTest;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Tests that a command that cannot be decoded is refused before it enters the log. */
class AdmissionTest extends ClusterTest<StateMachine> {
    private static final PeerId REMOTE = PeerId.of("remote");
    private static final String REFUSAL = "the command cannot be decoded";
    private static final List<String> BAD = List.of("bad", "bad null", "bad deep", "bad memory");

    private Supplier<StateMachine> machines = Count::new;
    private Runnable onSlow = () -> {};
    private int decoded;
    private boolean isRenamed;
    private @Nullable Client client;

    /** Replies with the number of applied commands. */
    private class Count extends SimpleStateMachine<String, Long> {
        private long count;

        Count() {
            super(Codec.of(text -> Bytes.ofUtf8(text).toArray(), AdmissionTest.this::decode), Codec.LONG);
        }

        @Override
        protected Long apply(String command) {
            return ++count;
        }

        @Override
        public Snapshot snapshot() {
            return Bytes.ofLong(count)::writeTo;
        }

        @Override
        public void restore(InputStream in) throws IOException {
            count = Bytes.readFrom(in).toLong();
        }
    }

    private @Nullable String decode(byte[] bytes) throws IOException {
        decoded++;
        String text = Bytes.wrap(bytes).toUtf8();
        if (isRenamed) {
            throw new IOException("an unknown type");
        } else if (text.equals("slow")) {
            onSlow.run();
        }
        return switch (text) {
            case "bad" -> throw new IOException("malformed");
            case "bad null" -> null;
            case "bad deep" -> throw new StackOverflowError();
            case "bad memory" -> throw new OutOfMemoryError("Requested array size exceeds VM limit");
            default -> text;
        };
    }

    AdmissionTest() {
        options.servesClients(true);
    }

    @Override
    public StateMachine machine(PeerId peer) {
        return machines.get();
    }

    @Override
    public void forget() {
        client = null;
    }

    @Test
    void membersAndClientsAreRefusedAndTheLogStaysClean() {
        PeerId leader = start(3, 1);
        long count = 0;
        for (PeerId peer : List.of(leader, others(leader).getFirst(), REMOTE)) {
            BAD.forEach(command -> assertRefused(submit(peer, command)));
            assertThat(await(submit(peer, "good"))).isEqualTo(++count);
        }
        assertThat(isLogged(leader, "good")).isTrue();
        assertThat(isLogged(leader, "bad")).isFalse();
        assertThat(cluster.halted()).isEmpty();
    }

    @Test
    void aCommandIsDecodedOnceBeforeItIsApplied() {
        PeerId leader = start(3, 1);
        for (PeerId peer : List.of(leader, others(leader).getFirst(), REMOTE)) {
            decoded = 0;
            await(submit(peer, "good"));
            run(1_000);
            assertThat(decoded).isEqualTo(1 + 3);
        }
    }

    @Test
    void theOtherCommandsOfAClientAreAppliedOnceAndInOrder() {
        for (long seed = 1; seed <= 3; seed++) {
            PeerId leader = start(3, seed);
            simulation.network().options(LinkOptions.reliable().withLoss(0.05));
            List<CompletableFuture<Bytes>> replies = new ArrayList<>();
            for (int i = 0; i < 90; i++) {
                replies.add(submit(REMOTE, i % 3 == 1 ? "bad" : "good"));
                run(i % 7 == 0 ? 20 : 0);
                if (i == 50) {
                    cluster.crash(leader);
                }
            }
            long count = 0;
            for (int i = 0; i < replies.size(); i++) {
                if (i % 3 == 1) {
                    assertRefused(replies.get(i));
                } else {
                    assertThat(await(replies.get(i))).isEqualTo(++count);
                }
            }
            cluster.restart(leader);
            assertThat(await(send(cluster.awaitLeader(SOON), "good"))).isEqualTo(count + 1);
            cluster.awaitConverged(SOON);
            assertThat(await(send(leader, "good"))).isEqualTo(count + 2);
        }
    }

    @Test
    void aLaterBuildDoesNotApplyWhatWasRefused() {
        PeerId only = start(1, 1);
        assertRefused(submit(REMOTE, "bad"));
        assertRefused(submit(only, "bad"));
        cluster.crash(only);
        machines = () -> new ForwardingState(new Count()) {
            @Override
            public Bytes apply(Command command) {
                return super.apply(with(command, Bytes.ofUtf8("good")));
            }
        };
        cluster.restart(only);

        assertThat(await(send(cluster.awaitLeader(SOON), "good"))).isEqualTo(1);
    }

    @Test
    void aSlowCodecDelaysOnlyTheCommandsOfClients() {
        PeerId leader = start(3, 1);
        await(submit(REMOTE, "good"));
        long epoch = cluster.status(leader).epoch();
        onSlow = () -> {
            onSlow = () -> {};
            node(leader).takes(Duration.ofSeconds(5));
        };
        CompletableFuture<Bytes> slow = submit(REMOTE, "slow");
        CompletableFuture<Bytes> next = submit(REMOTE, "good");
        run(4_000);

        assertThat(await(send(others(leader).getFirst(), "good"))).isEqualTo(2);
        assertThat(List.of(await(slow), await(next))).containsExactly(3L, 4L);
        assertThat(cluster.status(leader).epoch()).isEqualTo(epoch);
    }

    @Test
    void aLeaderWhoseCodecHangsHandsOver() {
        for (long idleMillis : new long[] {0, 60_000}) {
            PeerId leader = start(3, 1);
            await(submit(REMOTE, "good"));
            run(idleMillis);
            onSlow = () -> {
                onSlow = () -> {};
                node(leader).takes(Duration.ofHours(1));
            };
            var _ = submit(REMOTE, "slow");
            run(16_000);

            assertThat(await(submit(REMOTE, "good"))).isGreaterThan(1);
            assertThat(cluster.replica(leader).orElseThrow().health().isReady()).isFalse();
        }
    }

    @Test
    void aCommandForAHigherVersionIsNotSupported() {
        PeerId leader = start(3, 1);
        for (PeerId peer : List.of(leader, REMOTE)) {
            GroupCalls group = group(peer);
            CompletableFuture<Bytes> reply = node(peer).call(() -> group.propose(Bytes.ofUtf8("bad"), 2));
            assertThatThrownBy(() -> await(reply)).isInstanceOf(ConsensusException.NotSupported.class);
        }
    }

    @Test
    void aBuildThatCannotDecodeItsLogLeavesNoSnapshotWhenItIsStopped() {
        PeerId only = start(1, 1);
        await(submit(only, "good"));
        cluster.crash(only);
        isRenamed = true;
        cluster.restart(only);
        run(5_000);

        node(only).run(cluster.replica(only).orElseThrow()::close);
        node(only).kill();
        isRenamed = false;
        cluster.restart(only);

        assertThat(await(send(cluster.awaitLeader(SOON), "good"))).isEqualTo(2);
    }

    @Test
    void anOverrideOfApplyMayUnwrapThePayload() {
        List<Supplier<StateMachine>> unwrapping = List.of(
                () -> new Count() {
                    @Override
                    public Bytes apply(Command command) {
                        return super.apply(with(command, command.payload().slice(1)));
                    }
                },
                () -> new ForwardingState(new Count()) {
                    @Override
                    public Bytes apply(Command command) {
                        return super.apply(with(command, command.payload().slice(1)));
                    }
                });
        for (Supplier<StateMachine> each : unwrapping) {
            machines = each;
            PeerId only = start(1, 1);
            assertThat(await(submit(only, "bad"))).isEqualTo(1);
            assertThat(await(submit(REMOTE, "bad"))).isEqualTo(2);
            assertRefused(submit(only, "?bad"));
        }
    }

    @Test
    void aWrapperThatKeepsApplyKeepsTheCheck() {
        machines = () -> new ForwardingState(new Count()) {};
        PeerId only = start(1, 1);
        assertRefused(submit(only, "bad"));
        assertThat(isLogged(only, "bad")).isFalse();
    }

    private static Command with(Command command, Bytes payload) {
        return new Command(
                command.index(), command.ordinal(), command.timeMillis(), command.seed(), command.session(), payload);
    }

    private GroupCalls group(PeerId peer) {
        if (!peer.equals(REMOTE)) {
            return cluster.replica(peer).orElseThrow();
        } else if (client == null) {
            SimulatedNode process = node(REMOTE);
            process.start();
            run(1);
            process.run(
                    () -> client = Client.open(process.transport(), GROUP, ClientOptions.defaults(), process.host()));
        }
        return client;
    }

    private CompletableFuture<Bytes> submit(PeerId peer, String command) {
        GroupCalls group = group(peer);
        return node(peer).call(() -> group.propose(Bytes.ofUtf8(command)));
    }

    private long await(CompletableFuture<Bytes> reply) {
        return cluster.await(reply, SOON).toLong();
    }

    private void assertRefused(CompletableFuture<Bytes> reply) {
        assertThatThrownBy(() -> await(reply))
                .isInstanceOf(ConsensusException.Rejected.class)
                .hasMessage(REFUSAL);
    }

    private boolean isLogged(PeerId peer, String text) {
        run(100);
        Log log = node(peer).storage().log(GROUP);
        return log.entries(1, log.lastIndex() + 1, Long.MAX_VALUE).stream()
                .anyMatch(entry -> entry.payload().toUtf8().contains(text));
    }
}

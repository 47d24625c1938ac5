// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.autopilot;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.InvalidProtocolBufferException;
import io.consenso.Bytes;
import io.consenso.PeerId;
import io.consenso.Standing.Phase;
import io.consenso.autopilot.ApprovedMembers;
import io.consenso.autopilot.Autopilot;
import io.consenso.autopilot.WantedMembers;
import io.consenso.autopilot.proto.Inquiry;
import io.consenso.forwarding.ForwardingTransport;
import io.consenso.runtime.AutopilotChannel;
import io.consenso.runtime.Replica;
import io.consenso.spi.Frame;
import io.consenso.spi.Transport;
import io.consenso.testkit.simulation.FrameFilter.Verdict;
import io.consenso.testkit.simulation.SimulatedCluster;
import io.consenso.tests.runtime.fixture.HookedMachine;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests that autopilots rest while nothing changes, and that each change wakes them. */
class AutopilotRestingTest extends PilotedTest {
    private static final String CHANNEL = "autopilot/" + GROUP;

    private static HookedMachine newMachine() {
        return new HookedMachine(new HookedMachine.Hooks());
    }

    private SimulatedCluster<HookedMachine> further(String name) {
        return cluster.furtherGroup(name, engine(), _ -> newMachine()).autopilot(this::source, _ -> pilotOptions);
    }

    private long sentWithin(String channel, long millis) {
        long before = simulation.network().sent(channel);
        run(millis);
        return simulation.network().sent(channel) - before;
    }

    /** Also lets the last answers become too old to count. */
    private void awaitRest() {
        run(6_000);
        assertThat(sentWithin(CHANNEL, 4_000)).isZero();
    }

    /** Starts n1 to n3, which also have another group, so that they answer polls without the first. */
    private void resting(int nodes) {
        piloted(nodes, 1, 1, 2, 3);
        further("other");
        boot(1, 2, 3);
        awaitVoters(1, 2, 3);
        awaitRest();
    }

    private void within(long millis, BooleanSupplier condition) {
        assertThat(simulation.runUntil(condition, Duration.ofMillis(millis)))
                .as(() -> advice(1))
                .isTrue();
    }

    @Test
    void allGroupsShareOnePollAndOneReadOfTheirSource() {
        piloted(3, 1, 1, 2, 3);
        AtomicInteger reads = new AtomicInteger();
        WantedMembers shared = () -> {
            reads.incrementAndGet();
            return source(n(1)).read();
        };
        cluster.autopilot(_ -> shared, _ -> pilotOptions);
        for (int i = 0; i < 4; i++) {
            further("g" + i).autopilot(_ -> shared, _ -> pilotOptions);
        }
        boot(1, 2, 3);
        run(25_000);
        long before = simulation.network().sent();
        reads.set(0);

        run(10_000);

        // In each of 20 intervals, each of three nodes reads once, asks two peers and answers them.
        assertThat(simulation.network().sent() - before).isBetween(19L * 12, 21L * 12);
        assertThat(reads.get()).isBetween(19 * 3, 21 * 3);
    }

    /** As those of the partitions. */
    private final class Announcing implements ApprovedMembers {
        private Runnable onChange = () -> {};
        private int reads;
        private boolean fails;

        @Override
        public Map<PeerId, String> read() throws IOException {
            reads++;
            if (fails) {
                throw new IOException("not now");
            }
            return source(n(1)).read();
        }

        @Override
        public boolean approves(Set<PeerId> wanted, long membersIndex) {
            return true;
        }

        @Override
        public void onChange(Runnable task) {
            onChange = task;
        }
    }

    @Test
    void aSourceThatAnnouncesItsChangesIsReadOnlyUntilItHasSettled() {
        piloted(3, 1, 1, 2, 3);
        Map<PeerId, Announcing> sources = new TreeMap<>();
        cluster.autopilot(peer -> sources.computeIfAbsent(peer, _ -> new Announcing()), _ -> pilotOptions);
        boot(1, 2, 3);
        awaitVoters(1, 2, 3);
        awaitRest();
        sources.values().forEach(source -> source.reads = 0);

        run(20_000);

        assertThat(sources.values()).allMatch(source -> source.reads == 0);
        assertThat(advice(1)).isEmpty();
        want(1, 2);
        for (Announcing source : sources.values()) {
            source.fails = true;
            source.onChange.run();
        }
        run(5_000);
        sources.values().forEach(source -> source.fails = false);
        awaitVoters(1, 2);
    }

    @Test
    @Tag("long")
    void hundredsOfGroupsTakeTurnsAndComeToRest() {
        piloted(3, 1, 1, 2, 3);
        List<SimulatedCluster<?>> groups = new ArrayList<>(List.of(cluster));
        for (int i = 1; i < 300; i++) {
            groups.add(further("g" + i));
        }
        boot(1, 2, 3);
        run(30_000);
        AtomicInteger frames = new AtomicInteger();
        simulation.network().filter((_, to, group, _) -> {
            if (group.startsWith("autopilot/") && !group.equals(AutopilotChannel.OF_NODES) && to.equals(n(2))) {
                frames.incrementAndGet();
            }
            return Verdict.DELIVER;
        });

        cluster.crash(n(3));
        run(4_000);
        frames.set(0);
        run(5_000);
        // In each interval, n1 asks for 128 groups, and answers for as many.
        assertThat(frames.get()).isBetween(9 * 256, 11 * 256);
        assertThat(groups)
                .allMatch(group ->
                        group.replica(n(1)).orElseThrow().advice().orElse("").startsWith("n3 does not answer"));

        boot(3);
        run(20_000);
        frames.set(0);
        run(2_000);
        assertThat(frames).hasValue(0);
        assertThat(groups)
                .allMatch(group -> group.replica(n(1)).orElseThrow().advice().isEmpty());
    }

    @Test
    @Tag("long")
    void manyGroupsAskAPeerThatIsLateLessOften() {
        piloted(2, 1, 1, 2);
        for (int i = 0; i < 40; i++) {
            further("g" + i);
        }
        boot(1, 2);
        run(20_000);
        awaitRest();

        delayMessages(2_000, 0);
        run(10_000);
        // Each of the two asks and answers once in six intervals.
        assertThat(sentWithin(CHANNEL, 9_000)).isBetween(8L, 16L);

        delayMessages(1, 0);
        awaitVoters(1, 2);
        run(5_000);
        awaitRest();
    }

    @Test
    @Tag("slow")
    void noticesASilentPeerAndItsReturn() {
        resting(3);
        PeerId leader = leader();
        PeerId silent = others(leader).getFirst();
        simulation.network().isolate(silent);
        within(4_000, () -> replica(leader).advice().isPresent());
        assertThat(replica(leader).advice().orElseThrow()).startsWith(silent + " does not answer");

        run(20_000);
        awaitRest();
        simulation.network().heal();
        within(3_000, () -> replica(leader).advice().isEmpty());
        awaitRest();
    }

    @Test
    void noticesAnAutopilotThatEndsWhileItsProcessRuns() {
        resting(3);
        PeerId leader = leader();
        PeerId closed = others(leader).getFirst();
        cluster.await(cluster.closeAutopilot(closed), SOON);
        within(4_500, () -> replica(leader).advice().isPresent());
        assertThat(replica(leader).advice().orElseThrow()).startsWith(closed + " does not answer");
    }

    @Test
    void noticesAHaltedPeerWhoseQuestionsAreLost() {
        resting(3);
        PeerId leader = leader();
        PeerId halted = others(leader).getFirst();
        simulation
                .network()
                .filter((from, _, group, frame) -> from.equals(halted)
                                && group.equals(CHANNEL)
                                && !parse(frame).getAnswer()
                        ? Verdict.DROP
                        : Verdict.DELIVER);
        hooks(halted).apply = _ -> {
            throw new AssertionError("a bug");
        };
        propose(leader, "first");
        within(1_000, () -> replica(leader).advice().orElse("").contains("a bug"));
    }

    @Test
    void noticesAChangeOfHealthThatHasNoEvent() {
        resting(3);
        PeerId leader = leader();
        PeerId hanging = others(leader).getFirst();
        hooks(hanging).apply = _ -> node(hanging).takes(Duration.ofSeconds(10));
        propose(leader, "first");
        within(3_500, () -> replica(leader).advice().orElse("").contains("hangs"));
    }

    @Test
    void reachesAnEmptyProcessBeforeItFoundsASecondGroup() {
        resting(3);
        lists.put(n(3), ids(3));
        wipe(3);
        run(5_000);
        assertThat(phase(3)).isEqualTo(Phase.EMPTY);

        want(1, 2, 3);
        awaitVoters(1, 2, 3);
    }

    @Test
    void decidesNothingAfterARestUntilThePeersHaveAnswered() {
        resting(3);
        PeerId leader = leader();
        delayMessages(400, 0);
        lists.put(leader, ids(1, 2));
        within(3_000, () -> replica(leader).advice().isPresent());
        assertThat(replica(leader).advice().orElseThrow()).startsWith("waits until all agree");
    }

    @Test
    void aSourceThatBlocksDelaysNoOtherGroup() {
        piloted(2, 1, 1);
        AtomicBoolean blocks = new AtomicBoolean();
        cluster.autopilot(
                peer -> () -> {
                    if (blocks.get()) {
                        node(peer).takes(Duration.ofHours(1));
                    }
                    return Map.of(n(1), "n1");
                },
                _ -> pilotOptions);
        SimulatedCluster<HookedMachine> other = further("other");
        boot(1, 2);
        run(10_000);

        blocks.set(true);
        want(1, 2);

        within(3_000, () -> other.status(n(1)).membership().isVoter(n(2)));
        within(15_000, () -> advice(1).endsWith("the source does not answer"));
    }

    @Test
    void aSourceFindsNothingThatAnotherOneHasLeftOnTheThread() {
        piloted(1, 1, 1);
        ClassLoader foreign = new ClassLoader() {};
        AtomicInteger reads = new AtomicInteger();
        AtomicBoolean hasFound = new AtomicBoolean();
        ClassLoader usual = Thread.currentThread().getContextClassLoader();
        simulation.afterEachEvent(() -> Thread.currentThread().setContextClassLoader(usual));
        WantedMembers untidy = () -> {
            reads.incrementAndGet();
            if (foreign.equals(Thread.currentThread().getContextClassLoader())) {
                hasFound.set(true);
            }
            Thread.currentThread().setContextClassLoader(foreign);
            return Map.of(n(1), "n1");
        };
        cluster.autopilot(_ -> untidy, _ -> pilotOptions);
        // Another object, because the same one would be read only once.
        @SuppressWarnings("UnnecessaryMethodReference")
        WantedMembers second = untidy::read;
        further("other").autopilot(_ -> second, _ -> pilotOptions);
        boot(1);

        run(3_000);

        assertThat(reads.get()).isGreaterThan(10);
        assertThat(hasFound).isFalse();
    }

    @Test
    void aGroupThatStartsWaitsAlthoughItsSharedSourceHasSettled() {
        piloted(1, 1, 1);
        WantedMembers shared = source(n(1));
        cluster.autopilot(_ -> shared, _ -> pilotOptions);
        boot(1);
        awaitVoters(1);

        Replica late = cluster.await(node(n(1)).call(() -> startGroup("late", shared)), SOON);

        run(1_900);
        assertThat(late.standing().phase()).isEqualTo(Phase.EMPTY);
        within(500, () -> late.standing().phase() == Phase.MEMBER);
    }

    private CompletableFuture<Replica> startGroup(String name, WantedMembers wanted) {
        try {
            Replica.Builder builder =
                    replica(n(1)).node().replica(name).engine(engine()).stateMachine(newMachine());
            return CompletableFuture.completedFuture(
                    Autopilot.start(builder, wanted).replica());
        } catch (IOException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    @Test
    void staysAwakeBesideABuildWithoutPollsAndSendsItNone() {
        piloted(4, 1, 1, 2, 3);
        AtomicBoolean isOld = new AtomicBoolean(true);
        AtomicInteger pollsToOld = new AtomicInteger();
        cluster.transport(
                (node, transport) -> isOld.get() && node.peer().equals(n(3)) ? withoutPolls(transport) : transport);
        simulation.network().filter((_, to, group, _) -> {
            if (to.equals(n(3)) && group.equals(AutopilotChannel.OF_NODES)) {
                pollsToOld.incrementAndGet();
            }
            return Verdict.DELIVER;
        });
        boot(1, 2, 3, 4);
        awaitVoters(1, 2, 3);
        want(1, 3, 4);
        awaitVoters(1, 3, 4);
        cluster.crash(n(2));
        run(5_000);
        assertThat(sentWithin(CHANNEL, 5_000)).isGreaterThanOrEqualTo(9 * 12);
        assertThat(pollsToOld).hasValue(0);

        isOld.set(false);
        cluster.crash(n(3));
        boot(3);
        awaitVoters(1, 3, 4);
        awaitRest();

        isOld.set(true);
        wipe(3);
        awaitVoters(1, 3, 4);
    }

    /** Lets a process look like one of 0.3, whose answer repeats the fields of the question that it does not know. */
    private static Transport withoutPolls(Transport transport) {
        return new ForwardingTransport(transport) {
            private Inquiry received = Inquiry.getDefaultInstance();

            @Override
            public void subscribe(String group, Receiver receiver) {
                if (group.equals(CHANNEL)) {
                    super.subscribe(group, (from, frame) -> {
                        received = parse(frame);
                        receiver.onFrame(from, frame);
                    });
                } else if (!group.equals(AutopilotChannel.OF_NODES)) {
                    super.subscribe(group, receiver);
                }
            }

            @Override
            public void send(String group, PeerId to, Frame frame) {
                if (group.equals(CHANNEL)) {
                    Inquiry sent = parse(frame.toBytes());
                    Inquiry.Builder base = sent.getAnswer() ? received.toBuilder() : Inquiry.newBuilder();
                    Inquiry old = base.setAsker(sent.getAsker())
                            .setAskedAtNanos(sent.getAskedAtNanos())
                            .setAnswer(sent.getAnswer())
                            .setState(sent.getState())
                            .build();
                    super.send(group, to, Frame.of(Bytes.wrap(old.toByteArray())));
                } else if (!group.equals(AutopilotChannel.OF_NODES)) {
                    super.send(group, to, frame);
                }
            }
        };
    }

    private static Inquiry parse(Bytes frame) {
        try {
            return Inquiry.parseFrom(frame.asByteBuffer());
        } catch (InvalidProtocolBufferException e) {
            throw new UncheckedIOException(e);
        }
    }
}

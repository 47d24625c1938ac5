// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.coordination.input;

import static io.consenso.runtime.internal.wire.Envelope.Kind.ENGINE;
import static io.consenso.runtime.internal.wire.Envelope.Kind.FORWARD;
import static io.consenso.runtime.internal.wire.Envelope.Kind.SNAPSHOT_REQUEST;
import static io.consenso.tests.coordination.input.RecordedGroup.NAME;
import static io.consenso.tests.coordination.input.RecordedGroup.SOON;
import static io.consenso.tests.fixtures.AnyInput.checkBytes;
import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Bytes;
import io.consenso.Command;
import io.consenso.ConsensusException;
import io.consenso.PeerId;
import io.consenso.client.Client;
import io.consenso.coordination.service.CoordinationMachine;
import io.consenso.coordination.service.proto.ChangesQuery;
import io.consenso.coordination.service.proto.CoordinationQuery;
import io.consenso.coordination.service.proto.EventsQuery;
import io.consenso.coordination.service.proto.KeysQuery;
import io.consenso.runtime.internal.wire.Envelope;
import io.consenso.spi.Frame;
import io.consenso.spi.Transport;
import io.consenso.testkit.simulation.FrameFilter.Verdict;
import io.consenso.testkit.simulation.SimulatedNode;
import io.consenso.tests.fixtures.AnyInput;
import io.consenso.tests.runtime.fixture.Protocol;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.stream.Stream;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.ShrinkingMode;
import net.jqwik.api.lifecycle.AfterTry;

/** Gives any bytes to running replicas, to a running client and to the coordination service, which decode them inside. */
class GroupInputProperties {
    private static final int FRAMES = 500;
    private static final PeerId STRANGER = PeerId.of("stranger");

    /** The kinds of frames that carry what clients have sent, or that only ask. */
    private static final Set<Byte> REQUESTS = Set.of(FORWARD.code(), SNAPSHOT_REQUEST.code());

    private final List<RecordedGroup> groups = new ArrayList<>();

    @AfterTry
    void close() {
        groups.forEach(RecordedGroup::close);
        groups.clear();
    }

    @Property(tries = 10, shrinking = ShrinkingMode.OFF)
    void noRequestOfAClientHaltsAReplica(@ForAll Protocol protocol, @ForAll Random random) throws IOException {
        RecordedGroup group = start(protocol);
        List<byte[]> requests = group.frames(Transport.FROM_CLIENT + NAME);
        for (int i = 0; i < FRAMES; i++) {
            send(group, STRANGER, Transport.FROM_CLIENT + NAME, AnyInput.bytes(random, requests));
        }
        assertWorks(group);
    }

    /** Leaves out the messages of the engine: valid ones would come from a replica that lies, which is not tolerated. */
    @Property(tries = 10, shrinking = ShrinkingMode.OFF)
    void noContentFromAnUnknownPeerHaltsAReplica(@ForAll Protocol protocol, @ForAll Random random) throws IOException {
        RecordedGroup group = start(protocol);
        List<byte[]> frames = group.frames(NAME).stream()
                .filter(frame -> frame[0] != ENGINE.code())
                .toList();
        for (int i = 0; i < FRAMES; i++) {
            byte[] frame = withOtherContent(random, Bytes.wrap(frames.get(random.nextInt(frames.size()))));
            send(group, STRANGER, NAME, frame);
        }
        assertWorks(group);
    }

    @Property(tries = 10, shrinking = ShrinkingMode.OFF)
    void noRequestOfAMemberHaltsAReplica(@ForAll Protocol protocol, @ForAll Random random) throws IOException {
        RecordedGroup group = start(protocol);
        List<Bytes> requests = group.frames(NAME).stream()
                .filter(frame -> REQUESTS.contains(frame[0]))
                .map(Bytes::wrap)
                .toList();
        for (int i = 0; i < FRAMES; i++) {
            Bytes request = requests.get(random.nextInt(requests.size()));
            send(group, group.senderOf(request), NAME, withOtherContent(random, request));
        }
        assertWorks(group);
    }

    @Property(tries = 10, shrinking = ShrinkingMode.OFF)
    void eachCallOfAClientEndsWithAValueOrAClearErrorWhateverTheRepliesAre(@ForAll Random random) throws IOException {
        RecordedGroup group = start(Protocol.RAFT);
        List<byte[]> forged = new ArrayList<>();
        group.simulation.network().filter((from, to, name, frame) -> {
            if (name.startsWith(Transport.TO_CLIENT) && !forged.removeIf(each -> frame.equals(Bytes.wrap(each)))) {
                if (random.nextBoolean()) {
                    byte[] reply = AnyInput.bytes(random, List.of(frame.toArray()));
                    forged.add(reply);
                    SimulatedNode member = group.simulation.node(from);
                    member.run(() -> member.transport().send(name, to, Frame.of(Bytes.wrap(reply))));
                    return Verdict.DROP;
                }
            }
            return Verdict.DELIVER;
        });
        for (int i = 0; i < 20; i++) {
            Client client = group.await(group.remotely(() -> CompletableFuture.completedFuture(group.openClient())));
            assertEnds(
                    group,
                    group.remotely(
                            () -> client.propose(Bytes.wrap(group.commands().getFirst()))));
            assertEnds(group, group.remotely(() -> client.query(Bytes.EMPTY)));
            assertEnds(group, group.remotely(() -> client.admin().status()));
            assertEnds(group, group.remotely(() -> client.admin().members()));
            assertEnds(group, group.remotely(() -> client.admin().backup(OutputStream.nullOutputStream())));
        }
    }

    @Property(tries = 10, shrinking = ShrinkingMode.OFF)
    void theCoordinationServiceKeepsAStateThatItCanRestore(@ForAll Random random) throws Exception {
        RecordedGroup group = start(Protocol.RAFT);
        List<byte[]> commands = group.commands();
        CoordinationMachine machine = new CoordinationMachine();
        long[] index = {0};
        for (int i = 0; i < 30; i++) {
            checkBytes(random, commands, IllegalArgumentException.class, bytes -> {
                index[0]++;
                machine.apply(new Command(index[0], 0, index[0], 0, 1, Bytes.wrap(bytes)));
            });
            AnyInput.check(
                    AnyInput.bytes(random, random.nextBoolean() ? commands : coordinationQueries(index[0])),
                    0,
                    IllegalArgumentException.class,
                    bytes -> machine.query(Bytes.wrap(bytes)));
            ByteArrayOutputStream snapshot = new ByteArrayOutputStream();
            machine.snapshot().writeTo(snapshot);
            checkBytes(
                    random,
                    List.of(snapshot.toByteArray()),
                    IOException.class,
                    bytes -> new CoordinationMachine().restore(new ByteArrayInputStream(bytes)));
        }
    }

    private static List<byte[]> coordinationQueries(long index) {
        KeysQuery.Builder keys = KeysQuery.newBuilder().setMap("map").setPrefix("k");
        EventsQuery.Builder events = EventsQuery.newBuilder()
                .setAfter(index - 1)
                .putPrefixes("map", "k")
                .addLatches("latch");
        return Stream.of(
                        CoordinationQuery.newBuilder().setKeyCount(keys),
                        CoordinationQuery.newBuilder()
                                .setKeys(keys.setAfter("k").setLimit(5)),
                        CoordinationQuery.newBuilder()
                                .setChanges(ChangesQuery.newBuilder().setEvents(events)))
                .map(query -> query.build().toByteArray())
                .toList();
    }

    private RecordedGroup start(Protocol protocol) throws IOException {
        RecordedGroup group = new RecordedGroup(protocol);
        groups.add(group);
        group.simulation.node(STRANGER).start();
        return group;
    }

    private static byte[] withOtherContent(Random random, Bytes frame) {
        byte[] content =
                AnyInput.bytes(random, List.of(frame.slice(Envelope.LENGTH).toArray()));
        return Bytes.concat(List.of(frame.slice(0, Envelope.LENGTH), Bytes.wrap(content)))
                .toArray();
    }

    private static void send(RecordedGroup group, PeerId from, String name, byte[] frame) {
        SimulatedNode sender = group.simulation.node(from);
        sender.run(() -> group.cluster.peers().stream()
                .filter(peer -> !peer.equals(from))
                .forEach(peer -> sender.transport().send(name, peer, Frame.of(Bytes.wrap(frame)))));
        group.simulation.run(Duration.ofMillis(2));
    }

    private static void assertWorks(RecordedGroup group) {
        group.simulation.run(Duration.ofSeconds(15));
        assertThat(group.cluster.halted()).isEmpty();
        group.await(group.cluster.propose(
                group.cluster.awaitLeader(SOON), Bytes.wrap(group.commands().getFirst())));
    }

    private static void assertEnds(RecordedGroup group, CompletableFuture<?> call) {
        assertThat(group.simulation.runUntil(call::isDone, Duration.ofMinutes(15)))
                .isTrue();
        try {
            call.join();
        } catch (CompletionException e) {
            assertThat(e.getCause())
                    .isInstanceOfAny(ConsensusException.class, IOException.class, IllegalArgumentException.class)
                    .hasMessageMatching("(?s).+");
        }
    }
}

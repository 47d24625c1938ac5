// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.effects;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.DiskState;
import io.consenso.EventPosition;
import io.consenso.EventsLostException;
import io.consenso.FeedEvent;
import io.consenso.GroupCalls;
import io.consenso.PeerId;
import io.consenso.StateMachine;
import io.consenso.WaitingTimer;
import io.consenso.client.Client;
import io.consenso.client.ClientOptions;
import io.consenso.client.StateDigest;
import io.consenso.internal.metrics.Metric;
import io.consenso.internal.metrics.ReplicaFigures;
import io.consenso.runtime.Backup;
import io.consenso.runtime.Replica;
import io.consenso.testkit.simulation.SimulatedNode;
import io.consenso.tests.runtime.fixture.ClusterTest;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Flow;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;

/** The common part of the tests whose state machine is one of {@link Reminders}. */
abstract class RemindersTest extends ClusterTest<StateMachine> {
    static final PeerId REMOTE = PeerId.of("remote");

    Function<PeerId, StateMachine> machines = _ -> new Reminders.OnDisk(1);
    private final List<StateMachine> created = new ArrayList<>();
    private Client client;

    /** Records the events without their padding. */
    static final class Recorder implements Flow.Subscriber<FeedEvent<String>> {
        final List<String> texts = new ArrayList<>();
        private final long demand;
        EventPosition next;
        Flow.Subscription subscription;
        Throwable failure;

        Recorder(long demand) {
            this.demand = demand;
        }

        @Override
        public void onSubscribe(Flow.Subscription begun) {
            subscription = begun;
            begun.request(demand);
        }

        @Override
        public void onNext(FeedEvent<String> event) {
            texts.add(event.value().strip());
            next = event.next();
        }

        @Override
        public void onError(Throwable cause) {
            failure = cause;
        }

        @Override
        public void onComplete() {
            throw new AssertionError("a feed never completes");
        }

        EventsLostException lost() {
            assertThat(failure).isInstanceOf(EventsLostException.class);
            return (EventsLostException) failure;
        }
    }

    RemindersTest() {
        options.servesClients(true).trailingEntries(0).feedBytesMax(4 << 10);
    }

    @Override
    public StateMachine machine(PeerId peer) {
        StateMachine machine = machines.apply(peer);
        created.add(machine);
        return machine;
    }

    @Override
    public void forget() {
        client = null;
    }

    @AfterEach
    void closeMachines() throws IOException {
        for (StateMachine machine : created) {
            Optional<DiskState> disk = machine.feature(DiskState.class);
            if (disk.isPresent()) {
                disk.get().close();
            }
        }
    }

    /** Starts a group, waits until it has its version, and returns its leader. */
    PeerId start(int size) {
        PeerId leader = start(size, 1);
        run(1_000);
        return leader;
    }

    void restartAll() {
        cluster.options(options.build());
        for (PeerId peer : cluster.peers()) {
            node(peer).kill();
            cluster.restart(peer);
            run(3_000);
        }
    }

    Replica replica(PeerId peer) {
        return cluster.replica(peer).orElseThrow();
    }

    Client client() {
        if (client == null) {
            SimulatedNode process = node(REMOTE);
            process.start();
            run(1);
            process.run(
                    () -> client = Client.open(process.transport(), GROUP, ClientOptions.defaults(), process.host()));
            run(1);
        }
        return client;
    }

    String execute(PeerId peer, String command) {
        return cluster.await(send(peer, command), SOON).toUtf8();
    }

    /** Emits the numbers of a range, ten of about 100 bytes in each command. */
    void emit(PeerId peer, int from, int to) {
        for (int first = from; first < to; first += 10) {
            execute(peer, "many " + first + " 10 100");
        }
    }

    Recorder subscribe(PeerId peer, EventPosition from) {
        return subscribe(peer, from, Long.MAX_VALUE);
    }

    Recorder subscribe(PeerId peer, EventPosition from, long demand) {
        Recorder recorder = new Recorder(demand);
        GroupCalls group = peer.equals(REMOTE) ? client() : replica(peer);
        node(peer).run(() -> group.typed(Reminders.SCHEMA).events(from).subscribe(recorder));
        run(1_000);
        return recorder;
    }

    List<WaitingTimer> timers(PeerId peer, String prefix) {
        List<WaitingTimer> all = new ArrayList<>();
        while (true) {
            String after = all.isEmpty() ? null : all.getLast().name();
            List<WaitingTimer> page =
                    cluster.await(node(peer).call(() -> replica(peer).timers(prefix, after)), SOON);
            assertThat(page).hasSizeLessThanOrEqualTo(256);
            if (page.isEmpty()) {
                return all;
            }
            all.addAll(page);
        }
    }

    double metric(PeerId peer, Metric metric) {
        return ReplicaFigures.of(replica(peer)).read(metric);
    }

    List<StateDigest> check() {
        Client asking = client();
        long index = cluster.await(node(REMOTE).call(() -> asking.admin().check()), SOON);
        run(1_000);
        List<StateDigest> digests = cluster.peers().stream()
                .map(peer ->
                        cluster.await(node(REMOTE).call(() -> asking.admin().checked(peer, index)), SOON))
                .toList();
        assertThat(digests).allMatch(digest -> digest.value().isPresent());
        return digests;
    }

    byte[] backup() {
        Client asking = client();
        var backup = new ByteArrayOutputStream();
        cluster.await(node(REMOTE).call(() -> asking.admin().backup(backup)), SOON);
        return backup.toByteArray();
    }

    /** Replaces the group by a restored one, and returns its only voter. A second node waits to be added. */
    PeerId restore(byte[] backup, long seed) {
        prepare(2, seed);
        PeerId first = cluster.peer(1);
        var isRestored = new AtomicBoolean();
        cluster.storage((node, storage) -> {
            try {
                if (node.peer().equals(first) && !isRestored.getAndSet(true)) {
                    Backup.restore(new ByteArrayInputStream(backup), storage, GROUP, first);
                }
                return storage;
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });
        cluster.voters(_ -> List.of(first)).joining(List.of(cluster.peer(2))).start();
        runUntil(() -> cluster.leader().isPresent());
        return first;
    }

    static List<String> numbers(int from, int to) {
        return IntStream.range(from, to).mapToObj(String::valueOf).toList();
    }
}

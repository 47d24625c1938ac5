// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.coordination.service;

import static io.consenso.coordination.service.Format1Run.describe;
import static io.consenso.coordination.service.Format1Run.items;
import static io.consenso.coordination.service.Format1Run.restored;
import static io.consenso.coordination.service.Format1Run.snapshot;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Bytes;
import io.consenso.Command;
import io.consenso.coordination.service.internal.state.QueueKey;
import io.consenso.coordination.service.internal.state.QueuedRequest;
import io.consenso.coordination.service.proto.ChangesQuery;
import io.consenso.coordination.service.proto.CoordinationCommand;
import io.consenso.coordination.service.proto.CoordinationQuery;
import io.consenso.coordination.service.proto.CoordinationReply;
import io.consenso.coordination.service.proto.Events;
import io.consenso.coordination.service.proto.EventsQuery;
import io.consenso.coordination.service.proto.LeaseHolderState;
import io.consenso.coordination.service.proto.QueueKind;
import io.consenso.coordination.service.proto.StateItem;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The machine reads the commands and snapshots that the machine of 0.1 has stored. */
class Format1Test {
    private static final String PROMISE =
            "Promise 2: what a released build has stored opens, whole, in every later build";
    private static final QueueKey LOCK = new QueueKey(QueueKind.LOCK, "a");

    static List<Format1Run> runs() throws IOException {
        try (InputStream in = Format1Test.class.getResourceAsStream("format1-runs.txt")) {
            return Format1Run.parse(new String(in.readAllBytes(), UTF_8).lines());
        }
    }

    private static List<Integer> starts(Format1Run run) {
        List<Integer> starts = new ArrayList<>(List.of(0));
        starts.addAll(run.snapshots().keySet());
        return starts;
    }

    @ParameterizedTest
    @MethodSource("runs")
    void reachesTheRecordedStatesFromEachSnapshot(Format1Run run) {
        for (int start : starts(run)) {
            CoordinationMachine running = run.startAt(start);
            CoordinationMachine restarting = run.startAt(start);
            for (int applied = start; applied <= run.entries().size(); applied++) {
                if (applied > start) {
                    run.entries().get(applied - 1).accept(running);
                    restarting = restored(snapshot(restarting));
                    run.entries().get(applied - 1).accept(restarting);
                }
                if (run.states().containsKey(applied)) {
                    assertThat(List.of(describe(running), describe(restarting)))
                            .as("%s. Coordination, %s, from entry %s to entry %s", PROMISE, run, start, applied)
                            .containsOnly(run.states().get(applied));
                }
            }
        }
    }

    @ParameterizedTest
    @MethodSource("runs")
    void replicasAgreeOnLaterCommandsWhereverTheirSnapshotLies(Format1Run run) {
        List<List<Bytes>> outcomes = new ArrayList<>();
        for (int start : starts(run)) {
            CoordinationMachine machine = run.startAt(start);
            run.entries().subList(start, run.entries().size()).forEach(entry -> entry.accept(machine));
            outcomes.add(continueWithNewClients(machine, run.entries().size()));
        }
        assertThat(outcomes).as("%s. Coordination, %s", PROMISE, run).containsOnly(outcomes.getFirst());
    }

    /** Asks for locks, ends the old sessions and expires leases. Returns the snapshot after each step. */
    private static List<Bytes> continueWithNewClients(CoordinationMachine machine, long lastIndex) {
        SplittableRandom random = new SplittableRandom(1);
        List<Bytes> snapshots = new ArrayList<>();
        for (int step = 1; step <= 20; step++) {
            machine.sessionExpired(step, 0);
            List<LeaseHolderState> holders = holders(machine);
            CoordinationCommand command = Commands.enter(101, QueueKind.forNumber(random.nextInt(5)), "a", step, 1, 1);
            if (step % 4 == 0 && !holders.isEmpty()) {
                LeaseHolderState holder = holders.get(random.nextInt(holders.size()));
                command = Commands.expire(holder.getClient(), holder.getLastHeard());
            }
            machine.apply(command(lastIndex + step, 1_000, command));
            snapshots.add(snapshot(machine));
        }
        return snapshots;
    }

    private static List<LeaseHolderState> holders(CoordinationMachine machine) {
        return items(machine).stream()
                .filter(StateItem::hasHolder)
                .map(StateItem::getHolder)
                .toList();
    }

    private static Command command(long index, long session, CoordinationCommand command) {
        return new Command(index, 0, 0, 0, session, Bytes.wrap(command.toByteArray()));
    }

    private static Events events(CoordinationMachine replica) throws IOException {
        CoordinationQuery query = CoordinationQuery.newBuilder()
                .setChanges(ChangesQuery.newBuilder().setEvents(EventsQuery.getDefaultInstance()))
                .build();
        Bytes reply = replica.query(Bytes.wrap(query.toByteArray()));
        return CoordinationReply.parseFrom(reply.asByteBuffer()).getEvents();
    }

    @Test
    void remoteClientsReceiveEventsAfterTheFirstNewCommand() throws IOException {
        CoordinationMachine machine = restored(withHeldLock());
        assertThat(events(machine).getIsIndexUnknown()).isTrue();
        machine.apply(command(501, 1_000, Commands.keepAlive(101)));
        assertThat(events(machine).getIsIndexUnknown()).isFalse();
        assertThat(events(machine).getLastIndex()).isEqualTo(501);
    }

    @Test
    void aStoredGrantStaysForItsLeaseAndTheNextTokenIsLarger() throws IOException {
        try (OneLog log = new OneLog()) {
            log.machine.restore(new ByteArrayInputStream(withHeldLock().toArray()));
            QueuedRequest held = log.machine.first(LOCK).orElseThrow();
            long leaseMillis = holders(log.machine).stream()
                    .filter(holder -> holder.getClient() == held.id().client())
                    .mapToLong(LeaseHolderState::getTtlMillis)
                    .sum();
            List<StateItem> items = items(log.machine);
            long sequence = items.getLast().getEnd().getSequence();

            Coordination client = log.open("new");
            CompletableFuture<Grant> next = log.ask(() -> client.lock("a").acquire(Duration.ofHours(1)));
            log.simulation.run(Duration.ofMillis(leaseMillis));
            assertThat(log.machine.first(LOCK)).as(PROMISE).contains(held);
            assertThat(log.await(() -> next).token()).as(PROMISE).isGreaterThan(sequence);
            log.runLeases(2);
            assertThat(holders(log.machine)).hasSize(1);
        }
    }

    /** A replica that is behind can propose an expiry before it has applied the last renewals of the old log. */
    @Test
    void anExpiryIsIgnoredAfterALaterRenewal() throws IOException {
        CoordinationMachine machine = restored(withHeldLock());
        List<LeaseHolderState> seen = holders(machine);
        QueuedRequest held = machine.first(LOCK).orElseThrow();
        long index = 500;
        for (long session = 1; session <= 20; session++) {
            machine.apply(command(++index, session, Commands.keepAlive(0)));
        }
        for (LeaseHolderState holder : seen) {
            machine.apply(command(++index, 1_000, Commands.expire(holder.getClient(), holder.getLastHeard())));
        }
        assertThat(machine.first(LOCK)).contains(held);
    }

    /** The changes of a closed client have the same bytes as those of format 1. */
    @Test
    void aChangeWithoutAClientRenewsNoLeaseOfANewClient() {
        CoordinationMachine machine = new CoordinationMachine();
        machine.apply(command(1, 1, Commands.enter(1, QueueKind.LOCK, "a", 1, 1, 1)));
        machine.apply(command(2, 1, Commands.enter(3, QueueKind.LOCK, "a", 2, 1, 1)));
        machine.apply(command(3, 1, Commands.put("m", "k", "x")));
        machine.sessionExpired(1, 0);
        assertThat(describe(machine))
                .as(PROMISE)
                .isEqualTo("lease @1 1000ms; lease @2 1000ms; LOCK a of 1 owner 1*1@1#1 owner 2*1@2#0;"
                        + " m.k=x v2; sequence 2");
    }

    private static Bytes withHeldLock() throws IOException {
        return runs().stream()
                .flatMap(run -> run.snapshots().values().stream())
                .filter(snapshot -> restored(snapshot).first(LOCK).isPresent())
                .findFirst()
                .orElseThrow(() -> new AssertionError(PROMISE + ". No recorded snapshot has a holder of the lock"));
    }
}

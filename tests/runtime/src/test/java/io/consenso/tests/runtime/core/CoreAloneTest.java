// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Bytes;
import io.consenso.Command;
import io.consenso.testkit.faults.FaultKind;
import io.consenso.testkit.faults.FaultOptions;
import io.consenso.testkit.faults.FaultSchedule;
import io.consenso.testkit.faults.Faults;
import io.consenso.testkit.history.History;
import io.consenso.testkit.history.Linearizability;
import io.consenso.testkit.history.Model;
import io.consenso.testkit.history.Operation;
import io.consenso.testkit.machine.JournalMachine;
import io.consenso.testkit.simulation.Simulation;
import io.consenso.tests.fixtures.Seeds;
import io.consenso.tests.runtime.fixture.CoreGroup;
import io.consenso.tests.runtime.fixture.EngineTest;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** A group needs no feature but the bootstrap to be safe and to make progress. */
class CoreAloneTest extends EngineTest {
    private static final int CLIENTS = 6;
    private static final Duration FAULTY = Duration.ofSeconds(30);
    private static final Bytes COUNT = Bytes.ofUtf8("count");

    @Test
    void commandsAndReadsSurviveCrashesAndNetworkFaults() {
        Set<FaultKind> injected = EnumSet.noneOf(FaultKind.class);
        for (int seed = 1; seed <= Seeds.share(50); seed++) {
            try (CoreGroup group = new CoreGroup(seed, engine(), _ -> List.of())) {
                injected.addAll(runAndCheck(group));
            } catch (AssertionError | RuntimeException e) {
                throw new AssertionError("seed " + seed + ": " + e.getMessage(), e);
            }
        }
        assertThat(injected).contains(FaultKind.CRASH, FaultKind.BLACKOUT, FaultKind.PARTITION, FaultKind.LOSS);
    }

    private static Set<FaultKind> runAndCheck(CoreGroup group) {
        Simulation simulation = group.simulation();
        simulation.afterEachEvent(() -> group.running().forEach(CoreAloneTest::checkNotHalted));
        Clients clients = new Clients(group);
        Faults faults = FaultSchedule.draw(simulation.random("faults"), faultOptions(), 3, FAULTY)
                .applyTo(
                        simulation,
                        simulation.nodes(),
                        () -> group.leader().map(leader -> leader.node().peer()));
        simulation.run(FAULTY);
        assertThat(clients.history.operations())
                .as("the requests that have succeeded between the faults")
                .filteredOn(operation -> operation.outcome() == Operation.Outcome.OK)
                .extracting(Operation::kind)
                .contains(Operation.Kind.COMMAND, Operation.Kind.QUERY);
        faults.stopAndMend();
        clients.isStopped = true;
        simulation.run(Duration.ofSeconds(15));

        JournalMachine journal = checkProgress(group, clients);
        assertThat(group.started()).allMatch(member -> member.machine().agreesWith(journal));
        checkHistory(
                clients.history,
                journal.commands().stream().map(Command::payload).toList());
        return faults.injected().keySet();
    }

    private static void checkNotHalted(CoreGroup.Member member) {
        member.loop().end().fault().ifPresent(cause -> {
            throw new AssertionError(member.node() + " has halted", cause);
        });
    }

    private static FaultOptions faultOptions() {
        Set<FaultKind> kinds = EnumSet.allOf(FaultKind.class);
        kinds.removeIf(kind -> kind.part() != FaultKind.Part.NETWORK);
        kinds.addAll(List.of(
                FaultKind.CRASH,
                FaultKind.KILL,
                FaultKind.CRASH_IN_TASK,
                FaultKind.RESTART_LOOP,
                FaultKind.BLACKOUT,
                FaultKind.PAUSE));
        return FaultOptions.everything(1)
                .withKinds(kinds)
                .withSwarm(false)
                .withPace(Duration.ofSeconds(1), Duration.ofSeconds(1));
    }

    /** Requires that each replica serves a command and a read. Returns a machine that has applied all commands. */
    private static JournalMachine checkProgress(CoreGroup group, Clients clients) {
        assertThat(clients.history.open()).isEmpty();
        assertThat(group.running()).hasSize(3);
        long applied = 0;
        for (CoreGroup.Member member : group.running()) {
            applied = group.await(clients.propose(0, member));
        }
        for (CoreGroup.Member member : group.running()) {
            assertThat(group.await(clients.query(0, member))).isEqualTo(applied);
        }
        return group.running().getFirst().machine();
    }

    private static void checkHistory(History history, List<Bytes> applied) {
        assertThat(applied).doesNotHaveDuplicates();
        for (Operation operation : history.operations()) {
            if (operation.kind() == Operation.Kind.COMMAND && !operation.isUncertain()) {
                assertThat(applied.indexOf(operation.asked()) + 1L)
                        .as("the place of %s", operation)
                        .isEqualTo(
                                operation.outcome() == Operation.Outcome.OK
                                        ? operation.reply().toLong()
                                        : 0);
            }
        }
        Linearizability.check(history, new InOrder(applied)).requireLinearizable();
    }

    /** Counts commands as the machine does, but accepts them only in the order in which the group has applied them. */
    private record InOrder(List<Bytes> applied) implements Model<Integer> {
        @Override
        public Integer initial() {
            return 0;
        }

        @Override
        public Model.Step<Integer> step(Integer count, Operation operation) {
            if (operation.kind() == Operation.Kind.QUERY) {
                return Model.Step.of(count, Bytes.ofLong(count));
            }
            return count < applied.size() && applied.get(count).equals(operation.asked())
                    ? Model.Step.of(count + 1, Bytes.ofLong(count + 1L))
                    : new Model.Step<>(count, Optional.empty());
        }
    }

    /** Each client sends one request at a time, to a random replica. No two commands are equal. */
    private static final class Clients {
        final History history;
        boolean isStopped;
        private final CoreGroup group;
        private final RandomGenerator random;

        Clients(CoreGroup group) {
            this.group = group;
            history = new History(group.simulation()::now);
            random = group.simulation().random("clients");
            IntStream.range(0, CLIENTS).forEach(this::sendSoon);
        }

        private void sendSoon(int client) {
            if (!isStopped) {
                group.simulation().after(Duration.ofMillis(random.nextInt(1, 150)), () -> send(client));
            }
        }

        private void send(int client) {
            List<CoreGroup.Member> running = group.running();
            if (running.isEmpty()) {
                sendSoon(client);
                return;
            }
            CoreGroup.Member member = running.get(random.nextInt(running.size()));
            var _ = (random.nextBoolean() ? propose(client, member) : query(client, member))
                    .whenComplete((_, _) -> sendSoon(client));
        }

        CompletableFuture<Bytes> propose(int client, CoreGroup.Member member) {
            Bytes command = Bytes.ofUtf8("command " + history.size());
            long id = history.command(client, "", command);
            return member.propose(command).whenComplete((reply, failure) -> history.complete(id, reply, failure));
        }

        CompletableFuture<Bytes> query(int client, CoreGroup.Member member) {
            long id = history.query(client, "", COUNT);
            return member.query(COUNT).whenComplete((reply, failure) -> history.complete(id, reply, failure));
        }
    }
}

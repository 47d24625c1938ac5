// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.remote;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.consenso.Bytes;
import io.consenso.Command;
import io.consenso.DecidingStateMachine;
import io.consenso.PeerId;
import io.consenso.PrimaryStateMachine;
import io.consenso.ReplicatedState;
import io.consenso.StateMachine;
import io.consenso.client.Client;
import io.consenso.client.ClientOptions;
import io.consenso.runtime.StoredGroup;
import io.consenso.runtime.internal.history.commandlog.CommandReader;
import io.consenso.runtime.internal.history.commandlog.LogNotices;
import io.consenso.runtime.internal.history.commandlog.LogSource;
import io.consenso.runtime.internal.history.commandlog.LoggedCommand;
import io.consenso.runtime.internal.history.commandlog.StoredHistory;
import io.consenso.runtime.internal.history.store.Moment;
import io.consenso.testkit.simulation.LinkOptions;
import io.consenso.testkit.simulation.SimulatedNode;
import io.consenso.tests.fixtures.Seeds;
import io.consenso.tests.runtime.fixture.ClusterTest;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Compares what the log command would print with what the state machine has seen. */
class CommandLogTest extends ClusterTest<ReplicatedState> implements LogNotices {
    private final List<String> notices = new ArrayList<>();
    private String style = "active";

    static class Seen {
        final List<String> lines = new ArrayList<>();

        public Bytes apply(Command command) {
            lines.add(command.payload().toUtf8() + " " + command.index() + " " + command.timeMillis());
            return Bytes.EMPTY;
        }

        public Bytes query(Bytes query) {
            return Bytes.ofUtf8(String.join("\n", lines));
        }

        public ReplicatedState.Snapshot snapshot() {
            return query(Bytes.EMPTY)::writeTo;
        }

        public void restore(InputStream in) throws IOException {
            lines.clear();
            Bytes.readFrom(in).toUtf8().lines().forEach(lines::add);
        }
    }

    private static final class Active extends Seen implements StateMachine {}

    private static final class Deciding extends Seen implements DecidingStateMachine {
        @Override
        public Bytes decide(Bytes command) {
            return Bytes.ofUtf8("decided");
        }

        @Override
        public Bytes apply(Command command, Bytes decision) {
            return apply(command);
        }
    }

    private static final class Primary extends Seen implements PrimaryStateMachine {
        @Override
        public Executed execute(Command request) {
            return new Executed(Bytes.ofUtf8(request.payload().toUtf8() + " " + request.timeMillis()), Bytes.EMPTY);
        }

        @Override
        public void applyUpdate(Bytes update) {
            lines.add(update.toUtf8());
        }
    }

    @Override
    public ReplicatedState machine(PeerId peer) {
        return switch (style) {
            case "active" -> new Active();
            case "deciding" -> new Deciding();
            default -> new Primary();
        };
    }

    @Override
    public void forget() {
        notices.clear();
    }

    @Override
    public void note(String text) {
        notices.add(text);
    }

    @Override
    public void incomplete(String text) {
        notices.add(text);
    }

    @ParameterizedTest
    @ValueSource(strings = {"active", "deciding", "primary"})
    @Tag("slow")
    void showsTheAppliedCommandsBeforeAndAfterASnapshot(String name) throws IOException {
        style = name;
        options.sessionTtl(Duration.ofSeconds(30)).trailingEntries(150);
        for (long seed = 1; seed <= Seeds.share(10); seed++) {
            PeerId peer = start(3, seed);
            resendAndExpire("a", 6);
            List<Bytes> logged = new ArrayList<>();
            new StoredGroup(node(peer).storage(), GROUP).forEach(0, content -> logged.addAll(content.values()));
            assertThat(logged.stream().filter(value -> value.toUtf8().startsWith("a")))
                    .hasSizeGreaterThan(seen(peer).size());
            assertThat(read(stored(peer, 0))).as("seed %d", seed).isEqualTo(seen(peer));
            List<LoggedCommand> exact = commands(stored(peer, 0));

            long snapshot = checkpoint(peer).index();
            resendAndExpire("b", 2);
            List<String> seen = seen(peer);
            assertThat(read(stored(peer, snapshot + 1))).isEqualTo(seen.subList(exact.size(), seen.size()));

            long first = history(peer).firstIndex();
            assertThat(first).isBetween(2L, snapshot - 100);
            List<LoggedCommand> kept =
                    exact.stream().filter(command -> command.index() >= first).toList();
            List<LoggedCommand> shown = commands(stored(peer, 0));
            assertThat(notices).containsExactly("the log begins with entry " + first);
            assertThat(shown)
                    .extracting(LoggedCommand::payload)
                    .doesNotHaveDuplicates()
                    .containsAll(kept.stream().map(LoggedCommand::payload).toList());
            // Only the commands that were being resent where the log begins may appear at another copy.
            long settled = kept.getFirst().timeMillis() + 10_000;
            int later = (int) exact.stream()
                    .filter(command -> command.timeMillis() <= settled)
                    .count();
            assertThat(later).isLessThan(exact.size());
            assertThat(shown.stream()
                            .filter(command -> command.timeMillis() > settled)
                            .map(CommandLogTest::line))
                    .as("seed %d", seed)
                    .containsExactlyElementsOf(seen.subList(later, seen.size()));
        }
    }

    private void resendAndExpire(String prefix, int rounds) {
        for (int round = 0; round < rounds; round++) {
            for (PeerId peer : cluster.peers()) {
                cluster.await(send(peer, prefix + round + peer), SOON);
            }
            PeerId leader = cluster.awaitLeader(SOON);
            simulation.network().options(LinkOptions.reliable().withLoss(0.1).withDuplication(0.2));
            for (int i = 0; i < 60; i++) {
                var _ = send(cluster.peers().get(i % 3), prefix + round + "-" + i);
                run(5);
                if (i == 50) {
                    simulation.network().isolate(leader);
                }
            }
            run(3_000);
            simulation.network().heal();
            simulation.network().options(LinkOptions.reliable());
            run(20_000);
            // This session outlives the others.
            cluster.await(send(cluster.peers().getFirst(), prefix + round), SOON);
            run(25_000);
        }
    }

    @Test
    void followsAcrossAFailOverAndReportsWhatACompactionHasRemoved() throws IOException {
        options.servesClients(true).trailingEntries(4);
        PeerId first = start(3, 1);
        SimulatedNode process = node(PeerId.of("remote"));
        process.start();
        run(1);
        Client client = cluster.await(
                process.call(() -> CompletableFuture.completedFuture(
                        Client.open(process.transport(), GROUP, ClientOptions.defaults(), process.host()))),
                SOON);
        BiFunction<String, Bytes, Bytes> inspect = (topic, question) ->
                cluster.await(process.call(() -> client.admin().inspect(topic, question)), SOON);
        CommandReader reader = new CommandReader(LogSource.remote(inspect), Moment.ofIndex(0), Moment.LATEST, this);
        cluster.await(send(first, "one"), SOON);
        assertThat(read(reader)).isEqualTo(seen(first));

        cluster.crash(first);
        PeerId second = cluster.awaitLeader(SOON);
        cluster.await(send(second, "two"), SOON);
        run(1_000);
        assertThat(read(reader)).containsExactly(seen(second).get(1));
        assertThat(notices).isEmpty();

        for (int i = 0; i < 20; i++) {
            cluster.await(send(second, "more" + i), SOON);
        }
        others(first).forEach(this::checkpoint);
        run(1_000);
        List<String> rest = read(reader);
        assertThat(rest).isNotEmpty().isEqualTo(seen(second).subList(22 - rest.size(), 22));
        assertThat(notices).singleElement().asString().matches("the entries \\d+ to \\d+ are missing");
        assertThatThrownBy(() -> inspect.apply("newer", Bytes.EMPTY)).hasMessageContaining("upgrade it");
    }

    @Test
    void aStorageProvesNoCommitOfItsUnreplicatedTail() throws IOException {
        PeerId leader = start(3, 1);
        cluster.await(send(leader, "acknowledged"), SOON);
        run(500);
        simulation.network().isolate(leader);
        var _ = send(leader, "lost");
        run(100);
        long committed = history(leader).committedIndex();
        assertThat(commands(stored(leader, 0)))
                .extracting(command -> command.index() <= committed)
                .containsExactly(true, false);
    }

    private List<String> seen(PeerId peer) {
        return cluster.machine(peer).query(Bytes.EMPTY).toUtf8().lines().toList();
    }

    private StoredHistory history(PeerId peer) throws IOException {
        return new StoredHistory(node(peer).storage(), GROUP);
    }

    private CommandReader stored(PeerId peer, long since) throws IOException {
        return new CommandReader(LogSource.stored(history(peer)), Moment.ofIndex(since), Moment.LATEST, this);
    }

    private static List<LoggedCommand> commands(CommandReader reader) throws IOException {
        reader.findEnd();
        List<LoggedCommand> commands = new ArrayList<>();
        for (LoggedCommand next = reader.next(); next != null; next = reader.next()) {
            commands.add(next);
        }
        return commands;
    }

    private static List<String> read(CommandReader reader) throws IOException {
        return commands(reader).stream().map(CommandLogTest::line).toList();
    }

    private static String line(LoggedCommand command) {
        return command.payload().toUtf8()
                + (command.isUpdate() ? "" : " " + command.index() + " " + command.timeMillis());
    }
}

// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.remote;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Bytes;
import io.consenso.ConsensusException;
import io.consenso.PeerId;
import io.consenso.testkit.simulation.FrameFilter.Verdict;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A follower and a remote client each send commands in a session, with their own code. Both keep these rules. */
class SessionSendersTest extends RemoteTest {
    enum Kind {
        FOLLOWER,
        CLIENT
    }

    private record Sender(PeerId peer, PeerId leader, Function<String, CompletableFuture<Bytes>> proposer) {
        CompletableFuture<Bytes> propose(String command) {
            return proposer.apply(command);
        }
    }

    @ParameterizedTest
    @EnumSource(Kind.class)
    void commandsAreAppliedOnceAndInOrderThroughACrashOfTheLeader(Kind kind) {
        Sender sender = open(kind);
        List<CompletableFuture<Bytes>> answers = new ArrayList<>();
        for (int i = 0; i < 20; i++) {
            answers.add(sender.propose("c" + i));
            if (i == 10) {
                cluster.crash(sender.leader());
            }
            run(1);
        }
        assertThat(answers)
                .map(answer -> (int) cluster.await(answer, SOON).toLong())
                .isEqualTo(IntStream.range(2, 22).boxed().toList());
    }

    @ParameterizedTest
    @EnumSource(Kind.class)
    void aLostCommandIsSentAgainAndIsNotOvertaken(Kind kind) {
        Sender sender = open(kind);
        dropWhere(_ -> true, sender.peer());
        CompletableFuture<Bytes> lost = sender.propose("lost");
        run(20);
        simulation.network().unfilter();
        CompletableFuture<Bytes> next = sender.propose("next");
        assertThat(cluster.await(lost, SOON).toLong()).isEqualTo(2);
        assertThat(cluster.await(next, SOON).toLong()).isEqualTo(3);
    }

    @ParameterizedTest
    @EnumSource(Kind.class)
    void aCommandWithoutAnAnswerIsUnknownAndAppliedOnce(Kind kind) {
        Sender sender = open(kind);
        simulation.network().filter((_, to, _, _) -> to.equals(sender.peer()) ? Verdict.DROP : Verdict.DELIVER);
        assertThat(failureOf(sender.propose("unanswered"))).isInstanceOf(ConsensusException.OutcomeUnknown.class);
        simulation.network().unfilter();
        cluster.await(sender.propose("last"), SOON);
        assertAllAgree();
        assertThat(texts(sender.leader())).containsExactly("first", "unanswered", "last");
    }

    @ParameterizedTest
    @EnumSource(Kind.class)
    void aCommandThatIsTooLargeDoesNotHoldUpTheNextOne(Kind kind) {
        options.commandBytesMax(10);
        Sender sender = open(kind);
        assertThat(failureOf(sender.propose("more than ten bytes"))).isInstanceOf(ConsensusException.TooLarge.class);
        assertThat(cluster.await(sender.propose("next"), SOON).toLong()).isEqualTo(2);
    }

    /** Starts a group, and opens the session with a first command. */
    private Sender open(Kind kind) {
        PeerId leader = start(3);
        PeerId follower = others(leader).getFirst();
        Sender sender = kind == Kind.CLIENT
                ? new Sender(REMOTE, leader, this::submit)
                : new Sender(follower, leader, command -> send(follower, command));
        cluster.await(sender.propose("first"), SOON);
        return sender;
    }
}

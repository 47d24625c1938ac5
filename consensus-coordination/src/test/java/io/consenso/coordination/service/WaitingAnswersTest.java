// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.coordination.service;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.consenso.ConsensusException;
import io.consenso.PeerId;
import io.consenso.ReadMode;
import io.consenso.coordination.internal.CallbackLanes;
import io.consenso.coordination.service.proto.CoordinationReply;
import io.consenso.testkit.simulation.SimulatedNode;
import io.consenso.testkit.simulation.Simulation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests bursts of reads whose answers do not fit into memory together. */
class WaitingAnswersTest {
    private static final int FITTING = 5;
    private static final CoordinationReply LARGE = replyOf(1_000);

    /** If the test gives this reply, the query instead fails with NotLeader at its deadline. */
    private static final CoordinationReply UNCONFIRMED = replyOf(0);

    private final Simulation simulation = new Simulation(1);
    private final SimulatedNode node = simulation.node(PeerId.of("process"));
    private final List<CompletableFuture<?>> futures = new ArrayList<>();
    private final List<Throwable> failures = new ArrayList<>();
    private Supplier<CoordinationReply> group = () -> LARGE;
    private Duration roundTrip = Duration.ofMillis(1);
    private CallbackLanes callbacks;
    private WaitingAnswers answers;
    private ReadMode lastMode;
    private int sent;
    private int waitingBytes;
    private int waitingBytesMax;

    private static CoordinationReply replyOf(int bytes) {
        CoordinationReply.Builder reply = CoordinationReply.newBuilder();
        reply.getEntryBuilder().getEntryBuilder().setValue(ByteString.copyFrom(new byte[bytes]));
        return reply.build();
    }

    @BeforeEach
    void start() {
        node.start();
        open(Duration.ofSeconds(10));
    }

    private void open(Duration timeout) {
        node.run(() -> {
            callbacks = new CallbackLanes("test", node.host());
            answers = new WaitingAnswers(callbacks, node.host(), (long) FITTING * LARGE.getSerializedSize(), timeout);
        });
    }

    @AfterEach
    void close() {
        simulation.close();
    }

    @Test
    void aBurstStaysWithinTheLimitAndNoReadIsSentThreeTimes() {
        for (int round = 1; round <= 2; round++) {
            read(100, Duration.ofMillis(1));
            simulation.run(Duration.ofSeconds(1));
            assertThat(futures).allMatch(CompletableFuture::isDone);
            assertThat(failures).isEmpty();
            assertThat(waitingBytesMax).isEqualTo(FITTING * LARGE.getSerializedSize());
            assertThat(sent).isEqualTo(round * (200 - FITTING));
        }
    }

    @Test
    void answersThatGrowStayWithinTheLimit() {
        CoordinationReply small = replyOf(10);
        CoordinationReply filling = replyOf(FITTING * LARGE.getSerializedSize());
        group = () -> sent == 1 ? filling : sent <= 100 ? small : LARGE;
        read(100, Duration.ofMillis(1));
        simulation.run(Duration.ofSeconds(1));
        assertThat(futures).allMatch(CompletableFuture::isDone);
        assertThat(failures).isEmpty();
        assertThat(waitingBytesMax).isLessThanOrEqualTo((FITTING + 1) * LARGE.getSerializedSize());
    }

    @Test
    void readsAreSentAgainAfterTheLanesHaveClosed() {
        node.run(callbacks::close);
        simulation.run(Duration.ofMillis(1));
        read(20, Duration.ofMillis(1));
        simulation.run(Duration.ofSeconds(1));
        assertThat(futures).allMatch(CompletableFuture::isDone);
        assertThat(failures).isEmpty();
    }

    @Test
    void aReadThatFailsTheSecondTimeFreesItsRoom() {
        group = () -> sent <= 20 ? LARGE : null;
        read(20, Duration.ofMillis(1));
        simulation.run(Duration.ofSeconds(1));
        assertThat(failures).hasSize(20 - FITTING).hasOnlyElementsOfType(ConsensusException.Halted.class);
    }

    @ParameterizedTest
    @ValueSource(ints = {300, 10_000, 20_000})
    void aReadWaitsForRoomUntilItsDeadline(int millis) {
        open(Duration.ofMillis(millis));
        read(20, Duration.ofMillis(1));
        roundTrip = Duration.ofHours(1);
        simulation.run(Duration.ofMillis(millis - 1));
        assertThat(failures).isEmpty();
        simulation.run(Duration.ofMillis(30));
        assertThat(failures)
                .hasSize(20 - 2 * FITTING)
                .hasOnlyElementsOfType(ConsensusException.Overloaded.class)
                .allMatch(failure -> failure.getMessage().contains("wait for slow callbacks"));
    }

    @Test
    void aReadIsSentAgainWithTheRestOfItsTime() {
        roundTrip = Duration.ofSeconds(4);
        read(FITTING + 1, Duration.ofMillis(1));
        simulation.run(Duration.ofSeconds(5));
        assertThat(sent).isEqualTo(FITTING + 2);
        assertThat(lastMode.timeout().orElseThrow()).isBetween(Duration.ofMillis(5_900), Duration.ofSeconds(6));
    }

    @ParameterizedTest
    @CsvSource({"999, Overloaded, wait for slow callbacks", "1, NotLeader, no leader"})
    void aReadThatIsSentAgainBlamesTheLeaderOnlyIfMostOfItsTimeWasLeft(int millis, String type, String reason) {
        open(Duration.ofSeconds(1));
        roundTrip = Duration.ofMillis(millis);
        group = () -> sent <= FITTING + 1 ? LARGE : UNCONFIRMED;
        read(FITTING + 1, Duration.ofNanos(1_000));
        simulation.run(Duration.ofMillis(1_001));
        assertThat(sent).isEqualTo(FITTING + 2);
        assertThat(failures).singleElement().asString().contains(type, reason);
    }

    @Test
    void aReadDoesNotWaitForTheDeadlineOfALaterOne() {
        open(Duration.ofSeconds(1));
        roundTrip = Duration.ofMillis(900);
        read(1, Duration.ZERO);
        simulation.run(Duration.ofMillis(500));
        roundTrip = Duration.ofMillis(1);
        read(20, Duration.ofMillis(1));
        roundTrip = Duration.ofHours(1);
        simulation.run(Duration.ofMillis(530));
        assertThat(failures).hasSize(1);
        assertThat(futures.getFirst()).isCompletedExceptionally();
    }

    @Test
    @Tag("long")
    void readsDoNotWaitForRoomWhileAllLanesBlock() {
        read(300, Duration.ofHours(1));
        node.run(() -> futures.add(answers.read(this::query, this::keep)));
        assertThat(simulation.runUntil(() -> callbacks.problem().isPresent(), Duration.ofSeconds(9)))
                .isTrue();
        simulation.run(Duration.ofMillis(300));
        assertThat(futures.get(300)).as("has no callback").isCompletedExceptionally();
    }

    private void read(int count, Duration callbackTime) {
        node.run(() -> {
            for (int i = 0; i < count; i++) {
                futures.add(answers.read(this::query, this::keep).whenComplete((bytes, failure) -> {
                    if (failure == null) {
                        waitingBytes -= bytes;
                        node.takes(callbackTime);
                    } else {
                        failures.add(failure.getCause());
                    }
                }));
            }
        });
    }

    /** Fails at once if the group has no answer. */
    private CompletableFuture<CoordinationReply> query(ReadMode mode) {
        lastMode = mode;
        sent++;
        CoordinationReply reply = group.get();
        if (reply == null) {
            return CompletableFuture.failedFuture(new ConsensusException.Halted("closed by the test"));
        }
        CompletableFuture<CoordinationReply> answer = new CompletableFuture<>();
        if (reply.equals(UNCONFIRMED)) {
            Throwable late = new ConsensusException.NotLeader("no leader confirmed the query", Optional.empty());
            simulation.after(mode.timeout().orElseThrow(), () -> node.run(() -> answer.completeExceptionally(late)));
        } else {
            simulation.after(roundTrip, () -> node.run(() -> answer.complete(reply)));
        }
        return answer;
    }

    private int keep(CoordinationReply reply) {
        waitingBytes += reply.getSerializedSize();
        waitingBytesMax = Math.max(waitingBytesMax, waitingBytes);
        return reply.getSerializedSize();
    }
}

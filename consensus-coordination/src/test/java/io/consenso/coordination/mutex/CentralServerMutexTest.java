// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.coordination.mutex;

import static io.consenso.coordination.mutex.MutexGroup.failure;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.consenso.PeerId;
import io.consenso.coordination.Member;
import io.consenso.coordination.Send;
import io.consenso.testkit.simulation.FrameFilter;
import io.consenso.testkit.simulation.Simulation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

class CentralServerMutexTest {
    private static final PeerId SERVER = PeerId.of("p1");
    private static final CentralServerOptions OPTIONS = CentralServerOptions.of(SERVER)
            .withHoldMax(Duration.ofMillis(200))
            .withMessageDelayMax(Duration.ofMillis(10))
            .withHeartbeatEvery(Duration.ofMillis(50));
    private static final Duration LONGER_THAN_A_HOLD = Duration.ofMillis(300);
    private static final long FOUR_MESSAGES_MILLIS = 5;

    private final Simulation simulation = new Simulation(1);

    private MutexGroup group(Function<Member, ExpiringMutex> join) {
        return new MutexGroup(simulation, 4, join);
    }

    private MutexGroup group() {
        MutexGroup group = group(member -> CentralServerMutex.join(member, OPTIONS))
                .strict()
                .start();
        group.run(Duration.ofMillis(60));
        return group;
    }

    /** The processes ask one after the other. */
    private static List<CompletableFuture<MutexGrant>> askInTurn(MutexGroup group, int... numbers) {
        List<CompletableFuture<MutexGrant>> grants = new ArrayList<>();
        for (int number : numbers) {
            grants.add(group.acquire(number, "r"));
            group.run(Duration.ofMillis(FOUR_MESSAGES_MILLIS));
        }
        return grants;
    }

    @Test
    void anEntryTakesThreeMessages() {
        MutexGroup group = group();
        long before = group.messages();
        group.leave(2, group.enter(2, "r"));
        assertThat(group.messages() - before).isEqualTo(3);
        group.leave(3, group.enter(3, "other"));
        assertThat(group.messages() - before).isEqualTo(6);
    }

    @Test
    void anEntryOfTheServerItselfTakesNoMessage() {
        MutexGroup group = group();
        long before = group.messages();
        group.leave(1, group.enter(1, "r"));
        assertThat(group.messages() - before).isZero();
    }

    @Test
    void aQueuedRequestIsConfirmedAtOnceWithOneMoreMessage() {
        MutexGroup group = group();
        long before = group.messages();
        MutexGrant first = group.enter(2, "r");
        CompletableFuture<MutexGrant> second = group.acquire(3, "r");
        group.run(Duration.ofMillis(FOUR_MESSAGES_MILLIS));
        assertThat(group.messages() - before)
                .as("request, grant, request, queued")
                .isEqualTo(4);
        group.leave(2, first);
        group.leave(3, group.group.await(second, LONGER_THAN_A_HOLD));
        assertThat(group.messages() - before).isEqualTo(2 * 3 + 1);
    }

    @Test
    void aWaitingRequestReceivesHeartbeats() {
        MutexGroup group = group();
        MutexGrant held = group.enter(2, "r");
        CompletableFuture<MutexGrant> waiting = group.acquire(3, "r");
        group.run(Duration.ofMillis(FOUR_MESSAGES_MILLIS));
        long before = group.mutex(1).messagesSent();
        group.run(Duration.ofMillis(150));
        assertThat(group.mutex(1).messagesSent() - before).isEqualTo(3);
        group.leave(2, held);
        assertThat(waiting).isCompleted();
    }

    @Test
    void grantsComeInTheOrderOfRequests() {
        MutexGroup group = group();
        MutexGrant held = group.enter(1, "r");
        List<CompletableFuture<MutexGrant>> waiting = askInTurn(group, 4, 2, 3, 2, 1);
        group.leave(1, held);
        int[] order = {4, 2, 3, 2, 1};
        for (int i = 0; i < order.length; i++) {
            assertThat(waiting.get(i)).isCompleted();
            assertThat(waiting.stream().filter(CompletableFuture::isDone)).hasSize(i + 1);
            group.leave(order[i], waiting.get(i).join());
        }
    }

    @Test
    void resourcesAreIndependent() {
        MutexGroup group = group();
        group.enter(2, "r");
        MutexGrant other = group.enter(3, "other");
        assertThat(group.entries.holders("r")).hasSize(1);
        assertThat(group.entries.holders("other"))
                .singleElement()
                .satisfies(entry -> assertThat(entry.grant()).isEqualTo(other));
    }

    @Test
    void aCancelledRequestLeavesTheQueue() {
        MutexGroup group = group();
        MutexGrant held = group.enter(2, "r");
        CompletableFuture<MutexGrant> impatient = group.acquire(3, "r", Duration.ofMillis(20));
        group.run(Duration.ofMillis(FOUR_MESSAGES_MILLIS));
        CompletableFuture<MutexGrant> patient = group.acquire(4, "r");
        group.run(Duration.ofMillis(40));
        assertThat(failure(impatient))
                .isInstanceOf(MutexException.TimedOut.class)
                .hasMessage("the server p1 is alive; requests ahead: 1");
        group.leave(2, held);
        assertThat(patient).isCompleted();
    }

    @Test
    void aGrantForACancelledFutureIsReleased() {
        MutexGroup group = group();
        MutexGrant held = group.enter(2, "r");
        group.node(3).run(() -> group.mutex(3).acquire("r", MutexGroup.LONG).cancel(true));
        group.run(Duration.ofMillis(FOUR_MESSAGES_MILLIS));
        CompletableFuture<MutexGrant> next = group.acquire(4, "r");
        group.leave(2, held);
        group.run(Duration.ofMillis(2 * FOUR_MESSAGES_MILLIS));
        assertThat(next).isCompleted();
    }

    @Test
    void aListenerThatThrowsDoesNotStopTheMutex() {
        MutexGroup group = group();
        List<MutexGrant> lost = new ArrayList<>();
        group.mutex(2).listen(_ -> {
            throw new IllegalStateException("a listener");
        });
        group.mutex(2).listen(lost::add);
        MutexGrant first = group.enter(2, "r");
        group.run(LONGER_THAN_A_HOLD);
        assertThat(lost).containsExactly(first);
        group.enter(2, "r");
    }

    @Test
    void aCrashedServerIsDistinguishedFromASlowOne() {
        MutexGroup group = group();
        group.enter(2, "r");
        CompletableFuture<MutexGrant> busy = group.acquire(3, "r", Duration.ofMillis(150));
        group.run(Duration.ofMillis(170));
        assertThat(failure(busy)).hasMessageContaining("is alive");
        group.node(1).crash();
        CompletableFuture<MutexGrant> dead = group.acquire(3, "r", Duration.ofMillis(400));
        group.run(Duration.ofMillis(420));
        assertThat(failure(dead))
                .isInstanceOf(MutexException.TimedOut.class)
                .hasMessageStartingWith("no message from the server p1 for 4");
    }

    @Test
    void aDeadHoldersGrantExpires() {
        MutexGroup group = group();
        group.enter(2, "r");
        CompletableFuture<MutexGrant> next = group.acquire(3, "r");
        group.run(Duration.ofMillis(20));
        group.node(2).crash();
        group.run(Duration.ofMillis(150));
        assertThat(next).isNotDone();
        group.run(Duration.ofMillis(60));
        assertThat(next).isCompleted();
    }

    @Test
    void aHolderIsNotifiedBeforeTheNextGrant() {
        MutexGroup group = group();
        MutexGrant held = group.enter(2, "r");
        List<MutexGrant> lost = new ArrayList<>();
        group.mutex(2).listen(lost::add);
        CompletableFuture<MutexGrant> next = group.acquire(3, "r");
        // The isolated process can only notice this by its own clock.
        group.simulation.network().isolate(group.peer(2));
        group.run(Duration.ofMillis(190));
        assertThat(group.mutex(2).holds(held)).isTrue();
        assertThat(simulation.runUntil(() -> !lost.isEmpty(), Duration.ofMillis(20)))
                .isTrue();
        assertThat(lost).containsExactly(held);
        assertThat(group.mutex(2).holds(held)).isFalse();
        assertThat(next).isNotDone();
        group.run(Duration.ofMillis(25));
        assertThat(next).isCompleted();
    }

    @Test
    void anExpiredGrantIsNotReleasedAgain() {
        MutexGroup group = group();
        MutexGrant expired = group.enter(2, "r");
        group.run(LONGER_THAN_A_HOLD);
        MutexGrant next = group.enter(3, "r");
        group.leave(2, expired);
        assertThat(group.mutex(3).holds(next)).isTrue();
        CompletableFuture<MutexGrant> third = group.acquire(4, "r");
        group.run(Duration.ofMillis(FOUR_MESSAGES_MILLIS));
        assertThat(third).isNotDone();
    }

    @Test
    void aRestartedServerLearnsTheHoldersBeforeItGrants() {
        MutexGroup group = group();
        MutexGrant held = group.enter(2, "r");
        CompletableFuture<MutexGrant> next = group.acquire(3, "r");
        CompletableFuture<MutexGrant> free = group.acquire(4, "other");
        group.run(Duration.ofMillis(FOUR_MESSAGES_MILLIS));
        group.leave(4, free.join());
        group.node(1).crash();
        group.run(Duration.ofMillis(10));
        group.node(1).restart();
        group.run(Duration.ofMillis(10));
        assertThat(next).isNotDone();
        MutexGrant again = group.enter(4, "other");
        assertThat(again.token())
                .as("of the next epoch")
                .isGreaterThan(free.join().token() + (1L << 32) - 100);
        group.leave(2, held);
        assertThat(next).as("asked again by itself").isCompleted();
        assertThat(next.join().token()).isGreaterThan(held.token());
    }

    @Test
    void aServerThatCannotAskAllGrantsOnceEveryOldGrantHasEnded() {
        MutexGroup group = group();
        group.enter(2, "r");
        simulation.network().isolate(group.peer(2));
        group.node(1).crash();
        group.node(1).restart();
        CompletableFuture<MutexGrant> next = group.acquire(3, "r");
        group.run(Duration.ofMillis(210));
        assertThat(next).isNotDone();
        group.run(Duration.ofMillis(20));
        assertThat(next).isCompleted();
    }

    @Test
    void aRequestToARecoveringServerIsInformedOfTheRecovery() {
        MutexGroup group = group();
        simulation.network().isolate(group.peer(2));
        group.node(1).crash();
        group.node(1).restart();
        CompletableFuture<MutexGrant> waiting = group.acquire(3, "r", Duration.ofMillis(100));
        group.run(Duration.ofMillis(120));
        assertThat(failure(waiting))
                .hasMessage("the server p1 has restarted and is still collecting the current grants");
    }

    @Test
    void aGrantOfAServerOfBeforeIsRefused() {
        PeerId self = PeerId.of("p2");
        List<MutexGrant> grants = new ArrayList<>();
        Member member = MutexGroup.member(simulation, self, SERVER, self);
        CentralServerProcess process = new CentralServerProcess(member, OPTIONS, 0, MutexGroup.recording(grants));
        process.start(0);
        process.acquire(0, new Request(7, "r", 1_000));
        long old = FencingToken.of(3, 9);
        process.receive(1, SERVER, new CentralServerMessage.Queued(7, 1, false, old));
        long next = FencingToken.of(4, 0);
        assertThat(process.receive(2, SERVER, new CentralServerMessage.Recover(5)))
                .extracting(Send::message)
                .containsExactly(
                        new CentralServerMessage.Report(5, next, List.of()),
                        new CentralServerMessage.Request(7, "r", next));
        assertThat(process.receive(3, SERVER, new CentralServerMessage.Granted(7, "r", FencingToken.of(3, 10))))
                .extracting(Send::message)
                .containsExactly(new CentralServerMessage.Request(7, "r", next));
        assertThat(grants).isEmpty();
        process.receive(4, SERVER, new CentralServerMessage.Granted(7, "r", next + 1));
        assertThat(grants).containsExactly(new MutexGrant("r", self, next + 1));
    }

    @Test
    void aLostRequestIsRepeatedAndALostGrantToo() {
        MutexGroup group = group();
        simulation.network().cutOneWay(group.peer(2), SERVER);
        CompletableFuture<MutexGrant> lostRequest = group.acquire(2, "r");
        group.run(Duration.ofMillis(10));
        simulation.network().heal();
        group.run(Duration.ofMillis(170));
        assertThat(lostRequest).isCompleted();
        simulation.network().cutOneWay(SERVER, group.peer(3));
        CompletableFuture<MutexGrant> lostGrant = group.acquire(3, "other");
        group.run(Duration.ofMillis(10));
        simulation.network().heal();
        group.run(Duration.ofMillis(170));
        assertThat(lostGrant).isCompleted();
    }

    @Test
    void closingReleasesGrantsAndFailsWaitingRequests() {
        MutexGroup group = group();
        group.enter(2, "r");
        CompletableFuture<MutexGrant> next = group.acquire(3, "r");
        MutexGrant other = group.enter(4, "other");
        CompletableFuture<MutexGrant> waiting = group.acquire(2, "other");
        group.run(Duration.ofMillis(FOUR_MESSAGES_MILLIS));
        group.close(2);
        assertThat(group.entries.holders("r")).isEmpty();
        group.run(Duration.ofMillis(FOUR_MESSAGES_MILLIS));
        assertThat(next).isCompleted();
        assertThat(failure(waiting)).isInstanceOf(MutexException.Unavailable.class);
        CompletableFuture<MutexGrant> after = group.acquire(2, "r");
        group.run(Duration.ofMillis(FOUR_MESSAGES_MILLIS));
        assertThat(failure(after)).isInstanceOf(MutexException.Unavailable.class);
        group.leave(4, other);
    }

    @Test
    void aServerThatIsNotAMemberIsRefused() {
        assertThatThrownBy(() -> group(
                                member -> CentralServerMutex.join(member, CentralServerOptions.of(PeerId.of("nobody"))))
                        .start())
                .hasRootCauseInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> OPTIONS.withHoldMax(Duration.ZERO)).isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void safeLiveAndFairUnderCrashesOfServerAndMembers() {
        new MutexTrial((member, _) -> CentralServerMutex.join(member, OPTIONS), true, 0, Duration.ofSeconds(6)).run();
    }

    @Test
    void withoutItsServerTheGroupStandsStill() {
        MutexGroup group = group();
        group.node(1).crash();
        List<CompletableFuture<MutexGrant>> waiting = askInTurn(group, 2, 3, 4);
        group.run(Duration.ofMinutes(4));
        assertThat(waiting).noneMatch(CompletableFuture::isDone);
    }

    @Test
    void aServerThatForgetsGrantsTwice() {
        CentralServerOptions forgetful = OPTIONS.withHoldMax(Duration.ofMillis(1));
        MutexGroup group = group(
                        member -> CentralServerMutex.join(member, member.self().equals(SERVER) ? forgetful : OPTIONS))
                .start();
        group.run(Duration.ofMillis(60));
        MutexGrant first = group.enter(2, "r");
        simulation
                .network()
                .filter((_, _, _, frame) -> CentralServerMutex.describe(frame).equals("Recover")
                        ? FrameFilter.Verdict.DROP
                        : FrameFilter.Verdict.DELIVER);
        group.node(1).crash();
        group.node(1).restart();
        MutexGrant second = group.enter(3, "r");
        assertThat(group.entries.overlaps()).hasSize(1);
        assertThat(group.mutex(2).holds(first)).isTrue();
        assertThat(second).isNotEqualTo(first);
    }

    @Test
    void aPausedHolderIsDetectedByItsSmallerToken() {
        MutexGroup group =
                group(member -> CentralServerMutex.join(member, OPTIONS)).start();
        group.run(Duration.ofMillis(60));
        MutexGrant first = group.enter(2, "r");
        group.node(2).pause(Duration.ofSeconds(1));
        MutexGrant second = group.enter(3, "r");
        assertThat(group.entries.overlaps()).hasSize(1);
        assertThat(second.token()).isGreaterThan(first.token());
        assertThat(group.mutex(2).holds(first)).as("by its clock").isFalse();
    }
}

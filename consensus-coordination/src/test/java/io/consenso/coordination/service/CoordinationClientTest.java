// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.coordination.service;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.consenso.Bytes;
import io.consenso.ConsensusException;
import io.consenso.PeerId;
import io.consenso.coordination.election.ReplicatedElection;
import io.consenso.coordination.mutex.MutexGrant;
import io.consenso.coordination.mutex.ReplicatedMutex;
import io.consenso.coordination.service.internal.state.Limits;
import io.consenso.coordination.service.internal.state.QueueKey;
import io.consenso.coordination.service.internal.state.QueuedRequest;
import io.consenso.coordination.service.internal.state.RequestId;
import io.consenso.coordination.service.proto.CoordinationCommand;
import io.consenso.coordination.service.proto.Enter;
import io.consenso.coordination.service.proto.QueueKind;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/**
 * The behaviour of a client that closes, cancels and gives up requests, while commands are refused or their answers are
 * lost.
 */
class CoordinationClientTest {
    private static final Duration LONG = Duration.ofHours(1);

    private static Optional<String> owner(OneLog log, QueueKind kind, String name) {
        return log.machine.first(new QueueKey(kind, name)).map(QueuedRequest::owner);
    }

    @Test
    void everyCallOnAClosedClientIsAnswered() {
        try (OneLog log = new OneLog()) {
            Coordination client = log.open("a");
            Grant grant = log.await(() -> client.lock("x").acquire(LONG));
            LeaderLatch latch = log.ask(() -> client.leaderLatch("boss"));
            log.await(client::closeAsync);
            log.runLeases(1);
            assertThatThrownBy(() -> log.await(() -> client.lock("x").acquire(LONG)))
                    .hasCauseInstanceOf(CoordinationException.Closed.class);
            assertThatThrownBy(() -> log.await(() -> client.barrier("x", 2).await(LONG)))
                    .hasCauseInstanceOf(CoordinationException.Closed.class);
            log.await(grant::release);
            log.await(latch::resign);
            log.await(client::closeAsync);
            List<Optional<LeaderLatch.Leader>> heard = new ArrayList<>();
            log.run(() -> latch.listen(heard::add));
            assertThat(heard).hasSize(1);
        }
    }

    @SuppressWarnings("unchecked")
    private static <E extends Exception> void throwUndeclared(Exception checked) throws E {
        throw (E) checked;
    }

    @Test
    void aListenerLeavesNeitherAnExceptionNorAnInterruptToTheNext() {
        try (OneLog log = new OneLog()) {
            Coordination client = log.open("a");
            LeaderLatch latch = log.ask(() -> client.leaderLatch("boss"));
            List<Boolean> interrupts = new ArrayList<>();
            log.run(() -> latch.listen(_ -> {
                Thread.currentThread().interrupt();
                CoordinationClientTest.<RuntimeException>throwUndeclared(new InterruptedException());
            }));
            log.run(() ->
                    latch.listen(_ -> interrupts.add(Thread.currentThread().isInterrupted())));
            log.run(latch::campaign);
            log.runLeases(1);
            assertThat(interrupts).containsExactly(false, false);
        }
    }

    @Test
    void bothCallsOfCloseWaitUntilAllIsGivenUp() {
        try (OneLog log = new OneLog()) {
            Coordination client = log.open("a");
            log.await(() -> client.lock("x").acquire(LONG));
            log.run(client::close);
            log.await(client::closeAsync);
            assertThat(owner(log, QueueKind.LOCK, "x")).isEmpty();
        }
    }

    /** The process continues with another client on the same replica, and with the counters of the closed one. */
    @Test
    void grantsOfAClosedClientAreReleasedWhileItsProcessRuns() {
        try (OneLog log = new OneLog()) {
            Coordination first = log.open("a");
            Coordination other = log.open("b");
            Grant grant = log.await(() -> first.lock("x").acquire(LONG));
            log.isRefused = CoordinationCommand::hasLeave;
            log.await(first::closeAsync);
            log.isRefused = _ -> false;
            assertThat(log.ask(grant::isHeld)).isFalse();
            Coordination second = log.open("a");
            log.await(() -> second.lock("y").acquire(LONG));
            CompletableFuture<Grant> waits = log.ask(() -> other.lock("x").acquire(LONG));
            for (int i = 0; i < 20; i++) {
                log.await(() -> first.counter("c").add(1));
                log.runLeases(0.1);
            }
            assertThat(waits).isCompleted();
        }
    }

    @Test
    void aCandidateThatWasRefusedOnceLeadsLater() {
        try (OneLog log = new OneLog(new Limits(256, 1, 10, 10, 100))) {
            Coordination client = log.open("a");
            Grant only = log.await(() -> client.lock("x").acquire(LONG));
            LeaderLatch latch = log.ask(() -> client.leaderLatch("boss"));
            log.run(latch::campaign);
            log.runLeases(1);
            assertThat(log.ask(latch::leadership)).isEmpty();
            log.await(only::release);
            log.runLeases(1);
            assertThat(log.ask(latch::leadership)).isPresent();
        }
    }

    @Test
    void aClosedElectionTakesNoFurtherPart() {
        try (OneLog log = new OneLog()) {
            Coordination client = log.open("a");
            ReplicatedElection mine = log.ask(() -> new ReplicatedElection(client, "boss"));
            log.runLeases(1);
            assertThat(log.ask(mine::current)).isPresent();
            log.run(() -> {
                CompletableFuture<Void> _ = mine.stepDown();
                mine.close();
            });
            log.runLeases(1);
            assertThat(log.ask(mine::current)).isEmpty();
            assertThat(owner(log, QueueKind.LEADER_LATCH, "boss")).isEmpty();
        }
    }

    @Test
    void everyLatchOfTheLeadingProcessNamesTheLeaderUntilTheLeaseIsOver() {
        try (OneLog log = new OneLog()) {
            Coordination client = log.open("a");
            LeaderLatch leads = log.ask(() -> client.leaderLatch("boss"));
            LeaderLatch observes = log.ask(() -> client.leaderLatch("boss"));
            List<Optional<LeaderLatch.Leader>> heard = new ArrayList<>();
            log.run(() -> observes.listen(heard::add));
            log.run(leads::campaign);
            log.runLeases(1);
            Optional<LeaderLatch.Leader> leader = log.ask(leads::leader);
            assertThat(leader).isPresent();
            assertThat(log.ask(observes::leader)).isEqualTo(leader);
            log.isRefused = _ -> true;
            log.runLeases(1.1);
            assertThat(log.ask(leads::leader)).isEmpty();
            assertThat(log.ask(observes::leader)).isEmpty();
            assertThat(heard).containsExactly(Optional.empty(), leader, Optional.empty());
        }
    }

    /** The same happens after a restart, while the lease of the previous run is still valid. */
    @Test
    void aSecondClientOfAProcessDoesNotTakeALeadershipOfTheFirstForItsOwn() {
        try (OneLog log = new OneLog()) {
            Coordination former = log.open("a");
            Coordination current = log.open("a");
            Coordination other = log.open("b");
            log.run(() -> former.leaderLatch("boss").campaign());
            LeaderLatch latch = log.ask(() -> current.leaderLatch("boss"));
            LeaderLatch observes = log.ask(() -> other.leaderLatch("boss"));
            log.runLeases(0.1);
            assertThat(log.ask(observes::leader)).isPresent();
            assertThat(log.ask(latch::leader)).isEmpty();
        }
    }

    @Test
    void aDeadlineMayBeForever() {
        try (OneLog log = new OneLog()) {
            Coordination client = log.open("a");
            assertThat(log.await(() -> client.lock("x").acquire(ChronoUnit.FOREVER.getDuration())))
                    .isNotNull();
        }
    }

    @Test
    void finishedRequestsLeaveNoTimersUntilTheirDeadlines() {
        try (OneLog log = new OneLog()) {
            Coordination client = log.open("a");
            for (int i = 0; i < 200; i++) {
                Duration deadline = LONG.minusMillis(i);
                log.await(log.await(() -> client.lock("x").acquire(deadline))::release);
            }
            assertThat(log.pendingTimers).isLessThan(20);
        }
    }

    @Test
    void requestsGivenUpInAnOutageLeaveOneCommandToRepeat() {
        try (OneLog log = new OneLog()) {
            Coordination client = log.open("a");
            log.isRefused = _ -> true;
            List<CompletableFuture<Grant>> attempts = new ArrayList<>();
            log.run(() -> {
                for (int i = 0; i < 1_000; i++) {
                    attempts.add(client.lock("x").acquire(Duration.ofMillis(10)));
                }
            });
            log.runLeases(1);
            assertThat(attempts).allMatch(CompletableFuture::isDone);
            long before = log.proposals;
            log.runLeases(1);
            assertThat(log.proposals - before).isLessThan(20);
            log.isRefused = _ -> false;
            log.runLeases(1);
            before = log.proposals;
            log.runLeases(1);
            assertThat(log.proposals - before).isZero();
        }
    }

    @Test
    void aReleaseCompletesWhenTheLeaseIsOver() {
        try (OneLog log = new OneLog()) {
            Coordination client = log.open("a");
            Grant grant = log.await(() -> client.lock("x").acquire(LONG));
            log.isRefused = _ -> true;
            CompletableFuture<Void> released = log.ask(grant::release);
            log.runLeases(0.5);
            assertThat(released).isNotDone();
            log.runLeases(0.6);
            assertThat(released).isCompleted();
            assertThat(log.ask(grant::lost)).isNotDone();
        }
    }

    @Test
    void aCancelledRequestGetsNothing() {
        try (OneLog log = new OneLog()) {
            Coordination a = log.open("a");
            Coordination b = log.open("b");
            ReplicatedMutex mutex = new ReplicatedMutex(b, PeerId.of("b"));
            Grant grant = log.await(() -> a.lock("x").acquire(LONG));
            CompletableFuture<MutexGrant> byMutex = log.ask(() -> mutex.acquire("x", LONG));
            CompletableFuture<Grant> timedOut = log.ask(() -> b.lock("x").acquire(LONG));
            log.isRefused = CoordinationCommand::hasEnter;
            CompletableFuture<Optional<Grant>> tried = log.ask(() -> b.lock("x").tryAcquire(LONG));
            CompletableFuture<Long> atBarrier = log.ask(() -> b.barrier("x", 1).await(LONG));
            log.runLeases(0.1);
            log.run(() -> {
                byMutex.cancel(false);
                tried.cancel(false);
                atBarrier.cancel(false);
                // This is what orTimeout does.
                timedOut.completeExceptionally(new java.util.concurrent.TimeoutException());
            });
            log.isRefused = _ -> false;
            log.await(grant::release);
            log.runLeases(1);
            assertThat(owner(log, QueueKind.LOCK, "x")).isEmpty();
            assertThat(owner(log, QueueKind.BARRIER, "x")).isEmpty();
        }
    }

    /** The next request does not have to wait until the cancelled one would have been granted. */
    @Test
    void aCancelledRequestLeavesItsQueueAtOnce() {
        try (OneLog log = new OneLog()) {
            Coordination client = log.open("a");
            ReplicatedMutex mutex = new ReplicatedMutex(client, PeerId.of("a"));
            log.await(() -> client.lock("x").acquire(LONG));
            AtomicInteger left = new AtomicInteger();
            log.isRefused = command -> {
                left.addAndGet(command.getLeave().getPlacesCount());
                return false;
            };
            List<CompletableFuture<?>> waiting = log.ask(() -> List.of(
                    client.lock("x").acquire(LONG),
                    mutex.acquire("x", LONG),
                    client.barrier("x", 2).await(LONG)));
            log.runLeases(0.1);
            assertThat(left).hasValue(0);
            log.run(() -> waiting.forEach(each -> each.cancel(false)));
            log.runLeases(0.1);
            assertThat(left).hasValue(3);
        }
    }

    /** The request is cancelled while the grant is in transit. */
    @Test
    void aGrantThatCannotBeDeliveredIsReleased() {
        try (OneLog log = new OneLog()) {
            Coordination client = log.open("a");
            ReplicatedMutex mutex = new ReplicatedMutex(client, PeerId.of("a"));
            for (int micros = 0; micros < 2_000; micros += 100) {
                CompletableFuture<Optional<Grant>> tried =
                        log.ask(() -> client.lock("x").tryAcquire(LONG));
                CompletableFuture<MutexGrant> byMutex = log.ask(() -> mutex.acquire("y", LONG));
                log.simulation.run(Duration.ofNanos(TimeUnit.MICROSECONDS.toNanos(micros)));
                boolean isCancelled = log.ask(() -> tried.cancel(false));
                boolean isMutexCancelled = log.ask(() -> byMutex.cancel(false));
                log.runLeases(0.1);
                assertThat(owner(log, QueueKind.LOCK, "x").isEmpty()).isEqualTo(isCancelled);
                assertThat(owner(log, QueueKind.LOCK, "y").isEmpty()).isEqualTo(isMutexCancelled);
                if (!isCancelled) {
                    log.await(tried.join().orElseThrow()::release);
                }
                if (!isMutexCancelled) {
                    log.await(() -> mutex.release(byMutex.join()));
                }
            }
        }
    }

    /** Another thread cancels the request while the grant is delivered. */
    @Test
    void aGrantIsReleasedWhenTheCallerCancelsAtTheSameTime() {
        try (OneLog log = new OneLog()) {
            Coordination client = log.open("a");
            Grant grant = log.await(() -> client.lock("x").acquire(LONG));
            CompletableFuture<Grant> acquired = new CompletableFuture<>();
            List<CompletableFuture<Long>> tried = new ArrayList<>();
            tried.add(client.client().derive(acquired, (_, _) -> {
                tried.getFirst().cancel(false);
                return 0L;
            }));
            log.run(() -> acquired.complete(grant));
            log.runLeases(0.1);
            assertThat(owner(log, QueueKind.LOCK, "x")).isEmpty();
        }
    }

    /** The grant arrives during the cancellation: the callback of the caller runs before that of the mutex. */
    @Test
    void aMutexReleasesAGrantThatCrossesACancellation() {
        try (OneLog log = new OneLog()) {
            Coordination client = log.open("a");
            ReplicatedMutex mutex = new ReplicatedMutex(client, PeerId.of("a"));
            CompletableFuture<MutexGrant> acquired = log.ask(() -> mutex.acquire("x", LONG));
            CompletableFuture<MutexGrant> _ = acquired.whenComplete((_, _) -> log.runLeases(0.1));
            assertThat(acquired.cancel(false)).isTrue();
            log.runLeases(0.1);
            assertThat(owner(log, QueueKind.LOCK, "x")).isEmpty();
        }
    }

    /** The queue of pending commands is full for most of a lease. */
    @Test
    void aRefusedSignOfLifeIsRepeatedSoon() {
        try (OneLog log = new OneLog()) {
            Coordination client = log.open("a");
            Grant grant = log.await(() -> client.lock("x").acquire(LONG));
            for (int i = 0; i < 10; i++) {
                log.isRefused = _ -> true;
                log.runLeases(0.6);
                log.isRefused = _ -> false;
                log.runLeases(0.02);
                assertThat(log.ask(grant::isHeld)).isTrue();
            }
        }
    }

    /** The other processes may count from the time when the command was applied, even if the answer arrives late. */
    @Test
    void aLeaseCountsFromBeforeTheCommandWasProposed() {
        try (OneLog log = new OneLog()) {
            Coordination client = log.open("a");
            log.roundTrip = OneLog.LEASE.multipliedBy(9).dividedBy(10);
            log.isRefused = CoordinationCommand::hasKeepAlive;
            Grant grant = log.await(() -> client.lock("x").acquire(LONG));
            assertThat(log.ask(grant::isHeld)).isTrue();
            log.runLeases(0.2);
            assertThat(log.ask(grant::isHeld)).isFalse();
        }
    }

    @Test
    void aRefusedKeepAliveIsRepeatedBeforeTheNextOneIsDue() {
        try (OneLog log = new OneLog()) {
            Coordination client = log.open("a");
            Grant grant = log.await(() -> client.lock("x").acquire(LONG));
            log.isRefused = CoordinationCommand::hasKeepAlive;
            log.runLeases(0.8);
            log.isRefused = _ -> false;
            log.runLeases(0.5);
            assertThat(log.ask(grant::isHeld)).isTrue();
        }
    }

    @Test
    void everyAnsweredCommandIsASignOfLife() {
        try (OneLog log = new OneLog()) {
            Coordination client = log.open("a");
            Coordination other = log.open("b");
            Grant grant = log.await(() -> client.lock("x").acquire(LONG));
            CompletableFuture<Grant> waits = log.ask(() -> other.lock("x").acquire(LONG));
            log.isRefused = command -> command.hasKeepAlive() && waits.isDone();
            log.runLeases(0.1);
            log.isRefused = CoordinationCommand::hasKeepAlive;
            for (int i = 0; i < 20; i++) {
                log.await(() -> client.counter("c").add(1));
                log.await(() -> other.counter("c").add(1));
                log.runLeases(0.3);
                assertThat(log.ask(grant::isHeld)).isTrue();
            }
            assertThat(waits).isNotDone();
        }
    }

    /** The replica never applies the log entries with these events. */
    @Test
    void aClientLearnsWhatHappenedWhileASnapshotTookThePlaceOfTheLog() {
        try (OneLog log = new OneLog()) {
            Coordination a = log.open("a");
            Coordination b = log.open("b");
            Grant grant = log.await(() -> a.lock("x").acquire(LONG));
            CompletableFuture<Grant> waits = log.ask(() -> b.lock("x").acquire(LONG));
            log.runLeases(0.1);
            RequestId held = log.machine
                    .first(new QueueKey(QueueKind.LOCK, "x"))
                    .orElseThrow()
                    .id();
            log.run(() -> log.jumpOver(Commands.leave(held.client(), QueueKind.LOCK, "x", held.number())));
            log.simulation.run(Duration.ofMillis(10));
            assertThat(log.ask(grant::isHeld)).isFalse();
            assertThat(waits).isCompleted();
        }
    }

    /**
     * The lease expired in the part of the log that the replica has not applied. The answer still says that the request
     * waits.
     */
    @Test
    void aRequestThatIsGoneWhenItsAnswerComesIsMadeAgain() {
        try (OneLog log = new OneLog()) {
            Coordination a = log.open("a");
            Coordination b = log.open("b");
            Grant grant = log.await(() -> a.lock("x").acquire(LONG));
            List<Enter> sent = new ArrayList<>();
            log.isRefused = command -> command.hasEnter() && !sent.add(command.getEnter());
            log.answerDelay = Duration.ofMillis(20);
            CompletableFuture<Grant> waits = log.ask(() -> b.lock("x").acquire(LONG));
            log.simulation.run(Duration.ofMillis(5));
            RequestId gone = RequestId.of(sent.getFirst().getRequest());
            log.run(() -> log.jumpOver(Commands.leave(gone.client(), QueueKind.LOCK, "x", gone.number())));
            log.runLeases(0.1);
            log.await(grant::release);
            log.runLeases(0.1);
            assertThat(waits).isCompleted();
        }
    }

    /** Requests the lock twice with an unknown outcome, and returns the command. The group grants the first copy. */
    private static CoordinationCommand grantFirstCopy(OneLog log, Runnable acquire) {
        List<CoordinationCommand> sent = new ArrayList<>();
        log.refusal = new ConsensusException.OutcomeUnknown("delayed by the test");
        log.isRefused = sent::add;
        log.run(acquire);
        log.simulation.runUntil(() -> sent.size() == 2, OneLog.LEASE);
        log.run(() -> log.jumpOver(sent.get(0)));
        log.runLeases(0.01);
        return sent.get(1);
    }

    /** In missed events, the lease expires, client 7 takes the lock, and the second copy of the request waits for it. */
    private static void queueSecondCopy(OneLog log, CoordinationCommand copy) {
        log.run(() -> log.jumpOver(
                Commands.expire(copy.getClient(), Long.MAX_VALUE),
                Commands.enter(7, QueueKind.LOCK, "x", 1, 1, 1),
                copy));
        log.isRefused = _ -> false;
        log.runLeases(0.1);
    }

    @Test
    void aGrantThatExpiredBeforeItsDeliveryComesAgainIfACopyOfTheRequestWaits() {
        try (OneLog log = new OneLog()) {
            FencedLock lock = log.open("a").lock("x");
            List<CompletableFuture<Grant>> waits = new ArrayList<>();
            queueSecondCopy(log, grantFirstCopy(log, () -> waits.add(lock.acquire(LONG))));
            assertThat(waits.getFirst()).isNotDone();

            log.runLeases(2);

            assertThat(waits.getFirst()).isCompleted();
        }
    }

    /** A paused process may renew its lease before it notices that it had ended. Then only the state tells the loss. */
    @Test
    void aGrantThatExpiredIsLostAlsoIfACopyOfTheRequestWaits() {
        try (OneLog log = new OneLog()) {
            Coordination client = log.open("a");
            log.await(() -> client.counter("renews the lease").add(1));
            List<CompletableFuture<Grant>> waits = new ArrayList<>();
            CoordinationCommand copy =
                    grantFirstCopy(log, () -> waits.add(client.lock("x").acquire(LONG)));
            Grant grant = log.await(() -> waits.getFirst());

            queueSecondCopy(log, copy);

            assertThat(owner(log, QueueKind.LOCK, "x")).contains("owner 1");
            assertThat(log.ask(grant::isHeld)).isFalse();
            assertThat(grant.lost()).isCompleted();
        }
    }

    /** For example, {@code substring} has cut the name. */
    @Test
    void aNameWithHalfACharacterWorksLikeAnyOther() {
        try (OneLog log = new OneLog()) {
            String name = "cut \uD83D";
            Coordination client = log.open("a");
            List<MapChange> changes = new ArrayList<>();
            log.run(() -> client.map(name).watch(name, new MapWatcher() {
                @Override
                public void onChange(MapChange change) {
                    changes.add(change);
                }

                @Override
                public void onMissedChanges() {}
            }));
            log.await(() -> client.map(name).put(name, Bytes.EMPTY));
            log.await(() -> client.lock(name).acquire(LONG));
            log.await(() -> client.readWriteLock(name).write().acquire(LONG));
            log.proposals = 0;

            var _ = log.ask(() -> client.lock(name).acquire(LONG));
            var _ = log.ask(() -> client.readWriteLock(name).read().acquire(LONG));
            log.runLeases(0.1);

            assertThat(log.proposals).isEqualTo(2);
            assertThat(changes).hasSize(1);
        }
    }

    @Test
    void aProcessThatOftenMissesEventsExpiresASilentClient() {
        try (OneLog log = new OneLog()) {
            Coordination client = log.open("a");
            log.run(() -> log.jumpOver(Commands.enter(7, QueueKind.LOCK, "x", 1, 1, 1)));
            CompletableFuture<Grant> waits = log.ask(() -> client.lock("x").acquire(LONG));
            for (int i = 0; i < 10; i++) {
                log.runLeases(0.1);
                log.run(() -> log.jumpOver(Commands.add("counter", 1)));
            }
            assertThat(waits).isCompleted();
        }
    }

    @Test
    void aClientThatWentWhileEventsWereMissedIsExpiredOnlyOnce() {
        try (OneLog log = new OneLog()) {
            log.open("a");
            log.run(() -> log.jumpOver(Commands.enter(7, QueueKind.LOCK, "x", 1, 1, 1)));
            log.run(() -> log.jumpOver(Commands.leave(7, QueueKind.LOCK, "x", 1)));
            log.runLeases(10);
            assertThat(log.proposals).isEqualTo(1);
        }
    }

    /** All parties arrived, but the answer did not arrive before the deadline. */
    @Test
    void aPartyThatPassedABarrierSucceedsAfterItsDeadline() {
        try (OneLog log = new OneLog()) {
            Coordination a = log.open("a");
            Coordination b = log.open("b");
            log.isUnanswered = CoordinationCommand::hasEnter;
            CompletableFuture<Long> one = log.ask(() -> a.barrier("x", 2).await(Duration.ofNanos(2_100_000)));
            log.simulation.run(Duration.ofMillis(1));
            CompletableFuture<Long> two = log.ask(() -> b.barrier("x", 2).await(LONG));
            log.runLeases(1);
            assertThat(one).isCompleted();
            assertThat(two).isCompletedWithValue(one.join());
        }
    }

    @Test
    void aPartyWithAnUnknownOutcomeReportsIt() {
        try (OneLog log = new OneLog()) {
            Coordination client = log.open("a");
            log.run(() -> {
                CompletableFuture<Long> _ = client.barrier("x", 2).await(LONG);
            });
            log.runLeases(0.1);
            CompletableFuture<Long> party = log.ask(() -> client.barrier("y", 2).await(Duration.ofSeconds(1)));
            log.simulation.run(Duration.ofMillis(500));
            log.isRefused = _ -> true;
            log.runLeases(2);
            assertThat(party).isCompletedExceptionally();
            assertThatThrownBy(party::join).hasCauseInstanceOf(ConsensusException.OutcomeUnknown.class);
        }
    }

    @Test
    void aRequestThatWaitsFailsWhenItsReplicaStops() {
        try (OneLog log = new OneLog()) {
            Coordination client = log.open("a");
            log.await(() -> client.lock("x").acquire(LONG));
            CompletableFuture<Grant> waits = log.ask(() -> client.lock("x").acquire(LONG));
            log.runLeases(0.1);
            log.refusal = new ConsensusException.Halted("stopped by the test");
            log.isRefused = _ -> true;
            log.runLeases(1);
            assertThatThrownBy(waits::join).hasCauseInstanceOf(ConsensusException.Halted.class);
        }
    }
}

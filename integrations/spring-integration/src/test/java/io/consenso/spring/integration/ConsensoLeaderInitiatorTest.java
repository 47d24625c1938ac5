// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.spring.integration;

import static io.consenso.tests.fixtures.RealGroup.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.consenso.coordination.service.Coordination;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.integration.leader.AbstractCandidate;
import org.springframework.integration.leader.Context;
import org.springframework.integration.leader.event.AbstractLeaderEvent;

class ConsensoLeaderInitiatorTest extends OnRealGroup {
    private static final List<String> ONE_TERM = List.of("OnGrantedEvent", "granted", "revoked", "OnRevokedEvent");

    private final List<Recorder> recorders = new ArrayList<>();

    private interface Callback {
        void run(Context context) throws InterruptedException;
    }

    private static final class Recorder extends AbstractCandidate {
        final List<String> calls = new CopyOnWriteArrayList<>();
        final ConsensoLeaderInitiator initiator;
        volatile Callback whenGranted = _ -> {};
        volatile Runnable whenRevoked = () -> {};
        volatile Runnable whenPublished = () -> {};
        volatile Context latest;

        Recorder(Coordination coordination) {
            super(null, "role");
            initiator = new ConsensoLeaderInitiator(coordination, this);
            initiator.setApplicationEventPublisher(event -> {
                if (((AbstractLeaderEvent) event).getRole().equals("role")) {
                    calls.add(event.getClass().getSimpleName());
                }
                whenPublished.run();
            });
        }

        @Override
        public void onGranted(Context context) throws InterruptedException {
            latest = context;
            calls.add("granted");
            whenGranted.run(context);
        }

        @Override
        public void onRevoked(Context context) {
            calls.add(context.isLeader() || Thread.currentThread().isInterrupted() ? "revoked badly" : "revoked");
            whenRevoked.run();
        }

        void awaitCalls(int count) throws InterruptedException {
            await(() -> calls.size() >= count);
        }

        void startAndLead() throws InterruptedException {
            initiator.start();
            awaitCalls(2);
        }
    }

    private Recorder candidate(Coordination coordination) {
        Recorder recorder = new Recorder(coordination);
        recorders.add(recorder);
        return recorder;
    }

    private static void awaitWaiting(int candidates) throws InterruptedException {
        await(() -> group.election("role").getWaitingCount() == candidates);
    }

    /** Takes a lock. The group has then seen the earlier requests of this client. */
    private static void awaitLock(Coordination coordination) throws InterruptedException {
        await(new ConsensoLockRegistry(coordination).obtain("progress")::tryLock);
    }

    @AfterEach
    void stopAll() throws InterruptedException {
        recorders.forEach(recorder -> recorder.initiator.stop());
        await(() -> Thread.getAllStackTraces().keySet().stream()
                .noneMatch(thread -> thread.getName().equals("consenso-leader-role")));
    }

    @Test
    void aStoppedLeaderHandsOverAndCanStartAgain() throws Exception {
        Recorder first = candidate(group.member(0));
        Recorder second = candidate(group.remote());
        first.startAndLead();
        long token = first.initiator.token().orElseThrow();
        second.initiator.start();
        second.initiator.getContext().yield();
        assertThat(first.initiator.getContext().isLeader()).isTrue();
        assertThat(second.initiator.getContext().isLeader()).isFalse();

        first.initiator.stop();
        assertThat(first.calls).isEqualTo(ONE_TERM);
        assertThat(first.initiator.isRunning()).isFalse();
        assertThat(first.initiator.token()).isEmpty();
        second.awaitCalls(2);
        assertThat(second.initiator.token().orElseThrow()).isGreaterThan(token);

        first.initiator.start();
        second.initiator.stop();
        first.awaitCalls(6);
    }

    @Test
    void aCandidateThatNeverLedGetsNoCallbacks() throws Exception {
        candidate(group.member(0)).startAndLead();
        Recorder second = candidate(group.member(1));
        for (int i = 0; i < 20; i++) {
            second.initiator.start();
            if (i % 2 == 1) {
                awaitWaiting(1);
            }
            second.initiator.stop();
            awaitWaiting(0);
        }
        assertThat(second.calls).isEmpty();
    }

    @Test
    void theNextLeaderWaitsUntilTheYieldingOneHasStoppedItsWork() throws Exception {
        Coordination coordination = group.member(0);
        Recorder first = candidate(coordination);
        Recorder second = candidate(group.member(1));
        CompletableFuture<Void> workStopped = new CompletableFuture<>();
        first.whenRevoked = workStopped::join;
        first.startAndLead();
        second.initiator.start();
        awaitWaiting(1);
        var before = group.election("role");
        Context yielded = first.latest;

        yielded.yield();
        assertThat(yielded.isLeader()).isFalse();
        first.awaitCalls(3);
        awaitLock(coordination);
        assertThat(group.election("role")).isEqualTo(before);
        assertThat(second.calls).isEmpty();
        workStopped.complete(null);
        second.awaitCalls(2);

        second.initiator.getContext().yield();
        second.awaitCalls(4);
        // Both pause for a second before they campaign again, so either could win.
        second.initiator.stop();
        first.awaitCalls(6);
        yielded.yield();
        assertThat(yielded.isLeader()).isFalse();
        assertThat(first.latest.isLeader()).isTrue();
    }

    @Test
    @Tag("long")
    void aBlockingCandidateKeepsItsLeaseAndIsInterruptedWhenItIsCutOff() throws Exception {
        int leader = group.leader();
        Recorder first = candidate(group.memberWithShortLease(leader));
        Recorder second = candidate(group.member((leader + 1) % 3));
        CompletableFuture<Boolean> wereTwoLeaders = new CompletableFuture<>();
        first.whenGranted = _ -> new CountDownLatch(1).await();
        second.whenGranted = _ -> wereTwoLeaders.complete(first.latest.isLeader());
        first.startAndLead();
        second.initiator.start();
        // A lease of the same length begins later, and ends because it is not renewed.
        int third = (leader + 2) % 3;
        awaitLock(group.memberWithShortLease(third));
        group.cutOff(third);
        awaitLock(group.member(leader));
        group.heal();
        assertThat(first.calls).hasSize(2);

        group.cutOff(leader);
        assertThat(wereTwoLeaders.get()).isFalse();
        first.awaitCalls(4);
        assertThat(first.calls).isEqualTo(ONE_TERM);

        group.heal();
        second.initiator.stop();
        first.awaitCalls(6);
    }

    @Test
    void aCandidateThatHangsAfterALostLeaseIsNotElectedAgain() throws Exception {
        Coordination coordination = group.memberWithShortLease(0);
        Recorder first = candidate(coordination);
        CompletableFuture<Void> hang = new CompletableFuture<>();
        first.whenRevoked = hang::join;
        first.startAndLead();
        group.cutOff(0);
        first.awaitCalls(3);
        group.heal();
        awaitLock(coordination);
        await(() -> group.election("role").getGrantedCount() == 0);
        candidate(group.member(1)).startAndLead();
        hang.complete(null);
    }

    @Test
    void theLeadershipOutlastsAChangeOfTheLeaderOfTheGroup() throws Exception {
        int leader = group.leader();
        Coordination coordination = group.member((leader + 1) % 3);
        Recorder first = candidate(coordination);
        first.startAndLead();
        group.cutOff(leader);
        awaitLock(coordination);
        assertThat(first.latest.isLeader()).isTrue();
        assertThat(first.calls).hasSize(2);
    }

    @Test
    void aCandidateThatFailsYieldsAndOtherFailuresChangeNothing() throws Exception {
        Recorder first = candidate(group.member(0));
        Runnable failure = () -> {
            throw new IllegalStateException("expected by the test");
        };
        first.whenRevoked = failure;
        first.whenPublished = failure;
        first.whenGranted = _ -> {
            first.whenGranted = _ -> {};
            failure.run();
        };
        first.initiator.start();
        first.awaitCalls(6);
        assertThat(first.calls.subList(0, 4)).isEqualTo(ONE_TERM);
        assertThat(first.latest.isLeader()).isTrue();
    }

    @Test
    void aCandidateDoesNotBeginIfTheLeadershipEndsWhileListenersRun() throws Exception {
        Recorder first = candidate(group.member(0));
        first.whenPublished = first.initiator::stop;
        first.initiator.start();
        first.awaitCalls(2);
        assertThat(first.calls).containsExactly("OnGrantedEvent", "OnRevokedEvent");
    }

    @Test
    void aCallbackMayRestartItsInitiator() throws Exception {
        Recorder first = candidate(group.member(0));
        first.whenGranted = _ -> {
            first.whenGranted = _ -> {};
            first.initiator.stop();
            first.initiator.start();
        };
        first.initiator.start();
        first.awaitCalls(6);
        assertThat(first.calls.subList(0, 4)).isEqualTo(ONE_TERM);
    }

    @Test
    @Tag("long")
    void stopHandsOverAlthoughACallbackHangs() throws Exception {
        Recorder first = candidate(group.member(0));
        CompletableFuture<Void> hang = new CompletableFuture<>();
        first.whenRevoked = hang::join;
        first.startAndLead();
        first.initiator.stop();
        candidate(group.member(1)).startAndLead();
        hang.complete(null);
    }

    @Test
    void closingTheClientRevokes() throws Exception {
        Coordination coordination = group.member(0);
        Recorder first = candidate(coordination);
        first.startAndLead();
        coordination.close();
        first.awaitCalls(4);
        assertThat(first.calls).isEqualTo(ONE_TERM);
    }

    @Test
    void refusesARoleThatTheGroupWouldRefuse() {
        for (String role : List.of(" ", "x".repeat(257))) {
            assertThatIllegalArgumentException().isThrownBy(() -> new ConsensoLeaderInitiator(group.member(0), role));
        }
    }
}

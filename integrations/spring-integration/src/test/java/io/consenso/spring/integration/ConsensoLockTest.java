// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.spring.integration;

import static io.consenso.tests.fixtures.RealGroup.await;
import static java.util.concurrent.TimeUnit.DAYS;
import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.MINUTES;
import static java.util.concurrent.TimeUnit.NANOSECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.consenso.coordination.service.Coordination;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.ConcurrentModificationException;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.dao.CannotAcquireLockException;

@SuppressWarnings("LockNotBeforeTry")
class ConsensoLockTest extends OnRealGroup {
    private final ConsensoLockRegistry here = new ConsensoLockRegistry(group.member(0));
    private final ConsensoLockRegistry there = new ConsensoLockRegistry(group.member(1));
    private final ConsensoLock lock = here.obtain("key");
    private final ConsensoLock rival = there.obtain("key");

    private static long tokenOfOneTurn(ConsensoLock lock) throws InterruptedException {
        lock.lockInterruptibly();
        try {
            return lock.token();
        } finally {
            lock.unlock();
        }
    }

    @Test
    void isReentrantThroughEveryMethodAndObject() throws InterruptedException {
        lock.lock();
        long token = lock.token();
        here.obtain("key").lockInterruptibly();
        assertThat(lock.tryLock()).isTrue();
        assertThat(lock.tryLock(0, DAYS)).isTrue();
        assertThat(lock.token()).isEqualTo(token);
        for (int i = 0; i < 4; i++) {
            assertThat(rival.tryLock()).isFalse();
            here.obtain("key").unlock();
        }
        assertThat(lock.isHeldByCurrentThread()).isFalse();
        assertThat(rival.tryLock()).isTrue();
        assertThat(rival.token()).isGreaterThan(token);
    }

    @Test
    void belongsToOneThread() throws Exception {
        assertThatThrownBy(lock::unlock).isInstanceOf(IllegalMonitorStateException.class);
        lock.lock();
        Background.start(() -> {
                    assertThat(lock.tryLock()).isFalse();
                    assertThat(lock.tryLock(10, MILLISECONDS)).isFalse();
                    assertThat(lock.isHeldByCurrentThread()).isFalse();
                    assertThatThrownBy(lock::token).isInstanceOf(IllegalMonitorStateException.class);
                    return assertThatThrownBy(lock::unlock).isInstanceOf(IllegalMonitorStateException.class);
                })
                .get();
        assertThat(lock.isHeldByCurrentThread()).isTrue();
        assertThatThrownBy(lock::newCondition).isInstanceOf(UnsupportedOperationException.class);
    }

    @Test
    void threadsOfMembersAndRemoteClientsTakeTurnsWithRisingTokens() throws Exception {
        List<ConsensoLockRegistry> registries = List.of(here, there, new ConsensoLockRegistry(group.remote()));
        List<Long> tokens = Collections.synchronizedList(new ArrayList<>());
        AtomicInteger inside = new AtomicInteger();
        List<Background<?>> threads = new ArrayList<>();
        for (int i = 0; i < 6; i++) {
            ConsensoLockRegistry registry = registries.get(i % 3);
            threads.add(Background.start(() -> {
                for (int turn = 0; turn < 15; turn++) {
                    registry.executeLocked("key", () -> {
                        assertThat(inside.incrementAndGet()).isOne();
                        Thread.sleep(2);
                        tokens.add(registry.obtain("key").token());
                        inside.decrementAndGet();
                    });
                }
                return null;
            }));
        }
        for (Background<?> thread : threads) {
            thread.get();
        }
        assertThat(tokens).hasSize(90).isSorted().doesNotHaveDuplicates();
        assertThat(registries).allMatch(registry -> registry.locksInUse() == 0);
    }

    @Test
    void aShortWaitGetsAFreeLockAndLeavesNoRequestForAHeldOne() throws InterruptedException {
        assertThat(lock.tryLock(1, NANOSECONDS)).isTrue();
        assertThat(rival.tryLock(Long.MIN_VALUE, DAYS)).isFalse();
        assertThat(rival.tryLock(300, MILLISECONDS)).isFalse();
        assertThat(there.locksInUse()).isZero();
        lock.unlock();
        assertThat(lock.tryLock(Long.MAX_VALUE, DAYS)).isTrue();
    }

    @Test
    void anInterruptWithdrawsTheRequestOfAnotherProcessOrThread() throws Exception {
        lock.lock();
        for (ConsensoLock waiting : List.of(rival, lock)) {
            Background<Long> waiter = Background.start(() -> tokenOfOneTurn(waiting));
            waiter.awaitWaiting();
            waiter.thread.interrupt();
            assertThatThrownBy(waiter::get).hasCauseInstanceOf(InterruptedException.class);
        }
        lock.unlock();
        assertThat(here.locksInUse() + there.locksInUse()).isZero();
        assertThat(lock.tryLock(2, MINUTES)).isTrue();
    }

    @Test
    void onlyTheInterruptibleMethodsHeedAnInterrupt() throws Exception {
        Thread.currentThread().interrupt();
        assertThat(lock.tryLock()).isTrue();
        lock.unlock();
        assertThatThrownBy(lock::lockInterruptibly).isInstanceOf(InterruptedException.class);

        assertThat(rival.tryLock()).isTrue();
        Background<Boolean> waiter = Background.start(() -> {
            lock.lock();
            return lock.isHeldByCurrentThread() && Thread.interrupted();
        });
        waiter.awaitWaiting();
        waiter.thread.interrupt();
        rival.unlock();
        assertThat(waiter.get()).isTrue();
    }

    @Test
    @Tag("long")
    void aHolderThatIsCutOffLearnsItsLossAndCanLockAgain() throws Exception {
        ConsensoLockRegistry registry = new ConsensoLockRegistry(group.memberWithShortLease(2));
        ConsensoLock lost = registry.obtain("key");
        lost.lock();
        lost.lock();
        group.cutOff(2);

        long next = tokenOfOneTurn(rival);
        assertThat(lost.isHeldByCurrentThread()).isFalse();
        assertThat(lost.token()).isLessThan(next);
        assertThatThrownBy(lost::tryLock).isInstanceOf(CannotAcquireLockException.class);
        assertThatThrownBy(lost::unlock).isInstanceOf(ConcurrentModificationException.class);
        assertThatThrownBy(lost::unlock).isInstanceOf(ConcurrentModificationException.class);
        assertThat(registry.locksInUse()).isZero();
        assertThat(lost.tryLock()).as("without an answer").isFalse();

        group.heal();
        assertThat(tokenOfOneTurn(lost)).isGreaterThan(next);
    }

    @Test
    void aLockOutlastsAChangeOfTheLeader() throws Exception {
        int leader = group.leader();
        ConsensoLock held = new ConsensoLockRegistry(group.member((leader + 1) % 3)).obtain("key");
        ConsensoLockRegistry other = new ConsensoLockRegistry(group.member((leader + 2) % 3));
        held.lock();
        group.cutOff(leader);

        await(other.obtain("progress")::tryLock);
        assertThat(other.obtain("key").tryLock()).isFalse();
        long token = held.token();
        held.unlock();
        assertThat(tokenOfOneTurn(other.obtain("key"))).isGreaterThan(token);
    }

    @Test
    void closingTheClientEndsHoldersAndWaiters() throws Exception {
        Coordination coordination = group.member(2);
        ConsensoLockRegistry registry = new ConsensoLockRegistry(coordination);
        lock.lock();
        registry.obtain("other").lock();
        Background<Long> waiter = Background.start(() -> tokenOfOneTurn(registry.obtain("key")));
        waiter.awaitWaiting();

        coordination.closeAsync().get();
        assertThatThrownBy(waiter::get).hasCauseInstanceOf(CannotAcquireLockException.class);
        assertThatThrownBy(registry.obtain("other")::unlock).isInstanceOf(ConcurrentModificationException.class);
        assertThatThrownBy(registry.obtain("other")::lock).hasMessageContaining("closed");
        assertThat(registry.locksInUse()).isZero();
    }

    @Test
    void aKeyNamesTheSameLockInEveryProcess() throws Exception {
        String path = "/folder".repeat(100);
        for (Object key : List.of(7L, new UUID(1, 2), DAYS, "", "x".repeat(256), path + 1, path + 2)) {
            assertThat(here.obtain(key).tryLock()).isTrue();
            assertThat(there.obtain(key).tryLock()).isFalse();
            assertThat(here.obtain(key)).isEqualTo(here.obtain(key)).isNotEqualTo(there.obtain(key));
        }
        assertThat(group.member(2).lock("7").tryAcquire(Duration.ofMinutes(1)).get())
                .isEmpty();
        // Released builds use this name for both keys, so a rolling upgrade needs it for both.
        String hashed = "sha256:366c984ddc8ad95e4ce6d1faa68505edbfe8a7839caa2457c37be03189467a1c";
        assertThat(here.obtain(hashed)).isEqualTo(here.obtain(path + 1)).hasToString("the lock '" + hashed + "'");
        assertThatIllegalArgumentException().isThrownBy(() -> here.obtain(new int[0]));
    }
}

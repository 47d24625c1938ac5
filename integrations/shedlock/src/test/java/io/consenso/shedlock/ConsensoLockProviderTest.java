// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.shedlock;

import static java.time.Duration.ZERO;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.consenso.Bytes;
import io.consenso.Command;
import io.consenso.ConsensusException;
import io.consenso.EventPosition;
import io.consenso.FeedEvent;
import io.consenso.FeedHandler;
import io.consenso.GroupCalls;
import io.consenso.GroupPosition;
import io.consenso.ReadMode;
import io.consenso.spi.Host;
import io.consenso.testkit.simulation.ForwardingHost;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Flow;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import net.javacrumbs.shedlock.core.DefaultLockingTaskExecutor;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.LockExtender;
import net.javacrumbs.shedlock.core.SimpleLock;
import net.javacrumbs.shedlock.support.KeepAliveLockProvider;
import net.javacrumbs.shedlock.support.LockException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

/** Runs providers on one state machine in virtual time. A test scripts the fate of the next commands. */
class ConsensoLockProviderTest {
    private final ConsensusException noLeader = new ConsensusException.NotLeader("no leader", Optional.empty());

    private final ShedLockMachine machine = new ShedLockMachine();
    private final Queue<Function<Bytes, CompletableFuture<Bytes>>> script = new ArrayDeque<>();
    private final Queue<Runnable> paused = new ArrayDeque<>();
    private final Logger logger = (Logger) LoggerFactory.getLogger(ConsensoLockProvider.class);
    private final ListAppender<ILoggingEvent> log = new ListAppender<>();
    private final ConsensoLockProvider provider = provider(0);
    private long now = 1_700_000_000_000L;

    @BeforeEach
    void listen() {
        log.start();
        logger.addAppender(log);
        logger.setAdditive(false);
    }

    @AfterEach
    void stopListening() {
        logger.detachAppender(log);
        logger.setAdditive(true);
        assertThat(Thread.interrupted()).isFalse();
        assertThat(script).isEmpty();
    }

    private ConsensoLockProvider provider(long clockAheadMillis) {
        Host host = new ForwardingHost(Host.system()) {
            @Override
            public long nanoTime() {
                return TimeUnit.MILLISECONDS.toNanos(now);
            }

            @Override
            public long wallMillis() {
                return now + clockAheadMillis;
            }

            // The script is for one thread. KeepAliveTest runs the provider's own extensions.
            @Override
            public Lane lane(String name) {
                Lane lane = super.lane(name);
                lane.close();
                return lane;
            }

            @Override
            public void await(CompletableFuture<?> future, long nanosMax) {
                now += future.isDone() ? 0 : TimeUnit.NANOSECONDS.toMillis(nanosMax);
            }

            @Override
            public void awaitUninterruptibly(CompletableFuture<?> future, long nanosMax) {
                await(future, nanosMax);
            }
        };
        return new ConsensoLockProvider(new ScriptedGroup(), host, paused::add);
    }

    private final class ScriptedGroup implements GroupCalls {
        @Override
        public CompletableFuture<Bytes> propose(Bytes command) {
            return script.isEmpty() ? applied(command) : script.remove().apply(command);
        }

        @Override
        public CompletableFuture<Bytes> query(Bytes query, ReadMode mode) {
            throw new UnsupportedOperationException();
        }

        @Override
        public Flow.Publisher<FeedEvent<Bytes>> events(EventPosition from) {
            throw new UnsupportedOperationException();
        }

        @Override
        public CompletableFuture<Bytes> propose(Bytes command, int version) {
            throw new UnsupportedOperationException();
        }

        @Override
        public void consume(String name, FeedHandler<Bytes> handler) {
            throw new UnsupportedOperationException();
        }

        @Override
        public GroupPosition position() {
            return GroupPosition.ZERO;
        }

        @Override
        public CompletableFuture<EventPosition> feedEnd() {
            throw new UnsupportedOperationException();
        }
    }

    private CompletableFuture<Bytes> applied(Bytes command) {
        return completedFuture(machine.apply(new Command(1, 0, now, 0, command)));
    }

    private void beforeNextCommand(Runnable action) {
        script.add(command -> {
            action.run();
            return applied(command);
        });
    }

    private void beforeNextReply(Runnable action) {
        script.add(command -> {
            CompletableFuture<Bytes> reply = applied(command);
            action.run();
            return reply;
        });
    }

    private void failNext(ConsensusException failure) {
        script.add(_ -> failedFuture(failure));
    }

    private static LockConfiguration job(Duration atMost, Duration atLeast) {
        return new LockConfiguration(Instant.now(), "job", atMost, atLeast);
    }

    private Optional<SimpleLock> lock(int seconds) {
        return provider.lock(job(ofSeconds(seconds), ZERO));
    }

    private long millisLeft() {
        return Math.max(0, machine.query(Bytes.ofUtf8("job")).toLong() - now);
    }

    private List<String> warnings() {
        return log.list.stream().map(ILoggingEvent::getFormattedMessage).toList();
    }

    @Test
    void aReplyAfterTheEndOfTheLockDoesNotRunTheJobBesideTheNextHolder() {
        beforeNextReply(() -> {
            now += 3_000;
            assertThat(lock(2)).isPresent();
        });
        assertThat(lock(2)).isEmpty();
        assertThat(millisLeft()).isEqualTo(2_000);
    }

    @Test
    void aReplyAfterTheEndOfTheLockDoesNotRunTheJobAfterTheNextHolder() {
        beforeNextReply(() -> {
            now += 3_000;
            lock(2).orElseThrow().unlock();
        });
        assertThat(lock(2)).isEmpty();
    }

    @Test
    void aReplyAfterALongPauseDoesNotRunTheJob() {
        beforeNextReply(() -> now += 31_000);
        assertThat(lock(30)).isEmpty();
        assertThat(warnings()).singleElement().asString().contains("Skipping", "job");
    }

    @Test
    void aSlowReplyDoesNotShortenTheLock() {
        beforeNextReply(() -> now += 1_900);
        SimpleLock held = lock(2).orElseThrow();
        assertThat(millisLeft()).isEqualTo(2_000);

        beforeNextReply(() -> now += 3_900);
        assertThat(held.extend(ofSeconds(4), ZERO)).isPresent();
        assertThat(millisLeft()).isEqualTo(4_000);
    }

    @Test
    void anExtensionWhoseReplyComesAfterItsEndFails() {
        SimpleLock held = lock(2).orElseThrow();
        beforeNextReply(() -> now += 3_000);
        assertThat(held.extend(ofSeconds(2), ZERO)).isEmpty();
    }

    @Test
    void aGrantIsReturnedIfItsRenewalFails() {
        beforeNextReply(() -> now += 9_000);
        failNext(noLeader);
        assertThat(lock(30)).isEmpty();
        assertThat(millisLeft()).isZero();
    }

    @Test
    void aDelayedRequestDoesNotRunTheTickThatAnotherProcessHasRun() {
        beforeNextCommand(() -> {
            provider.lock(job(ofSeconds(60), ofSeconds(1))).orElseThrow().unlock();
            now += 5_000;
        });
        assertThat(lock(60)).isEmpty();
        assertThat(lock(60)).as("the next tick").isPresent();
    }

    @Test
    void aDelayedRequestRunsTheTickThatNobodyHasRun() {
        lock(60).orElseThrow().unlock();
        beforeNextCommand(() -> now += 5_000);
        assertThat(lock(60)).isPresent();
    }

    @Test
    void aProcessWhoseClockIsBehindGetsAFreeLock() {
        lock(60).orElseThrow().unlock();
        beforeNextReply(() -> now += 20);
        assertThat(provider(-3_600_000).lock(job(ofSeconds(60), ZERO))).isPresent();
    }

    @Test
    void aRequestWithoutAnAnswerIsSkippedAfterTenSecondsAndUndone() {
        long start = now;
        script.add(command -> applied(command).thenCompose(_ -> new CompletableFuture<>()));
        failNext(noLeader);
        assertThat(provider.lock(job(ofMinutes(10), ofMinutes(5)))).isEmpty();
        assertThat(now - start).isEqualTo(10_000);
        assertThat(warnings()).singleElement().asString().contains("Skipping", "did not answer");
        assertThat(millisLeft()).isPositive();

        paused.remove().run();
        assertThat(millisLeft()).isZero();
        assertThat(paused).isEmpty();
    }

    @Test
    void aRequestWithAnUnknownOutcomeIsUndone() {
        script.add(command ->
                applied(command).thenCompose(_ -> failedFuture(new ConsensusException.OutcomeUnknown("lost"))));
        assertThat(lock(600)).isEmpty();
        assertThat(millisLeft()).isZero();
    }

    @Test
    void anUnlockIsRepeatedOnlyWhileTheLockLasts() {
        SimpleLock held = lock(60).orElseThrow();
        failNext(noLeader);
        failNext(noLeader);
        held.unlock();
        assertThat(warnings()).singleElement().asString().contains("not released yet", "no leader");

        now += 60_000;
        failNext(noLeader);
        paused.remove().run();
        assertThat(paused).isEmpty();
    }

    @Test
    void repeatedUnlocksAreLimited() {
        for (int round = 0; round < 2; round++) {
            for (int i = 0; i < LockGroup.REPEATED_UNLOCKS_MAX + 5; i++) {
                failNext(new ConsensusException.OutcomeUnknown("lost"));
                failNext(noLeader);
                assertThat(lock(600)).isEmpty();
            }
            assertThat(paused).hasSize(LockGroup.REPEATED_UNLOCKS_MAX);
            while (!paused.isEmpty()) {
                paused.remove().run();
            }
        }
    }

    @Test
    void aHolderFromBeforeARestoreDoesNotTouchTheNextOne() throws IOException {
        ByteArrayOutputStream backup = new ByteArrayOutputStream();
        machine.snapshot().writeTo(backup);
        SimpleLock stale = lock(60).orElseThrow();
        machine.restore(new ByteArrayInputStream(backup.toByteArray()));
        assertThat(lock(30)).isPresent();

        assertThat(stale.extend(ofMinutes(10), ZERO)).isEmpty();
        stale.unlock();
        assertThat(millisLeft()).isEqualTo(30_000);
        assertThat(warnings()).singleElement().asString().contains("ended before its job");
    }

    @Test
    void anInterruptedThreadGetsNoLockAndLeavesNone() {
        beforeNextReply(Thread.currentThread()::interrupt);
        assertThat(lock(60)).isEmpty();
        assertThat(lock(60)).isEmpty();
        assertThat(Thread.interrupted()).isTrue();
        assertThat(millisLeft()).isZero();
    }

    @Test
    void anInterruptedJobUnlocks() {
        SimpleLock held = lock(60).orElseThrow();
        Thread.currentThread().interrupt();
        held.unlock();
        assertThat(Thread.interrupted()).isTrue();
        assertThat(millisLeft()).isZero();
        assertThat(warnings()).isEmpty();
    }

    @Test
    void acceptsHugeAndNegativeDurations() {
        Duration forever = ChronoUnit.FOREVER.getDuration();
        provider.lock(job(forever, ofSeconds(-1))).orElseThrow().unlock();
        SimpleLock held = provider.lock(job(forever, forever)).orElseThrow();
        held.extend(forever, forever).orElseThrow().unlock();
        assertThat(millisLeft()).isEqualTo(Long.MAX_VALUE - now);
    }

    @Test
    void lastingFailuresThrow() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> provider.lock(new LockConfiguration(Instant.now(), "\u00e4".repeat(129), ZERO, ZERO)))
                .withMessageContaining("256 bytes");
        failNext(new ConsensusException.Halted("closed"));
        assertThatThrownBy(() -> lock(1)).isInstanceOf(LockException.class).hasMessageContaining("closed");
        script.add(_ -> completedFuture(Bytes.ofLong(1)));
        assertThatThrownBy(() -> lock(1)).isInstanceOf(LockException.class).hasMessageContaining("ShedLockMachine");
    }

    @Test
    void aJobLearnsThatItsExtensionFailedAndStillUnlocks() {
        Runnable task = () -> {
            failNext(noLeader);
            LockExtender.extendActiveLock(ofSeconds(60), ZERO);
        };
        assertThatThrownBy(
                        () -> new DefaultLockingTaskExecutor(provider).executeWithLock(task, job(ofSeconds(60), ZERO)))
                .isInstanceOf(LockExtender.LockCanNotBeExtendedException.class);
        assertThat(millisLeft()).isZero();
    }

    @Test
    void aKeepAliveLockProviderExtendsTheLock() {
        AtomicReference<Runnable> extension = new AtomicReference<>();
        // Depending on its version, ShedLock schedules each extension, or one task that repeats.
        ScheduledThreadPoolExecutor executor = new ScheduledThreadPoolExecutor(1) {
            @Override
            public ScheduledFuture<?> schedule(Runnable task, long delay, TimeUnit unit) {
                extension.set(task);
                return super.schedule(() -> {}, 1, TimeUnit.DAYS);
            }

            @Override
            public ScheduledFuture<?> scheduleAtFixedRate(Runnable task, long delay, long period, TimeUnit unit) {
                return schedule(task, delay, unit);
            }
        };
        try {
            SimpleLock held = new KeepAliveLockProvider(provider, executor)
                    .lock(job(ofMinutes(10), ZERO))
                    .orElseThrow();
            for (int i = 0; i < 3; i++) {
                now += 300_000;
                extension.get().run();
                assertThat(millisLeft()).isEqualTo(600_000);
            }
            failNext(noLeader);
            extension.get().run();
            assertThat(warnings()).singleElement().asString().contains("not extended", "no leader");
            held.unlock();
            assertThat(millisLeft()).isZero();
        } finally {
            executor.shutdownNow();
        }
    }
}

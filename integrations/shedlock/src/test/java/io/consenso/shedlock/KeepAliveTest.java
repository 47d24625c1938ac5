// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.shedlock;

import static java.time.Duration.ZERO;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Level;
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
import io.consenso.GroupIdentity;
import io.consenso.GroupPosition;
import io.consenso.PeerId;
import io.consenso.ReadMode;
import io.consenso.testkit.simulation.SimulatedNode;
import io.consenso.testkit.simulation.Simulation;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Flow;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.function.Supplier;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.LockProvider;
import net.javacrumbs.shedlock.core.SimpleLock;
import net.javacrumbs.shedlock.support.KeepAliveLockProvider;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

/** Tests locks that the provider extends, and a client that follows a new history, in virtual time. */
class KeepAliveTest {
    private static final Duration AT_MOST = ofSeconds(30);

    private final Simulation simulation = new Simulation(1);
    private final SimulatedNode node = simulation.node(PeerId.of("process"));
    private ShedLockMachine machine = new ShedLockMachine();
    private GroupIdentity history = new GroupIdentity(1, 0);
    private Optional<ConsensusException> failure = Optional.empty();
    private boolean isAnswering = true;
    private int commands;

    private final class Group implements GroupCalls {
        @Override
        public CompletableFuture<Bytes> propose(Bytes command) {
            commands++;
            if (failure.isPresent()) {
                return CompletableFuture.failedFuture(failure.get());
            }
            Bytes reply = machine.apply(new Command(1, 0, node.host().wallMillis(), 0, command));
            return isAnswering ? CompletableFuture.completedFuture(reply) : new CompletableFuture<>();
        }

        @Override
        public GroupPosition position() {
            return new GroupPosition(history, 1);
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
        public CompletableFuture<EventPosition> feedEnd() {
            throw new UnsupportedOperationException();
        }
    }

    @BeforeEach
    void start() {
        node.start();
    }

    @AfterEach
    void close() {
        simulation.close();
    }

    private ConsensoLockProvider provider() {
        return new ConsensoLockProvider(new Group(), node.host(), Runnable::run);
    }

    private <T> T call(Supplier<T> call) {
        CompletableFuture<T> result = node.call(() -> CompletableFuture.completedFuture(call.get()));
        assertThat(simulation.runUntil(result::isDone, AT_MOST)).isTrue();
        return result.join();
    }

    private Optional<SimpleLock> lock(LockProvider provider, Duration atLeast) {
        return call(() -> provider.lock(new LockConfiguration(Instant.now(), "job", AT_MOST, atLeast)));
    }

    private SimpleLock keptAlive() {
        return lock(provider().withKeepAlive(), ZERO).orElseThrow();
    }

    private boolean isLocked() {
        return machine.query(Bytes.ofUtf8("job")).toLong() > call(node.host()::wallMillis);
    }

    private void assertLockedFor(int seconds) {
        for (int i = 0; i < seconds; i++) {
            simulation.run(ofSeconds(1));
            assertThat(isLocked()).as("after %s s", i + 1).isTrue();
        }
    }

    @Test
    void onlyALockThatIsKeptAliveOutlastsItsTime() {
        assertThat(lock(provider(), ZERO)).isPresent();
        simulation.run(AT_MOST);
        assertThat(commands).isEqualTo(1);

        SimpleLock held = keptAlive();
        assertLockedFor(95);
        node.run(held::unlock);
        simulation.run(ofSeconds(1));
        assertThat(isLocked()).isFalse();
        simulation.run(AT_MOST);
        assertThat(commands).isEqualTo(1 + 1 + 9 + 1);
    }

    @Test
    void theLockOfAKeepAliveLockProviderDoesNotNeedItsExecutor() {
        ScheduledThreadPoolExecutor busy = new ScheduledThreadPoolExecutor(1, _ -> null);
        SimpleLock held =
                lock(new KeepAliveLockProvider(provider(), busy), ZERO).orElseThrow();
        assertLockedFor(20);
        System.gc();
        assertLockedFor(75);
        node.run(held::unlock);
    }

    @Test
    void aLockEndsIfItsKeepAliveLockProviderHasThrown() {
        ScheduledThreadPoolExecutor ended = new ScheduledThreadPoolExecutor(1);
        ended.shutdown();
        LockProvider provider = new KeepAliveLockProvider(provider(), ended);
        call(() -> assertThatThrownBy(() -> provider.lock(new LockConfiguration(Instant.now(), "job", AT_MOST, ZERO)))
                .isInstanceOf(RejectedExecutionException.class));
        assertThat(isLocked()).isTrue();
        System.gc();
        simulation.run(AT_MOST.multipliedBy(2));
        assertThat(isLocked()).isFalse();
    }

    @Test
    void aLockEndsIfItsJobUnlocksTheObjectFromBeforeAnExtension() {
        SimpleLock held = keptAlive();
        assertThat(call(() -> held.extend(AT_MOST, ZERO))).isPresent();
        call(() -> assertThatThrownBy(held::unlock).isInstanceOf(IllegalStateException.class));
        simulation.run(AT_MOST.multipliedBy(2));
        assertThat(isLocked()).isFalse();
    }

    @Test
    void aRunningJobTakesItsLockAgainAfterARestoreThatOutlastsIt() {
        keptAlive();
        failure = Optional.of(new ConsensusException.NotLeader("no leader", Optional.empty()));
        simulation.run(AT_MOST.multipliedBy(2));

        failure = Optional.of(new ConsensusException.Halted("the client moves to the new history"));
        int before = commands;
        assertThat(simulation.runUntil(() -> commands > before, AT_MOST)).isTrue();
        failure = Optional.empty();
        machine = new ShedLockMachine();
        simulation.run(ofSeconds(2));
        assertLockedFor(40);
    }

    @Test
    void extensionsOutlastFailuresAndRepliesThatAreHeldUp() {
        keptAlive();
        failure = Optional.of(new ConsensusException.NotLeader("no leader", Optional.empty()));
        assertLockedFor(27);
        failure = Optional.empty();
        isAnswering = false;
        assertLockedFor(95);
    }

    @Test
    void extensionsEndWithTheLockIfTheReplicaHasStopped() {
        keptAlive();
        failure = Optional.of(new ConsensusException.Halted("closed"));
        simulation.run(ofSeconds(32));
        int before = commands;
        simulation.run(AT_MOST);
        assertThat(commands).isEqualTo(before);
    }

    @Test
    void theLeastTimeCountsFromTheGrantAndNotFromAnExtension() {
        SimpleLock held = lock(provider().withKeepAlive(), ofSeconds(25)).orElseThrow();
        assertLockedFor(21);
        node.run(held::unlock);
        assertLockedFor(3);
        simulation.run(ofSeconds(2));
        assertThat(isLocked()).isFalse();
    }

    @Test
    void aJobMayChangeTheTimeOfItsLock() {
        SimpleLock held = keptAlive();
        SimpleLock shorter = call(() -> held.extend(ofSeconds(3), ZERO)).orElseThrow();
        assertLockedFor(40);
        node.run(shorter::unlock);
        simulation.run(ofSeconds(2));
        assertThat(isLocked()).isFalse();
    }

    @Test
    void aRunningJobKeepsItsLockInANewHistory() {
        SimpleLock held = keptAlive();
        LockProvider other = provider();
        assertThat(lock(other, ZERO)).isEmpty();

        machine = new ShedLockMachine();
        history = new GroupIdentity(1, 7);
        for (int i = 0; i < 40; i++) {
            assertThat(lock(other, ZERO)).isEmpty();
            simulation.run(ofSeconds(1));
        }
        node.run(held::unlock);
        simulation.run(ofSeconds(1));
        assertThat(lock(other, ZERO)).isPresent();
    }

    @Test
    void aLockStaysAliveIfTheObjectsFromBeforeItsExtensionsAreCollected() {
        ScheduledThreadPoolExecutor timer = new ScheduledThreadPoolExecutor(1, _ -> null);
        SimpleLock held =
                lock(new KeepAliveLockProvider(provider(), timer), ZERO).orElseThrow();
        Runnable extension = timer.getQueue().element();
        node.run(() -> {
            extension.run();
            extension.run();
            System.gc();
        });
        assertLockedFor(65);
        node.run(held::unlock);
    }

    @Test
    void aRareJobThatIsSkippedForANewHistoryIsLogged() {
        LockProvider provider = provider();
        assertThat(lock(provider, ZERO)).isPresent();
        history = new GroupIdentity(1, 7);
        simulation.run(Duration.ofDays(1));
        assertThat(logOfSkip(provider)).singleElement().asString().contains("'job'", "new history");
    }

    @Test
    void aJobThatIsSkippedForALockFromABackupIsLogged() {
        assertThat(lock(provider(), ZERO)).isPresent();
        simulation.run(ofSeconds(5));
        assertThat(logOfSkip(provider())).isEmpty();

        history = new GroupIdentity(1, 7);
        LockProvider restarted = provider();
        assertThat(logOfSkip(restarted)).singleElement().asString().contains("'job'", "restored");

        simulation.run(AT_MOST);
        assertThat(lock(provider(), ZERO)).isPresent();
        assertThat(logOfSkip(restarted)).isEmpty();
    }

    private List<String> logOfSkip(LockProvider provider) {
        Logger logger = (Logger) LoggerFactory.getLogger(ConsensoLockProvider.class);
        ListAppender<ILoggingEvent> log = new ListAppender<>();
        log.start();
        logger.addAppender(log);
        logger.setLevel(Level.INFO);
        try {
            assertThat(lock(provider, ZERO)).isEmpty();
        } finally {
            logger.setLevel(null);
            logger.detachAppender(log);
        }
        return log.list.stream().map(ILoggingEvent::getFormattedMessage).toList();
    }
}

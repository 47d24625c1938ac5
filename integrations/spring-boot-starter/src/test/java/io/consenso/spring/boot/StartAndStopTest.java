// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.spring.boot;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Bytes;
import io.consenso.Codec;
import io.consenso.CommandContext;
import io.consenso.Role;
import io.consenso.TypedGroup;
import io.consenso.runtime.Replica;
import io.consenso.runtime.ReplicaListener;
import io.consenso.runtime.ReplicaOptions;
import io.consenso.storage.rocksdb.state.RocksStateMachine;
import io.consenso.storage.rocksdb.state.Table;
import io.consenso.storage.rocksdb.state.Tables;
import jakarta.annotation.PreDestroy;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.context.annotation.Bean;
import org.springframework.scheduling.concurrent.ThreadPoolTaskExecutor;

/** Tests calls while the context starts or closes, and state machines that depend on other beans. */
class StartAndStopTest {
    private static final Duration PATIENCE = Duration.ofMinutes(1);

    @RegisterExtension
    final Apps apps = new Apps();

    static class Destroyed extends Tally {
        List<Replica> replicas = List.of();
        List<Replica> liveAtTheEnd;

        @PreDestroy
        void destroy() {
            liveAtTheEnd =
                    replicas.stream().filter(each -> each.health().isLive()).toList();
        }
    }

    @ReplicatedGroup("tally")
    static class WithItsHandle extends Destroyed {
        WithItsHandle(@Qualifier("tally") TypedGroup<Long, Bytes, Long, Bytes> unused) {}
    }

    @ReplicatedGroup("tally")
    static class WithAnExecutor extends Destroyed {
        WithAnExecutor(Executor unused) {}
    }

    @ReplicatedGroup("second")
    static class WithAnotherGroup extends Destroyed {
        WithAnotherGroup(@Qualifier("tally") Replica unused) {}
    }

    static class LastCaller {
        private final TypedGroup<Long, Bytes, Long, Bytes> tally;
        long reply;

        LastCaller(@Qualifier("tally") TypedGroup<Long, Bytes, Long, Bytes> tally) {
            this.tally = tally;
        }

        @PreDestroy
        void call() {
            reply = tally.propose(7L).join();
        }
    }

    static Stream<List<Class<?>>> applications() {
        return Stream.of(
                List.of(WithItsHandle.class, LastCaller.class),
                List.of(LastCaller.class, WithItsHandle.class),
                List.of(ThreadPoolTaskExecutor.class, WithAnExecutor.class, LastCaller.class),
                List.of(LastCaller.class, WithItsHandle.class, WithAnotherGroup.class));
    }

    @ParameterizedTest
    @MethodSource("applications")
    void theReplicasCloseAfterTheirCallersAndBeforeAnyStateMachine(List<Class<?>> beans) {
        var context = apps.start(beans);
        var machines = context.getBeansOfType(Destroyed.class).values();
        var replicas = List.copyOf(context.getBeansOfType(Replica.class).values());
        machines.forEach(machine -> machine.replicas = replicas);
        LastCaller caller = context.getBean(LastCaller.class);

        context.close();

        assertThat(caller.reply).isEqualTo(7);
        assertThat(machines)
                .allSatisfy(machine -> assertThat(machine.liveAtTheEnd).isEmpty());
    }

    /** Calls the group on a thread of the replica, which runs before its bean is complete. */
    static class EarlyListener implements ReplicaCustomizer, ReplicaListener {
        static volatile CompletableFuture<Long> reply;
        private final TypedGroup<Long, Bytes, Long, Bytes> tally;

        EarlyListener(TypedGroup<Long, Bytes, Long, Bytes> tally) {
            this.tally = tally;
        }

        @Override
        public void customize(String group, Replica.Builder replica, ReplicaOptions.Builder options) {
            if (group.equals("tally")) {
                replica.listener(this);
            }
        }

        @Override
        public void onRole(Role role, long epoch) {
            if (role == Role.LEADER) {
                var _ = tally.propose(1L).thenAccept(reply::complete);
            }
        }
    }

    static class AwaitsTheListener implements BeanPostProcessor {
        @Override
        public Object postProcessAfterInitialization(Object bean, String name) {
            if (bean instanceof Replica replica && replica.group().equals("tally")) {
                assertThat(EarlyListener.reply).succeedsWithin(PATIENCE);
            }
            return bean;
        }
    }

    @Test
    void aThreadOfTheReplicaCanCallWithoutTheLockOfTheBeanFactory() {
        EarlyListener.reply = new CompletableFuture<>();

        assertThat(Apps.add(apps.start(AwaitsTheListener.class, EarlyListener.class, Tally.class), 1))
                .isEqualTo(2);
    }

    /** Like a bean that warms a cache in the background. */
    static class Warmer {
        final CompletableFuture<Long> reply = new CompletableFuture<>();
        final Thread thread;

        Warmer(TypedGroup<Long, Bytes, Long, Bytes> tally) {
            thread = new Thread(() -> {
                try {
                    reply.complete(tally.propose(1L).join());
                } catch (RuntimeException e) {
                    reply.completeExceptionally(e);
                }
            });
        }
    }

    @ReplicatedGroup("tally")
    static class Slow extends Tally {
        Slow(Warmer warmer) {
            warmer.thread.start();
            Apps.eventually(() ->
                    assertThat(warmer.thread.getState()).isIn(Set.of(Thread.State.WAITING, Thread.State.TERMINATED)));
        }
    }

    @Test
    void anotherThreadCanCallWhileTheStateMachineIsCreated() {
        var context = apps.start(Warmer.class, Slow.class);

        assertThat(context.getBean(Warmer.class).reply).succeedsWithin(PATIENCE).isEqualTo(1L);
    }

    static class RocksTally extends RocksStateMachine<Long, Bytes, Long, Bytes> {
        private static final Table<String, Long> SUMS = Table.of("sums", Codec.UTF8, Codec.LONG);

        RocksTally() {
            super(new Tally().schema(), SUMS);
        }

        @Override
        protected Long apply(Long amount, Tables tables, CommandContext<Long, Bytes> context) {
            long sum = tables.get(SUMS, "sum").orElse(0L) + amount;
            tables.put(SUMS, "sum", sum);
            return sum;
        }
    }

    /** Spring calls the public {@code close} of what a {@code @Bean} method returns. */
    static class OnRocks {
        @Bean
        RocksTally tally(TypedGroup<Long, Bytes, Long, Bytes> unused) {
            return new RocksTally();
        }
    }

    @Test
    void aStateInRocksDbServesTheLastCaller() {
        var context = apps.start(LastCaller.class, OnRocks.class);
        LastCaller caller = context.getBean(LastCaller.class);
        Apps.add(context, 1);

        context.close();

        assertThat(caller.reply).isEqualTo(8);
    }
}

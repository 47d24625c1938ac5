// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.spring.boot;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Bytes;
import io.consenso.Codec;
import io.consenso.CommandContext;
import io.consenso.GroupCalls;
import io.consenso.Schema;
import io.consenso.TypedGroup;
import io.consenso.TypedStateMachine;
import io.consenso.coordination.service.Coordination;
import io.consenso.coordination.service.Grant;
import io.consenso.runtime.Node;
import io.consenso.runtime.Replica;
import io.consenso.transport.netty.NettyTransport;
import java.io.InputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.aopalliance.intercept.MethodInterceptor;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.aop.support.AopUtils;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.boot.LazyInitializationBeanFactoryPostProcessor;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.SmartLifecycle;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Lazy;
import org.springframework.context.annotation.Scope;
import org.springframework.scheduling.concurrent.ThreadPoolTaskScheduler;

/** Tests the beans and their life cycle with the local replica. */
@ExtendWith(OutputCaptureExtension.class)
class GroupBeansTest {
    @RegisterExtension
    final Apps apps = new Apps();

    record OneGroup(
            GroupCalls calls,
            Replica replica,
            TypedGroup<Long, Bytes, Long, Bytes> typed,
            Node node,
            Coordination coordination) {}

    @Test
    void withoutConfigurationOneLocalReplicaRunsAndSaysSo(CapturedOutput output) {
        OneGroup beans = apps.start(Tally.class, OneGroup.class).getBean(OneGroup.class);

        assertThat(beans.typed().propose(2L).join()).isEqualTo(2);
        assertThat(beans.calls()).isSameAs(beans.replica());
        assertThat(beans.replica().group()).isEqualTo("tally");
        assertThat(beans.node().groups()).containsOnlyKeys("tally", "coordination");
        assertThat(beans.node().transport()).isNotInstanceOf(NettyTransport.class);
        assertThat(beans.coordination()
                        .lock("door")
                        .acquire(Duration.ofMinutes(2))
                        .join()
                        .isHeld())
                .isTrue();
        assertThat(output).contains("ONE LOCAL REPLICA");
    }

    @Test
    void theLocalReplicaLeavesNoState() {
        try (var first = apps.start(Tally.class)) {
            Apps.add(first, 5);
        }
        assertThat(Apps.add(apps.start(Tally.class), 1)).isEqualTo(1);
    }

    @Test
    void theCoordinationCanBeTurnedOff() {
        var context = apps.start(Tally.class, "consenso.coordination.enabled=false");

        assertThat(context.getBean(Node.class).groups()).containsOnlyKeys("tally");
        assertThat(context.getBeanNamesForType(Coordination.class)).isEmpty();
    }

    static class Echo extends TypedStateMachine<String, Bytes, String, Bytes> {
        Echo() {
            super(Schema.of(Codec.UTF8, Codec.UTF8));
        }

        @Override
        protected String apply(String command, CommandContext<String, Bytes> context) {
            return command;
        }

        @Override
        public Snapshot snapshot() {
            return _ -> {};
        }

        @Override
        public void restore(InputStream in) {}
    }

    static class Several {
        @Bean
        @ReplicatedGroup("second")
        Tally another() {
            return new Tally();
        }

        @Bean
        TypedStateMachine<String, Bytes, String, Bytes> echo() {
            return new Echo();
        }
    }

    record SeveralGroups(
            @Qualifier("tally") TypedGroup<Long, Bytes, Long, Bytes> first,
            @Qualifier("second") TypedGroup<Long, Bytes, Long, Bytes> second,
            TypedGroup<String, ?, String, ?> byGenerics,
            @Qualifier("echo") Replica echo,
            @Qualifier("coordination") GroupCalls coordination) {}

    @Test
    void qualifiersAndGenericsSelectAmongGroups() {
        SeveralGroups beans =
                apps.start(SeveralGroups.class, Tally.class, Several.class).getBean(SeveralGroups.class);

        assertThat(beans.first().propose(1L).join()).isEqualTo(1);
        assertThat(beans.second().propose(7L).join()).isEqualTo(7);
        assertThat(beans.byGenerics().propose("hello").join()).isEqualTo("hello");
        assertThat(beans.echo().group()).isEqualTo("echo");
        assertThat(((Replica) beans.coordination()).group()).isEqualTo("coordination");
    }

    static class Twin {
        @Bean
        Tally twin() {
            return new Tally();
        }
    }

    @Scope("prototype")
    static class Prototype extends Echo {}

    @ReplicatedGroup(" ")
    static class Nameless extends Echo {}

    @ReplicatedGroup("${group}")
    static class Placeholder extends Echo {}

    @Test
    void beansThatCannotBeAGroupAreNamed() {
        assertThat(apps.failure(Tally.class, Twin.class)).contains("'twin'", "both belong to the group 'tally'");
        assertThat(apps.failure(Prototype.class)).contains("Prototype", "no singleton");
        assertThat(apps.failure(Nameless.class)).contains("Nameless", "1 to 128 characters");
        assertThat(apps.failure(Placeholder.class, "group=echo")).contains("no placeholder");
    }

    static class Proxies implements BeanPostProcessor {
        @Override
        public Object postProcessAfterInitialization(Object bean, String name) {
            if (!(bean instanceof Tally)) {
                return bean;
            }
            ProxyFactory proxy = new ProxyFactory(bean);
            proxy.setProxyTargetClass(true);
            proxy.addAdvice((MethodInterceptor) call -> call.proceed());
            return proxy.getProxy();
        }
    }

    @Test
    void aStateMachineMayBeBehindAProxy() {
        var context = apps.start(Proxies.class, Tally.class);

        assertThat(AopUtils.isCglibProxy(context.getBean(Tally.class))).isTrue();
        assertThat(Apps.add(context, 3)).isEqualTo(3);
    }

    @ReplicatedGroup("tally")
    static class KnowsItself extends Tally {
        final TypedGroup<Long, Bytes, Long, Bytes> typed;
        final GroupCalls calls;

        KnowsItself(TypedGroup<Long, Bytes, Long, Bytes> typed, @Lazy GroupCalls calls) {
            this.typed = typed;
            this.calls = calls;
        }
    }

    static class NeedsItsReplica extends Tally {
        NeedsItsReplica(Replica replica) {
            Objects.requireNonNull(replica);
        }
    }

    @Test
    void aStateMachineMayInjectItsOwnHandle() {
        for (var order :
                List.of(List.of(KnowsItself.class, OneGroup.class), List.of(OneGroup.class, KnowsItself.class))) {
            KnowsItself machine = apps.start(order).getBean(KnowsItself.class);

            assertThat(machine.typed.propose(1L).join()).isEqualTo(1);
            assertThat(machine.calls.propose(Bytes.ofLong(1)).join().toLong()).isEqualTo(2);
        }
        assertThat(apps.failure(NeedsItsReplica.class)).contains("needs its own replica", "@Lazy GroupCalls");
    }

    @Test
    void lazyInitializationDoesNotKeepReplicasFromStarting() {
        var context = apps.start(LazyInitializationBeanFactoryPostProcessor.class, Tally.class);

        assertThat(context.getBean(Node.class).groups()).containsOnlyKeys("tally", "coordination");
    }

    /** Has the lowest phase, so it starts before and stops after the web server and the scheduler. */
    static class Caller implements SmartLifecycle, DisposableBean {
        final List<Long> replies = new ArrayList<>();
        private final TypedGroup<Long, Bytes, Long, Bytes> tally;
        private boolean isRunning;

        Caller(TypedGroup<Long, Bytes, Long, Bytes> tally) {
            this.tally = tally;
            replies.add(tally.propose(1L).join());
        }

        @Override
        public void start() {
            replies.add(tally.propose(1L).join());
            isRunning = true;
        }

        @Override
        public void stop() {
            replies.add(tally.propose(1L).join());
            isRunning = false;
        }

        @Override
        public boolean isRunning() {
            return isRunning;
        }

        @Override
        public int getPhase() {
            return Integer.MIN_VALUE;
        }

        @Override
        public void destroy() {
            replies.add(tally.propose(1L).join());
        }
    }

    @Test
    void groupsWorkFromTheCreationOfABeanToItsEndAndAcrossAPause() {
        var context = apps.start(Caller.class, Tally.class);
        Caller caller = context.getBean(Caller.class);
        Replica replica = context.getBean(Replica.class);

        context.stop();
        context.start();
        context.close();

        assertThat(caller.replies).containsExactly(1L, 2L, 3L, 4L, 5L, 6L);
        assertThat(replica.health().isLive()).isFalse();
    }

    /** Like a scheduler that awaits the termination of its tasks, it runs one while it is destroyed. */
    @SuppressWarnings("serial")
    static class LateScheduler extends ThreadPoolTaskScheduler {
        Runnable last = () -> {};

        @Override
        public void destroy() {
            last.run();
            super.destroy();
        }
    }

    @Test
    void groupsCloseAfterASchedulerThatDoesNotInjectThem() {
        var context = apps.start(LateScheduler.class, Tally.class, OneGroup.class);
        OneGroup beans = context.getBean(OneGroup.class);
        Grant grant =
                beans.coordination().lock("door").acquire(Duration.ofMinutes(2)).join();
        List<Object> seen = new ArrayList<>();
        context.getBean(LateScheduler.class).last =
                () -> seen.addAll(List.of(beans.typed().propose(4L).join(), grant.isHeld()));

        context.close();

        assertThat(seen).containsExactly(4L, true);
        assertThat(grant.isHeld()).isFalse();
    }

    static class Closing extends Tally implements AutoCloseable {
        Replica replica;
        boolean wasReplicaLive = true;

        @Override
        public void close() {
            wasReplicaLive = replica.health().isLive();
        }
    }

    @Test
    void aStateMachineIsDestroyedAfterItsReplica() {
        var context = apps.start(OneGroup.class, Closing.class);
        Closing machine = context.getBean(Closing.class);
        machine.replica = context.getBean(Replica.class);

        context.close();

        assertThat(machine.wasReplicaLive).isFalse();
    }

    static class Hanging extends Tally {
        final CompletableFuture<Boolean> entered = new CompletableFuture<>();
        final CompletableFuture<Long> reply = new CompletableFuture<>();

        @Override
        protected Long apply(Long amount) {
            entered.complete(true);
            return reply.completeOnTimeout(0L, 2, TimeUnit.MINUTES).join();
        }
    }

    @Test
    void aStateMachineThatHangsDoesNotKeepTheApplicationFromStopping(CapturedOutput output) {
        var context = apps.start(Hanging.class, "consenso.shutdown-timeout=100ms");
        Hanging machine = context.getBean(Hanging.class);
        var _ = context.getBean(Replica.class).propose(Bytes.ofLong(1));
        machine.entered.join();

        context.close();

        assertThat(machine.reply.complete(1L)).isTrue();
        assertThat(output).contains("has not closed within consenso.shutdown-timeout");
    }

    @Test
    void nothingNeedsActuatorOrMicrometer() {
        new ApplicationContextRunner()
                .withClassLoader(new FilteredClassLoader(
                        "org.springframework.boot.actuate", "org.springframework.boot.health", "io.micrometer"))
                .withConfiguration(AutoConfigurations.of(ConsensoAutoConfiguration.class))
                .withUserConfiguration(Tally.class)
                .withPropertyValues("consenso.local=true")
                .run(context -> {
                    assertThat(context)
                            .doesNotHaveBean("consensoHealthIndicator")
                            .doesNotHaveBean("consensoMetrics");
                    assertThat(Apps.add(context, 1)).isEqualTo(1);
                });
    }
}

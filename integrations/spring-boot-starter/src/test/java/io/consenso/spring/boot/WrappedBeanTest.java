// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.spring.boot;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Bytes;
import io.consenso.Command;
import io.consenso.Schema;
import io.consenso.StateMachine;
import io.consenso.forwarding.ForwardingState;
import java.util.concurrent.atomic.LongAdder;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.springframework.context.annotation.Bean;

/** Tests a {@link ForwardingState} as the bean of a group. */
class WrappedBeanTest {
    @RegisterExtension
    final Apps apps = new Apps();

    static class Counted extends ForwardingState {
        final LongAdder commands = new LongAdder();

        Counted(StateMachine machine) {
            super(machine);
        }

        @Override
        public Bytes apply(Command command) {
            commands.increment();
            return super.apply(command);
        }
    }

    static class AroundBean {
        @Bean
        Counted counted(Tally tally) {
            return new Counted(tally);
        }
    }

    static class AroundOwnMachine {
        @Bean
        Counted counted() {
            return new Counted(new Tally());
        }
    }

    static class WithSchema {
        @Bean
        @ReplicatedGroup("counted")
        Schema<Long, Bytes, Long, Bytes> schema() {
            return new Tally().schema();
        }
    }

    @Test
    void twoGroupsMustNotShareAStateMachine() {
        assertThat(apps.failure(Tally.class, AroundBean.class))
                .contains("'counted' wraps the state machine of the group 'tally'");
    }

    @Test
    void aSchemaGivesAWrapperItsTypedGroup() {
        var context = apps.start(AroundOwnMachine.class, WithSchema.class);

        assertThat(Apps.add(context, 5)).isEqualTo(5);
        assertThat(context.getBean(Counted.class).commands.sum()).isEqualTo(1);
    }

    @Test
    void anotherGroupMayHaveAStateMachineOfTheSameClass() {
        var context = apps.start(Tally.class, AroundOwnMachine.class);

        assertThat(Apps.add(context, 5)).isEqualTo(5);
        assertThat(context.getBean(Counted.class).commands.sum()).isZero();
    }
}

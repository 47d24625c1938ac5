// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.spring.boot;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Bytes;
import io.consenso.Codec;
import io.consenso.CommandContext;
import io.consenso.Schema;
import io.consenso.TypedGroup;
import io.consenso.TypedStateMachine;
import io.consenso.partitions.Partitions;
import io.consenso.partitions.TypedPartitions;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

@Tag("process")
class TypedPartitionsTest {
    private static final List<String> TWO = List.of("consenso.partitions=2", "consenso.coordination.enabled=false");

    @RegisterExtension
    final Apps apps = new Apps();

    /** Keeps and emits the last command. */
    static class Register extends TypedStateMachine<Long, Bytes, Long, Long> {
        static final Schema<Long, Bytes, Long, Long> SCHEMA =
                Schema.of(Codec.LONG, Codec.LONG).withEvents(Codec.LONG);

        private long value;

        Register() {
            super(SCHEMA);
        }

        @Override
        protected Long apply(Long command, CommandContext<Long, Long> context) {
            value = command;
            context.emit(command);
            return value;
        }

        @Override
        protected Long answer(Bytes query) {
            return value;
        }

        @Override
        public Snapshot snapshot() {
            return Bytes.ofLong(value)::writeTo;
        }

        @Override
        public void restore(InputStream in) throws IOException {
            value = Bytes.readFrom(in).toLong();
        }
    }

    @Configuration(proxyBeanMethods = false)
    static class OrdersSchema {
        // tag::schema[]
        @Bean
        @ReplicatedGroup("orders")
        Schema<Long, Bytes, Long, Bytes> ordersSchema() {
            return Schema.of(Codec.LONG, Codec.LONG);
        }
        // end::schema[]
    }

    @Configuration(proxyBeanMethods = false)
    static class RegistersSchema {
        @Bean
        @ReplicatedGroup("registers")
        Schema<Long, Bytes, Long, Long> registersSchema() {
            return Register.SCHEMA;
        }
    }

    @Configuration(proxyBeanMethods = false)
    static class Registers {
        @Bean
        Partitions.StateMachineFactory registers(TypedPartitions<Long, Bytes, Long, Long> own) {
            return partition -> {
                assertThat(own.partition(partition)).isNotNull();
                return new Register();
            };
        }
    }

    record RegisterService(TypedPartitions<Long, Bytes, Long, Long> registers) {}

    record OrderService(TypedPartitions<Long, Bytes, Long, Bytes> orders, TypedGroup<Long, Bytes, Long, Bytes> tally) {}

    static class Outbox {
        final List<Long> sent = new CopyOnWriteArrayList<>();

        Outbox(TypedPartitions<Long, Bytes, Long, Long> registers) {
            registers.consumeAll("outbox", event -> sent.add(event.value()));
        }
    }

    @Test
    void theTypeArgumentsSelectThePartitions() {
        var app = apps.start(
                Outbox.class,
                RegisterService.class,
                OrderService.class,
                Registers.class,
                RegistersSchema.class,
                PartitionsTest.Orders.class,
                OrdersSchema.class,
                Tally.class,
                TWO);
        var registers = app.getBean(RegisterService.class).registers();
        OrderService service = app.getBean(OrderService.class);

        registers.partition(0).propose(5L).join();
        registers.partition(1).propose(6L).join();

        assertThat(service.orders().of("ann").propose(2L).join()).isEqualTo(2);
        assertThat(service.tally().propose(3L).join()).isEqualTo(3);
        assertThat(registers.queryAll().join()).containsExactly(5L, 6L);
        Apps.eventually(() -> assertThat(app.getBean(Outbox.class).sent).containsOnly(5L, 6L));
    }

    @Test
    void aClientWithOnlyTheSchemaReadsWhatARestartedMemberHasStored(@TempDir Path directory) {
        String address = Apps.address();
        List<Object> service = List.of(RegisterService.class, RegistersSchema.class);
        List<Object> member = List.of(
                service,
                Registers.class,
                TWO,
                Apps.member("a", "a=" + address, directory),
                "consenso.copies=1",
                "consenso.autopilot.interval=50ms",
                "consenso.serves-clients=true");
        var first = apps.start(member);
        first.getBean(RegisterService.class)
                .registers()
                .partition(1)
                .propose(7L)
                .join();
        first.close();
        apps.start(member);

        var client = apps.start(
                service, "consenso.client.addresses=" + address, "consenso.client.partition-names=registers");

        assertThat(client.getBean(RegisterService.class).registers().queryAll().join())
                .containsExactly(0L, 7L);
        client.close();
    }

    @Test
    void aMissingSchemaIsExplained() {
        assertThat(apps.failure(OrderService.class, PartitionsTest.Orders.class, TWO))
                .contains("TypedPartitions<java.lang.Long", "Schema", "@ReplicatedGroup");
    }

    @Test
    void aClientWithoutTheNameOfThePartitionsIsToldTheProperty() {
        assertThat(apps.failure(
                        RegisterService.class, RegistersSchema.class, "consenso.client.addresses=" + Apps.address()))
                .contains("consenso.client.partition-names");
    }
}

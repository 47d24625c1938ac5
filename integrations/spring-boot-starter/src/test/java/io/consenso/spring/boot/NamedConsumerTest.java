// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.spring.boot;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Codec;
import io.consenso.CommandContext;
import io.consenso.PeerId;
import io.consenso.Schema;
import io.consenso.TypedGroup;
import io.consenso.TypedStateMachine;
import io.consenso.runtime.Replica;
import java.io.InputStream;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

@Tag("process")
@SpringBootTest(classes = NamedConsumerTest.Application.class, webEnvironment = SpringBootTest.WebEnvironment.NONE)
@InMemoryConsenso
class NamedConsumerTest {
    static class Echo extends TypedStateMachine<String, String, String, String> {
        Echo() {
            super(Schema.of(Codec.UTF8, Codec.UTF8).withQueries(Codec.UTF8).withEvents(Codec.UTF8));
        }

        @Override
        protected String apply(String command, CommandContext<String, String> context) {
            context.emit(command);
            return command;
        }

        @Override
        protected String answer(String query) {
            return query;
        }

        @Override
        public Snapshot snapshot() {
            return _ -> {};
        }

        @Override
        public void restore(InputStream in) {}
    }

    static class Outbox {
        final CompletableFuture<String> sent = new CompletableFuture<>();

        Outbox(TypedGroup<String, String, String, String> echo) {
            echo.consume("outbox", event -> sent.complete(event.value()));
        }
    }

    @Configuration
    static class Application {
        @Bean
        Echo echo() {
            return new Echo();
        }

        @Bean
        Outbox outbox(TypedGroup<String, String, String, String> echo) {
            return new Outbox(echo);
        }
    }

    @Test
    void runsWhileAnotherMemberLeads(
            @Autowired TypedGroup<String, String, String, String> echo,
            @Autowired Replica replica,
            @Autowired Outbox outbox) {
        replica.admin().transferLeadership(PeerId.of("b")).join();
        echo.propose("hello").join();
        assertThat(outbox.sent).succeedsWithin(Duration.ofMinutes(1)).isEqualTo("hello");
    }
}

// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.manual;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.consenso.Codec;
import io.consenso.Schema;
import io.consenso.StateMachine;
import io.consenso.raft.Raft;
import io.consenso.testkit.trial.StateMachineDriver;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the first example of the guide to timers. */
class SeatTest {
    private static final String LATE_TIMER = """
            public class LateSeat extends Seat {
                @Override protected String apply(String command, CommandContext<String, String> context) {
                    return command.equals("expire") ? "late" : super.apply(command, context);
                }
            }
            """;

    @Test
    void aPaymentThatOvertakesTheTimerIsRejected(@TempDir Path directory) throws Exception {
        String seat = Page.read("docs/build/timers-and-change-feeds.md")
                .blocks()
                .getFirst()
                .code();
        Path source = Files.writeString(directory.resolve("LateSeat.java"), seat + LATE_TIMER);
        List<String> arguments = new ArrayList<>(JavaBlocks.options());
        arguments.add(source.toString());
        assertThat(ToolProvider.getSystemJavaCompiler().run(null, null, null, arguments.toArray(String[]::new)))
                .isZero();

        try (var loader = new URLClassLoader(
                new URL[] {directory.toUri().toURL()}, getClass().getClassLoader())) {
            Class<?> type = loader.loadClass("LateSeat");
            assertThat(payAfter(Duration.ofMinutes(10).minusMillis(1), type)).isEqualTo("sold");
            assertThatThrownBy(() -> payAfter(Duration.ofMinutes(10), type)).hasMessageContaining("expired");
        }
    }

    private static String payAfter(Duration time, Class<?> type) {
        try (var seat =
                StateMachineDriver.start(Raft.engine(), Schema.of(Codec.UTF8, Codec.UTF8), () -> create(type))) {
            seat.propose("reserve");
            seat.restart();
            seat.advance(time);
            return seat.propose("pay");
        }
    }

    private static StateMachine create(Class<?> type) {
        try {
            return (StateMachine) type.getConstructor().newInstance();
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(e);
        }
    }
}

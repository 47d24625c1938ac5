// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.ThrowableProxy;
import ch.qos.logback.classic.spi.ThrowableProxyUtil;
import ch.qos.logback.core.AppenderBase;
import java.io.IOException;
import java.nio.CharBuffer;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

class OneLineLoggerTest {
    private static final String FORGED = "a\nERROR \u001b[2J";
    private static final String ESCAPED = "a\\nERROR \\u001b[2J";

    private final ch.qos.logback.classic.Logger target =
            (ch.qos.logback.classic.Logger) LoggerFactory.getLogger(OneLineLoggerTest.class);
    private final Logger log = ForeignText.logger(OneLineLoggerTest.class);
    private final List<ILoggingEvent> events = new ArrayList<>();
    private final List<String> callers = new ArrayList<>();

    @BeforeEach
    void listen() {
        AppenderBase<ILoggingEvent> appender = new AppenderBase<>() {
            @Override
            protected void append(ILoggingEvent event) {
                events.add(event);
                callers.add(event.getCallerData()[0].getClassName());
            }
        };
        appender.start();
        target.addAppender(appender);
        target.setAdditive(false);
        target.setLevel(Level.INFO);
    }

    @AfterEach
    void stopListening() {
        target.detachAndStopAllAppenders();
    }

    @Test
    void everyKindOfCallWritesOneLine() {
        log.info(FORGED);
        log.warn("{}", FORGED);
        log.error("{}{}{}", "", FORGED, "");
        log.atLevel(org.slf4j.event.Level.WARN).log("{}", CharBuffer.wrap(FORGED));
        log.debug("{}", FORGED);

        assertThat(events).map(ILoggingEvent::getFormattedMessage).containsExactly(ESCAPED, ESCAPED, ESCAPED, ESCAPED);
        assertThat(events)
                .map(ILoggingEvent::getLevel)
                .containsExactly(Level.INFO, Level.WARN, Level.ERROR, Level.WARN);
        assertThat(callers.subList(0, 3)).containsOnly(OneLineLoggerTest.class.getName());
    }

    @Test
    void theMessagesOfAllExceptionsInAStackTraceAreEscaped() {
        for (int place = 0; place < 3; place++) {
            Exception cause = new IOException(place == 0 ? FORGED : "plain");
            Exception thrown = new IllegalStateException(place == 1 ? FORGED : "plain", cause);
            cause.addSuppressed(new IllegalArgumentException(place == 2 ? FORGED : "plain", thrown));

            log.warn("{}: failed", "name", thrown);

            assertThat(ThrowableProxyUtil.asString(events.get(place).getThrowableProxy()))
                    .contains(ESCAPED, "IOException", "IllegalStateException", "IllegalArgumentException")
                    .contains("theMessagesOfAllExceptions")
                    .doesNotContain("\nERROR", "\u001b");
        }
    }

    @Test
    void theMessagesOfAllExceptionsInAStackTraceAreCut() {
        String huge = "x".repeat(900_000);
        for (int place = 0; place < 3; place++) {
            Exception cause = new IOException(place == 0 ? huge : "short");
            Exception thrown = new IllegalStateException(place == 1 ? huge : "short", cause);
            cause.addSuppressed(new IllegalArgumentException(place == 2 ? huge : "short"));

            log.warn("{}: failed", "name", thrown);

            String printed = ThrowableProxyUtil.asString(events.get(place).getThrowableProxy());
            assertThat(printed.length()).isLessThan(50_000);
            assertThat(printed)
                    .contains("xxx...", "IOException", "IllegalStateException", "IllegalArgumentException")
                    .contains("theMessagesOfAllExceptionsInAStackTraceAreCut");
        }
    }

    @Test
    void anOrdinaryEventKeepsItsPatternAndItsException() {
        Exception thrown = new IOException("gr\u00fcn");

        log.warn("{} of {}", 1, new int[] {2, 3}, thrown);

        assertThat(events.getFirst().getMessage()).isEqualTo("{} of {}");
        assertThat(events.getFirst().getFormattedMessage()).isEqualTo("1 of [2, 3]");
        assertThat(((ThrowableProxy) events.getFirst().getThrowableProxy()).getThrowable())
                .isSameAs(thrown);
    }
}

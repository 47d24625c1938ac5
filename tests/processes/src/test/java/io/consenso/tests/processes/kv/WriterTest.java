// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.processes.kv;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.consenso.tests.processes.cluster.Seed;
import io.consenso.tests.processes.load.Audit;
import io.consenso.tests.processes.load.Load;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.exceptions.JedisConnectionException;
import redis.clients.jedis.exceptions.JedisDataException;

/** Checks that a {@link Writer} detects lost, repeated and wrong writes, and errors that allow no retry. */
class WriterTest {
    private static final String LIST = "w0:log:0";
    private static final String COUNTER = "w0:count:0";
    private static final String NOT_LINEARIZABLE = "not linearizable";

    private final Store store = new Store();
    private final Audit audit = new Audit();
    private final Writer writer = new Writer(0, List.of(() -> store), audit);

    /** A store without a server. */
    private static final class Store extends Jedis {
        final Map<String, String> values = new HashMap<>();
        RuntimeException beforeWrite;
        RuntimeException afterAppend;
        RuntimeException afterIncrement;
        UnaryOperator<String> reads = value -> value;
        long lengthError;
        long countError;

        @Override
        public void connect() {}

        @Override
        public void close() {}

        @Override
        public long append(String key, String value) {
            failWith(beforeWrite);
            int length = values.merge(key, value, String::concat).length();
            failWith(afterAppend);
            return length + lengthError;
        }

        @Override
        public long incr(String key) {
            failWith(beforeWrite);
            long count = Long.parseLong(values.getOrDefault(key, "0")) + 1;
            values.put(key, Long.toString(count));
            failWith(afterIncrement);
            return count + countError;
        }

        @Override
        public String get(String key) {
            return reads.apply(values.get(key));
        }

        private static void failWith(RuntimeException error) {
            if (error != null) {
                throw error;
            }
        }
    }

    private void steps(int count) throws InterruptedException {
        for (int i = 0; i < count; i++) {
            writer.step(Seed.random());
        }
    }

    private void assertFails(String words) {
        store.reads = value -> value;
        assertThatIllegalStateException()
                .isThrownBy(() -> Writer.check(store, audit))
                .withMessageContaining(words);
    }

    private void assertStepFails(String words) {
        assertThatIllegalStateException().isThrownBy(() -> steps(1)).withMessageContaining(words);
    }

    @Test
    void aCleanHistoryHasNoFindings() throws InterruptedException {
        steps(1);
        for (String error : List.of("UNKNOWN late", "TRYAGAIN full", "CLUSTERDOWN no leader")) {
            store.beforeWrite = new JedisDataException(error);
            steps(1);
        }
        store.beforeWrite = null;
        store.afterAppend = new JedisConnectionException("closed");
        store.afterIncrement = new JedisDataException("UNKNOWN late");
        steps(1);
        store.afterAppend = null;
        store.afterIncrement = null;
        steps(299);
        Writer.check(store, audit);
        assertThat(audit.summary()).isEqualTo("600 writes acknowledged, 4 refused, 4 unknown");
    }

    @Test
    void anAcknowledgedTokenThatIsNotThereIsLost() throws InterruptedException {
        steps(202);
        store.values.put(LIST, store.values.get(LIST).substring(0, 199 * 8));
        assertFails(NOT_LINEARIZABLE);
    }

    @Test
    void aTokenAppliedTwiceIsFound() throws InterruptedException {
        steps(2);
        store.values.put(LIST, "0000000;0000000;");
        assertFails("applied twice");
    }

    @Test
    void aRefusedTokenThatIsThereIsFound() throws InterruptedException {
        steps(1);
        store.afterAppend = new JedisDataException("TRYAGAIN full");
        steps(1);
        assertFails(NOT_LINEARIZABLE);
    }

    @Test
    void aRefusedTokenCannotStandForOneOfUnknownOutcome() throws InterruptedException {
        store.afterAppend = new JedisDataException("TRYAGAIN full");
        store.reads = _ -> null;
        steps(1);
        store.beforeWrite = new JedisDataException("UNKNOWN late");
        steps(1);
        assertFails("applied although it has failed");
    }

    @Test
    void aTokenThatWasNeverSentIsFound() throws InterruptedException {
        steps(2);
        store.values.put(LIST, "0000000;0000077;");
        assertFails("never written");
    }

    @Test
    void aStaleReadIsFound() throws InterruptedException {
        store.reads = _ -> null;
        steps(1);
        assertFails(NOT_LINEARIZABLE);
    }

    @Test
    void aReadOfOtherTokensIsFoundAlthoughTheEndIsRight() throws InterruptedException {
        store.reads = _ -> "0000077;";
        steps(1);
        assertFails("has changed");
    }

    @Test
    void aWrongLengthIsFound() throws InterruptedException {
        store.lengthError = 8;
        steps(1);
        assertFails(NOT_LINEARIZABLE);
        store.lengthError = 1;
        assertStepFails("whole tokens");
    }

    @Test
    void aWrongReplyToAnIncrementIsFound() throws InterruptedException {
        store.countError = 1;
        steps(1);
        assertFails(NOT_LINEARIZABLE);
    }

    @ParameterizedTest
    @ValueSource(strings = {"1", "3"})
    void aLostOrRepeatedIncrementIsFound(String count) throws InterruptedException {
        steps(2);
        store.values.put(COUNTER, count);
        assertFails(NOT_LINEARIZABLE);
    }

    @Test
    void aReadHasNoUnknownOutcome() {
        store.reads = _ -> {
            throw new JedisDataException("UNKNOWN late");
        };
        assertStepFails("UNKNOWN late");
    }

    @Test
    void anErrorThatAllowsNoRetryEndsTheWriterAndFailsTheCheck() {
        store.beforeWrite = new JedisDataException("ERR broken");
        try (Load load = new Load((_, condition) -> condition.get(), audit)) {
            load.start(1, Duration.ZERO, _ -> writer).awaitStopped();
            assertThatIllegalStateException()
                    .isThrownBy(() -> load.awaitMore(1))
                    .withMessageContaining("ERR broken");
            assertThatIllegalStateException().isThrownBy(load::stop).withMessageContaining("ERR broken");
        }
    }
}

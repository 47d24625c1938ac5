// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.engine.parts;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.PeerId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalDouble;
import org.junit.jupiter.api.Test;

class ReadRoundsTest {
    private static final PeerId N2 = PeerId.of("n2");

    private final List<String> answers = new ArrayList<>();
    private final ReadRounds reads = new ReadRounds(
            () -> this.chosen,
            new Recorded(),
            new ReadLease(new LeaseTerms(OptionalDouble.empty(), Duration.ZERO), () -> 0));
    private long chosen = 5;

    private final class Recorded implements ReadRounds.Answers {
        @Override
        public void grant(ReadRounds.Reader reader, long index) {
            answers.add(name(reader) + " at " + index);
        }

        @Override
        public void refuse(ReadRounds.Reader reader) {
            answers.add(name(reader) + " refused");
        }

        private static String name(ReadRounds.Reader reader) {
            return reader.from().map(PeerId::value).orElse("self") + ":" + reader.id();
        }
    }

    @Test
    void waitingReadsShareOneRound() {
        reads.add(1);
        reads.add(N2, 42);
        assertThat(reads.open(10)).isTrue();
        assertThat(reads.newest()).isEqualTo(1);
        assertThat(answers).isEmpty();
        reads.confirm(1);
        assertThat(answers).containsExactly("self:1 at 5", "n2:42 at 5");
    }

    @Test
    void anEntryAnswersTheRoundsThatStartedBeforeIt() {
        reads.add(1);
        reads.open(10);
        reads.add(2);
        reads.open(12);
        assertThat(List.of(9, 10, 11, 12)).map(reads::answeredBy).containsExactly(0L, 1L, 1L, 2L);
    }

    @Test
    void noRoundStartsWithoutReads() {
        assertThat(reads.open(10)).isFalse();
        assertThat(reads.newest()).isZero();
    }

    /** A read need not see entries that are committed later, and waiting for them would take longer. */
    @Test
    void readIndexIsTakenAtTheStartOfTheRound() {
        reads.add(1);
        reads.open(10);
        chosen = 9;
        reads.confirm(1);
        assertThat(answers).containsExactly("self:1 at 5");
    }

    @Test
    void earlierRoundDoesNotConfirmARead() {
        reads.add(1);
        reads.open(10);
        reads.add(2);
        reads.confirm(1);
        assertThat(answers).containsExactly("self:1 at 5");
        reads.open(10);
        reads.confirm(1);
        assertThat(answers).hasSize(1);
        reads.confirm(2);
        assertThat(answers).containsExactly("self:1 at 5", "self:2 at 5");
    }

    @Test
    void roundConfirmsEarlierRounds() {
        reads.add(1);
        reads.open(10);
        chosen = 6;
        reads.add(2);
        reads.open(10);
        reads.confirm(2);
        assertThat(answers).containsExactly("self:1 at 5", "self:2 at 6");
    }

    @Test
    void readsWaitWhileTwoRoundsAreOpen() {
        for (int read = 1; read <= 2; read++) {
            reads.add(read);
            assertThat(reads.open(10)).isTrue();
        }
        reads.add(3);
        reads.add(4);
        assertThat(reads.open(10)).isFalse();
        reads.confirm(1);
        assertThat(reads.open(10)).isTrue();
        assertThat(reads.newest()).isEqualTo(3);
        reads.confirm(3);
        assertThat(answers).containsExactly("self:1 at 5", "self:2 at 5", "self:3 at 5", "self:4 at 5");
    }

    @Test
    void refuseAllRefusesEachReadOnce() {
        reads.add(1);
        reads.open(10);
        reads.add(N2, 42);
        reads.refuseAll();
        assertThat(answers).containsExactly("self:1 refused", "n2:42 refused");
        reads.refuseAll();
        reads.confirm(1);
        assertThat(answers).hasSize(2);
        assertThat(reads.open(10)).isFalse();
    }
}

// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.wire;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import io.consenso.MigrationStatus;
import io.consenso.runtime.proto.MigrationAnswer;
import io.consenso.runtime.proto.MigrationPart;
import io.consenso.runtime.proto.MigrationQuestion;
import java.util.HexFormat;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Pins the bytes that migrations store and send from version 5 of the library on. */
class MigrationCodecTest {
    private static String hex(MessageLite.Builder message) {
        return HexFormat.of().formatHex(message.build().toByteArray());
    }

    @Test
    void aStopInTheLog() {
        assertThat(hex(MigrationPart.newBuilder().setVersion(2).setProblem("x")))
                .isEqualTo("0802c2020178");
    }

    @Test
    void theProgressInASnapshot() {
        var progress = MigrationCodec.encode(new MigrationStatus(2, 3, 4, Optional.of("x")));
        assertThat(hex(progress.toBuilder().setHasNeverStopped(true))).isEqualTo("080210031804220178c00201");
    }

    @Test
    void aQuestionAndItsAnswer() {
        var question = MigrationQuestion.newBuilder().setRound(1).setVersion(2).setBase(3);
        assertThat(hex(question.setLastPart(ByteString.EMPTY))).isEqualTo("090100000000000000100218032200");
        var answer = MigrationAnswer.newBuilder().setRound(1).setIsPending(true);
        assertThat(hex(answer.setObjection("x"))).isEqualTo("09010000000000000010011a0178");
    }
}

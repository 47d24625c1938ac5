// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.transport.netty.internal.dns;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class SrvQueryTest {
    private static final String NAME = "_kv._tcp.test";

    private FakeNameServer server;

    @BeforeEach
    void open() throws IOException {
        server = new FakeNameServer();
        server.services.put(NAME, List.of("a.test:7000", "B.Test:7001"));
    }

    @AfterEach
    void close() throws IOException {
        server.close();
    }

    @Test
    void anAnswerThatIsCutOrMeantForAnotherQueryIsAFailure() throws IOException {
        SrvQuery query = new SrvQuery(NAME);
        ByteBuffer answer = answerTo(query);
        assertThat(query.targets(answer.duplicate())).hasSize(2);
        for (int length = 0; length < answer.limit(); length++) {
            ByteBuffer cut = answer.duplicate().limit(length);
            assertThatIOException().isThrownBy(() -> query.targets(cut));
        }
        assertThatIOException().isThrownBy(() -> new SrvQuery("other.test").targets(answer.duplicate()));
        answer.put(2, (byte) (answer.get(2) | 2));
        assertThatIOException().isThrownBy(() -> query.targets(answer)).withMessageContaining("truncated");
    }

    @Test
    void aDamagedAnswerGivesTargetsOrAClearError() throws IOException {
        SrvQuery query = new SrvQuery(NAME);
        Random random = new Random(1);
        for (int i = 0; i < 2_000; i++) {
            ByteBuffer answer = answerTo(query);
            answer.putShort(
                    random.nextInt(answer.limit() - 1), (short) (random.nextInt() & (i % 2 == 0 ? -1 : 0xC03F)));
            try {
                assertThat(query.targets(answer)).doesNotContainNull();
            } catch (IOException e) {
                assertThat(e).hasMessageMatching(".*(answer|server).*");
            }
        }
    }

    private ByteBuffer answerTo(SrvQuery query) throws IOException {
        return server.answer(ByteBuffer.allocate(512).put(query.encode()), false)
                .flip();
    }
}

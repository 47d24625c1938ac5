// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab.measure;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import java.io.IOException;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class RealLoadTest {
    @Test
    void aWriterContinuesAfterAnAnswerAndAfterAFailure() throws InterruptedException {
        BlockingQueue<CompletableFuture<String>> inFlight = new LinkedBlockingQueue<>();
        RealLoad load = RealLoad.timed(1, _ -> {
            CompletableFuture<String> write = new CompletableFuture<>();
            inFlight.add(write);
            return write;
        });
        inFlight.take().complete("done");
        inFlight.take().completeExceptionally(new IOException("refused"));
        CompletableFuture<String> last = inFlight.take();
        assertThat(load.completed()).isOne();
        assertThat(load.failed()).isOne();
        assertThat(load.takeMicros().getTotalCount()).isEqualTo(2);

        // An interrupt ends the wait for the last write.
        Thread.currentThread().interrupt();
        load.close();
        assertThat(Thread.interrupted()).isTrue();
        last.complete("done");
        load.close();
        assertThat(inFlight).isEmpty();
        assertThatIllegalStateException()
                .isThrownBy(load::requireSuccess)
                .withMessage("1 writes have failed, 0 have not ended")
                .withCauseInstanceOf(IOException.class);
    }
}

// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.remote;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.consenso.Bytes;
import io.consenso.PeerId;
import io.consenso.client.Client;
import io.consenso.forwarding.ForwardingTransport;
import io.consenso.spi.Transport;
import io.consenso.testkit.simulation.FrameFilter.Verdict;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

/** Tests that the requests of a remote client share frames, and that none waits long for that. */
class RemoteBatchTest extends RemoteTest {
    private static final Bytes COMMAND = Bytes.ofUtf8("command");

    private int frames;

    @Test
    void commandsOfALoopShareAFrameAndSoDoThoseOfTheirCallbacks() {
        start(3);
        execute("opens the session");
        simulation.network().filter((from, _, _, _) -> {
            frames += from.equals(REMOTE) ? 1 : 0;
            return Verdict.DELIVER;
        });

        List<Long> replies = cluster.await(
                remotely(open -> times(100, () -> open.propose(COMMAND).thenCompose(_ -> open.propose(COMMAND)))),
                SOON);

        assertThat(replies).isSorted().startsWith(102L).endsWith(201L);
        assertThat(frames).isEqualTo(2);
    }

    private static CompletableFuture<List<Long>> times(int count, Supplier<CompletableFuture<Bytes>> call) {
        List<CompletableFuture<Bytes>> calls =
                Stream.generate(call).limit(count).toList();
        return CompletableFuture.allOf(calls.toArray(CompletableFuture<?>[]::new))
                .thenApply(
                        _ -> calls.stream().map(reply -> reply.join().toLong()).toList());
    }

    @Test
    void aCommandIsSentWhileTheCallbackThatHasSubmittedItBlocks() {
        PeerId leader = start(3);
        execute("opens the session");
        long before = cluster.replica(leader).orElseThrow().status().appliedIndex();
        CompletableFuture<Boolean> release = new CompletableFuture<>();

        CompletableFuture<Bytes> second = remotely(open -> open.propose(COMMAND).thenCompose(_ -> {
            CompletableFuture<Bytes> next = open.propose(COMMAND);
            node(REMOTE).host().await(release, Duration.ofMinutes(1).toNanos());
            return next;
        }));
        run(150);

        // Two commands and their seal.
        assertThat(cluster.replica(leader).orElseThrow().status().appliedIndex())
                .isEqualTo(before + 3);
        assertThat(second).isNotDone();
        release.complete(true);
        assertThat(cluster.await(second, SOON).toLong()).isEqualTo(3);
    }

    @Test
    void aThousandInvalidFramesGiveTenWarnings() {
        start(3);
        node(REMOTE).start();
        run(1);
        Logger logger = (Logger) LoggerFactory.getLogger(Client.class);
        Level level = logger.getLevel();
        ListAppender<ILoggingEvent> log = new ListAppender<>();
        log.start();
        logger.setLevel(Level.WARN);
        logger.addAppender(log);
        try {
            node(REMOTE).run(() -> {
                Transport noisy = new ForwardingTransport(node(REMOTE).transport()) {
                    @Override
                    public void subscribe(String group, Receiver receiver) {
                        for (int i = 0; i < 1_000; i++) {
                            receiver.onFrame(cluster.peer(1), Bytes.of((byte) 0xff));
                        }
                    }
                };
                var _ = Client.open(noisy, "noisy", limits, node(REMOTE).host());
            });
            run(1_000);
        } finally {
            logger.detachAppender(log);
            logger.setLevel(level);
        }

        assertThat(log.list)
                .filteredOn(event -> event.getFormattedMessage().startsWith("client of noisy: dropped an invalid"))
                .hasSize(10);
    }
}

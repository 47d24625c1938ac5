// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.core.request;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Bytes;
import io.consenso.ConsensusException;
import io.consenso.internal.LengthPrefixed;
import io.consenso.internal.calls.Origin;
import io.consenso.internal.flow.SendQueue;
import io.consenso.internal.query.QueryBudget;
import io.consenso.runtime.internal.core.request.LocalRequests.Wake;
import io.consenso.runtime.internal.node.Callbacks;
import io.consenso.runtime.internal.wire.CommandBlock;
import io.consenso.spi.Host;
import io.consenso.spi.MemoryBudget;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/**
 * Runs the callers, the loop lane and the apply lane on real threads. The loop runs only when it is woken, and the clock
 * stands still, so a lost wake-up leaves a request without an answer.
 */
final class RequestStressTest {
    private static final int CALLERS = 4;
    private static final int ANSWERS = 20_000;
    private static final int PLACES = 16;
    private static final long TIMEOUT = 10_000_000_000L;

    private final Callbacks callbacks = new Callbacks("test", Host.system(), List.of());
    private final MemoryBudget budget = MemoryBudget.of(1L << 30);
    private final ExecutorService loop = Executors.newSingleThreadExecutor();
    private final ExecutorService apply = Executors.newSingleThreadExecutor();
    private final ExecutorService callers = Executors.newFixedThreadPool(CALLERS);
    private final Map<Long, CompletableFuture<Bytes>> futures = new ConcurrentHashMap<>();
    private final CompletableFuture<Void> crash = new CompletableFuture<>();

    private final Proposals proposals = new Proposals(PLACES, 1 << 20, new SendQueue<>(TIMEOUT), () -> 0, budget);
    private final ProposalSender sender = new ProposalSender(proposals, callbacks, TIMEOUT);
    private final ProposalCompletions completions = new ProposalCompletions(proposals, callbacks, _ -> {});
    private final AtomicLong session = new AtomicLong(1);
    private final Set<Long> applied = ConcurrentHashMap.newKeySet();

    /** The last command of the session. Apply lane. */
    private long lastSequence;

    private final Reads reads = new Reads(PLACES, budget, callbacks.blocked());

    @AfterEach
    void stop() throws InterruptedException {
        for (ExecutorService threads : List.of(callers, loop, apply)) {
            threads.shutdownNow();
            assertThat(threads.awaitTermination(1, TimeUnit.MINUTES)).isTrue();
        }
        callbacks.close();
    }

    @Test
    void eachCommandIsAppliedAtMostOnceAndGetsItsOwnReply() throws Exception {
        submitAll(id -> {
            Origin origin = id % 50 == 0 ? Origin.RENEWAL : Origin.APPLICATION;
            Proposal command = new Proposal(Bytes.ofLong(id), futures.get(id), origin, TIMEOUT, null);
            Wake wake = proposals.add(command, id % 3 == 0);
            if (wake == Wake.NONE ? proposals.endBatch() : wake != Wake.JOINS) {
                wakeLoop();
            }
        });
        assertThat(session.get()).as("sessions").isGreaterThan(2);
        loop.submit(() -> sender.close(new ConsensusException.Halted("closed"))).get();
        assertThat(proposals.count()).isZero();
        assertThat(proposals.firstDeadline()).isEqualTo(Long.MAX_VALUE);
    }

    private void wakeLoop() {
        run(loop, () -> {
            sender.takeReports();
            if (ThreadLocalRandom.current().nextInt(20) == 0) {
                sender.resend();
            }
            while (sender.maySend(Long.MAX_VALUE, 0, 0, 0, this::wakeLoop)) {
                Optional<CommandBlock> block = sender.take(session.get(), 40, 0);
                if (block.isEmpty()) {
                    break;
                }
                run(apply, () -> apply(block.get()));
            }
            return null;
        });
    }

    /** Does what a session does, and sometimes lets it expire. */
    private Void apply(CommandBlock block) throws Exception {
        if (block.session() != session.get()) {
            return null;
        } else if (ThreadLocalRandom.current().nextInt(200) == 0) {
            lastSequence = 0;
            sender.sessionLost();
            session.incrementAndGet();
            wakeLoop();
            return null;
        }
        lastSequence = Math.max(lastSequence, block.floor() - 1);
        if (block.first() > lastSequence + 1) {
            sender.missing(block.attempt());
            wakeLoop();
            return null;
        }
        List<Reply> replies = new ArrayList<>();
        long sequence = block.first();
        for (LengthPrefixed reader = block.reader(); reader.hasNext(); sequence++) {
            Bytes command = reader.next();
            if (sequence > lastSequence) {
                assertThat(applied.add(command.toLong())).as("first time").isTrue();
                replies.add(Reply.of(command));
                lastSequence = sequence;
            }
        }
        if (!replies.isEmpty()) {
            completions.answer(sequence - replies.size(), replies);
        }
        return null;
    }

    @Test
    void eachQueryIsTakenOnceAndFreesItsPlace() throws Exception {
        submitAll(id -> {
            Read read = new Read(
                    Bytes.ofLong(id), false, null, futures.get(id), Origin.APPLICATION, TIMEOUT, new QueryBudget(0));
            Wake wake = reads.add(read, id % 3 == 0);
            if (wake == Wake.NONE ? reads.endBatch() : wake != Wake.JOINS) {
                run(loop, this::serveArrived);
            }
        });
        loop.submit(() -> {}).get();
        apply.submit(() -> {}).get();
        reads.sweep(0, new ArrayList<>());
        assertThat(reads.count()).isZero();
        assertThat(reads.isIdle()).isTrue();
    }

    private Void serveArrived() {
        List<Read> taken = new ArrayList<>();
        if (reads.isWatched()) {
            reads.takeArrived(taken);
        }
        run(apply, () -> {
            for (Read read : taken) {
                Bytes answer = read.runOn(query -> query);
                assertThat(applied.add(answer.toLong())).as("first time").isTrue();
                reads.leave(read);
                read.complete(answer);
            }
            return null;
        });
        reads.sweep(0, new ArrayList<>());
        reads.isIdle();
        return null;
    }

    private void run(ExecutorService lane, Callable<?> task) {
        lane.execute(() -> {
            try {
                task.call();
            } catch (Throwable t) {
                crash.completeExceptionally(t);
            }
        });
    }

    /**
     * Lets each caller submit bursts of requests, cancel some, and wait for the others. The scheduler decides how many
     * are refused, so the run ends after a number of answers.
     */
    private void submitAll(LongConsumer submit) throws Exception {
        AtomicLong ids = new AtomicLong();
        AtomicLong answered = new AtomicLong();
        long began = System.nanoTime();
        Callable<Void> caller = () -> {
            while (answered.get() < ANSWERS && System.nanoTime() - began < TimeUnit.MINUTES.toNanos(1)) {
                List<Long> burst = IntStream.rangeClosed(
                                0, ThreadLocalRandom.current().nextInt(8))
                        .mapToObj(_ -> submitOne(ids.incrementAndGet(), submit))
                        .toList();
                for (long id : burst) {
                    answered.addAndGet(isAnswered(id) ? 1 : 0);
                }
            }
            return null;
        };
        for (Future<Void> each : callers.invokeAll(List.of(caller, caller, caller, caller))) {
            each.get();
        }
        assertThat(answered.get()).isGreaterThanOrEqualTo(ANSWERS);
    }

    private long submitOne(long id, LongConsumer submit) {
        CompletableFuture<Bytes> future = new CompletableFuture<>();
        futures.put(id, future);
        try {
            submit.accept(id);
        } catch (ConsensusException.Overloaded refused) {
            future.completeExceptionally(refused);
        }
        if (id % 7 == 0) {
            future.cancel(false);
        }
        return id;
    }

    private boolean isAnswered(long id) throws Exception {
        CompletableFuture<Bytes> future = futures.remove(id);
        CompletableFuture.anyOf(future.handle((_, _) -> null), crash).get(1, TimeUnit.MINUTES);
        try {
            assertThat(future.get().toLong()).isEqualTo(id);
            return true;
        } catch (CancellationException _) {
            return false;
        } catch (ExecutionException e) {
            if (e.getCause() instanceof ConsensusException.Overloaded) {
                assertThat(applied.contains(id)).as("applied").isFalse();
            } else {
                assertThat(e).hasCauseInstanceOf(ConsensusException.OutcomeUnknown.class);
            }
            return false;
        }
    }
}

// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.coordination;

import io.consenso.Bytes;
import io.consenso.ForeignText;
import io.consenso.PeerId;
import io.consenso.engine.EngineFactory;
import io.consenso.spi.Host;
import io.consenso.spi.MalformedFrameException;
import io.consenso.spi.Surroundings;
import io.consenso.spi.Transport;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.slf4j.Logger;

/**
 * Runs a {@link Process} on a transport and a host. All calls to the process run on one lane. Frames that cannot be
 * decoded, or that come from outside the group, are dropped and counted.
 *
 * @param <M> the messages
 * @param <P> the process
 */
public final class ProcessRunner<M, P extends Process<M>> implements AutoCloseable {
    private static final Logger LOG = ForeignText.logger(ProcessRunner.class);
    private static final long CLOSE_NANOS_MAX = Duration.ofSeconds(5).toNanos();

    private final Member member;
    private final P process;
    private final EngineFactory.Codec<M> codec;
    private final Consumer<Throwable> onEnd;
    private final Host.Lane lane;
    private final AtomicLong framesDropped = new AtomicLong();
    private final AtomicLong messagesSent = new AtomicLong();
    private long timerAtNanos = Long.MAX_VALUE;
    private boolean ended;

    /** A call to the process. */
    @FunctionalInterface
    public interface Input<M, P> {
        /** Calls the process and returns the messages to send. */
        List<Send<M>> call(P process, long nowNanos);
    }

    private ProcessRunner(Member member, P process, EngineFactory.Codec<M> codec, Consumer<Throwable> onEnd) {
        this.member = member;
        this.process = process;
        this.codec = codec;
        this.onEnd = onEnd;
        lane = Surroundings.capture().around(member.host().lane(name()));
    }

    /**
     * Starts the process. Throws {@link IllegalStateException} if the transport already has a receiver for the group.
     *
     * @param onEnd called once, on the lane, when the process ends: with the exception that it threw, or with {@link
     *     IllegalStateException} after {@link #close}
     */
    public static <M, P extends Process<M>> ProcessRunner<M, P> start(
            Member member, P process, EngineFactory.Codec<M> codec, Consumer<Throwable> onEnd) {
        ProcessRunner<M, P> runner = new ProcessRunner<>(member, process, codec, onEnd);
        runner.call(Process::start);
        try {
            member.transport().subscribe(member.group(), runner.new Inbox());
        } catch (IllegalStateException taken) {
            runner.lane.close();
            throw taken;
        }
        return runner;
    }

    /** Calls the process on the lane. After the end of the process, the call is dropped. Any thread may call this. */
    public void call(Input<M, P> input) {
        lane.execute(() -> callNow(input));
    }

    /** Returns the number of frames that were dropped because they were malformed or came from outside the group. */
    public long framesDropped() {
        return framesDropped.get();
    }

    /** Returns the number of messages that were handed to the transport. */
    public long messagesSent() {
        return messagesSent.get();
    }

    /** Ends the process and waits until its last call has returned, at most five seconds. Idempotent. */
    @Override
    public void close() {
        member.transport().unsubscribe(member.group());
        lane.execute(() -> end(new IllegalStateException(member.self() + " was closed")));
        lane.close(CLOSE_NANOS_MAX);
    }

    private String name() {
        return ForeignText.line(member.group()) + "/" + member.self();
    }

    private void callNow(Input<M, P> input) {
        if (ended) {
            return;
        }
        long now = member.host().nanoTime();
        try {
            input.call(process, now).forEach(this::send);
            arm(now);
        } catch (Throwable thrown) {
            LOG.error("{}: the process has failed", name(), thrown);
            member.transport().unsubscribe(member.group());
            end(thrown);
        }
    }

    private void send(Send<M> send) {
        messagesSent.incrementAndGet();
        member.transport().send(member.group(), send.to(), codec.encode(send.message()));
    }

    private void arm(long now) {
        long wakeAt = process.wakeAtNanos();
        if (wakeAt == Long.MAX_VALUE || wakeAt == timerAtNanos) {
            timerAtNanos = wakeAt;
            return;
        }
        timerAtNanos = wakeAt;
        lane.after(Math.max(0, wakeAt - now), () -> {
            // If the process has asked for another time since, a newer timer is running.
            if (wakeAt == timerAtNanos) {
                timerAtNanos = Long.MAX_VALUE;
                callNow(Process::tick);
            }
        });
    }

    private void end(Throwable why) {
        if (!ended) {
            ended = true;
            onEnd.accept(why);
        }
    }

    private final class Inbox implements Transport.Receiver {
        @Override
        public void onFrame(PeerId from, Bytes frame) {
            Optional<M> message = read(from, frame);
            if (message.isPresent()) {
                call((process, now) -> process.receive(now, from, message.get()));
            } else if (framesDropped.incrementAndGet() == 1) {
                LOG.warn("{}: dropped an invalid frame from {}; further ones are only counted", name(), from);
            }
        }

        private Optional<M> read(PeerId from, Bytes frame) {
            if (from.equals(member.self()) || !member.peers().contains(from)) {
                return Optional.empty();
            }
            try {
                return Optional.of(codec.decode(frame));
            } catch (MalformedFrameException _) {
                return Optional.empty();
            }
        }
    }
}

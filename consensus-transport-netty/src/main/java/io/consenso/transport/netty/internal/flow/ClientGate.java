// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.transport.netty.internal.flow;

import io.consenso.spi.MemoryBudget;
import io.consenso.transport.netty.internal.wire.FrameReader;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import java.time.Duration;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Pauses the reading from a client between two frames: while other clients have their turn, while answers pile up for
 * it, while the budget has no room for its next frame, and while the receiver does not take the last one. A frame
 * gets all its memory at once, so incomplete frames never wait for each other. Must run on the event loop.
 */
@SuppressWarnings("FutureReturnValueIgnored") // a failure closes the channel, which Connection handles
public final class ClientGate implements FrameReader.Gate {
    /** Limits the bytes that have left the socket when a pause begins. */
    private static final int READ_BYTES_MAX = 8 << 10;

    private static final int FRAMES_PER_TURN = 16;
    private static final Duration OFFER_PAUSE_MIN = Duration.ofMillis(2);
    private static final Duration OFFER_PAUSE_MAX = Duration.ofMillis(64);

    private final Channel channel;
    private final Memory memory;
    private final Memory.Share share;
    private final SendQuota answers;
    private final FairScheduler.Share timeShare;
    private Pause pause = Pause.NONE;
    private int framesInTurn;
    private MemoryBudget.@Nullable Account reserved;
    private int length;
    private int filled;
    private long readBytes;

    private enum Pause {
        NONE,
        TURN,
        ANSWERS,
        MEMORY,
        RECEIVER
    }

    ClientGate(Channel channel, Memory memory, SendQuota answers, FairScheduler.Share timeShare) {
        this.channel = channel;
        this.memory = memory;
        this.answers = answers;
        this.timeShare = timeShare;
        share = memory.share(MemoryBudget.Use.CLIENT_INPUT);
    }

    @Override
    public boolean admits(int announced, int arrived) {
        // A length alone reserves nothing, and a short frame is read only when it is complete.
        if (pause != Pause.NONE || arrived < Math.min(announced, MemoryBudget.GUARANTEED_BYTES)) {
            return false;
        } else if (reserved != null) {
            return true;
        } else if (answers.isPiledUp()) {
            return pause(Pause.ANSWERS);
        } else if (timeShare.isUsedUp() || (framesInTurn >= FRAMES_PER_TURN && timeShare.hasWaiters())) {
            timeShare.await(this::onTurn);
            return pause(Pause.TURN);
        }
        framesInTurn++;
        return announced <= MemoryBudget.GUARANTEED_BYTES || reserve(announced) || pause(Pause.MEMORY);
    }

    private boolean reserve(int bytes) {
        length = bytes;
        filled = 0;
        reserved = share.account();
        return reserved.acquireOrWait(bytes, () -> resumeLater(Pause.MEMORY));
    }

    private boolean pause(Pause reason) {
        pause = reason;
        channel.config().setAutoRead(false);
        return false;
    }

    /** Passes a frame to its receiver, and pauses until that takes it. */
    public void deliver(BooleanSupplier offer) {
        if (!tryOffer(offer)) {
            pause(Pause.RECEIVER);
            offerLater(offer, new Backoff(OFFER_PAUSE_MIN, OFFER_PAUSE_MAX, new SplittableRandom()));
        }
    }

    private boolean tryOffer(BooleanSupplier offer) {
        long start = System.nanoTime();
        boolean isTaken = offer.getAsBoolean();
        timeShare.spend(System.nanoTime() - start);
        return isTaken;
    }

    private void offerLater(BooleanSupplier offer, Backoff backoff) {
        channel.eventLoop().schedule(() -> offerAgain(offer, backoff), backoff.nextNanos(), TimeUnit.NANOSECONDS);
    }

    private void offerAgain(BooleanSupplier offer, Backoff backoff) {
        try {
            if (!channel.isOpen()) {
                return;
            } else if (timeShare.isUsedUp()) {
                timeShare.await(() -> offerAgain(offer, backoff));
            } else if (tryOffer(offer)) {
                release();
                resume(Pause.RECEIVER);
            } else {
                offerLater(offer, backoff);
            }
        } catch (Throwable t) {
            channel.pipeline().fireExceptionCaught(t);
        }
    }

    private void onTurn() {
        framesInTurn = 0;
        resume(Pause.TURN);
    }

    /** Called when a frame for this client has been written. */
    void onWritten() {
        if (pause == Pause.ANSWERS && !answers.isPiledUp()) {
            resumeLater(Pause.ANSWERS);
        }
    }

    /** Any thread. Does not throw. */
    private void resumeLater(Pause reason) {
        try {
            channel.eventLoop().execute(() -> resume(reason));
        } catch (Throwable _) {
            // The transport is closing, or the process is out of memory.
            channel.close();
        }
    }

    private void resume(Pause reason) {
        ChannelHandlerContext ctx = channel.pipeline().context(FrameReader.class);
        if (pause == reason && ctx != null) {
            pause = Pause.NONE;
            ((FrameReader) ctx.handler()).resume(ctx);
            channel.config().setAutoRead(pause == Pause.NONE);
        }
    }

    @Override
    public void onPart(int nowFilled, int capacity) {
        readBytes += nowFilled - filled;
        filled = nowFilled;
    }

    @Override
    public void onComplete() {
        if (pause != Pause.RECEIVER) {
            release();
        }
    }

    private void release() {
        MemoryBudget.Account account = reserved;
        if (account != null) {
            reserved = null;
            readBytes += length - filled;
            account.release(length);
        }
    }

    @Override
    public int readBytesMax() {
        return heldBytes() == 0 ? READ_BYTES_MAX : Math.max(READ_BYTES_MAX, length - filled);
    }

    public boolean isPaused() {
        return pause != Pause.NONE;
    }

    /** Called periodically. Tells slow clients that this one waits for their memory. */
    void tick() {
        if (pause == Pause.MEMORY) {
            memory.inputShortages().incrementAndGet();
        }
        onWritten();
    }

    /** Returns the memory of the frame that is being read. */
    long heldBytes() {
        return reserved == null || isPaused() ? 0 : length;
    }

    /** Returns how many bytes have arrived for all frames that held memory. */
    long readBytes() {
        return readBytes;
    }

    @Override
    public void close() {
        if (reserved != null) {
            reserved.close();
        }
        share.close();
    }
}

// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.coordination.service;

import io.consenso.Bytes;
import io.consenso.ConsensusException;
import io.consenso.EventPosition;
import io.consenso.EventsLostException;
import io.consenso.FeedEvent;
import io.consenso.coordination.service.proto.LoggedCommand;
import io.consenso.spi.Host;
import java.util.concurrent.Flow;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/** One subscription to the events of a {@link CommandFeed}. Passes its commands on, on a lane, until the first gap. */
final class FeedReader implements Flow.Subscriber<FeedEvent<Bytes>> {
    private static final int QUEUED_MAX = 64;

    private final Host.Lane lane;
    private final Consumer<LoggedCommand> commands;
    private final LongConsumer ended;
    private final Consumer<Throwable> halted;

    private volatile Flow.@Nullable Subscription subscription;
    private volatile boolean isCancelled;

    /**
     * @param ended receives a log index that the copy must reach before it subscribes again, or 0
     * @param halted is called instead if the client cannot use the group any more
     */
    FeedReader(Host.Lane lane, Consumer<LoggedCommand> commands, LongConsumer ended, Consumer<Throwable> halted) {
        this.lane = lane;
        this.commands = commands;
        this.ended = ended;
        this.halted = halted;
    }

    @Override
    public void onSubscribe(Flow.Subscription begun) {
        subscription = begun;
        if (isCancelled) {
            begun.cancel();
        } else {
            begun.request(QUEUED_MAX);
        }
    }

    @Override
    public void onNext(FeedEvent<Bytes> event) {
        lane.execute(() -> read(event.value()));
    }

    private void read(Bytes event) {
        Flow.Subscription current = subscription;
        if (isCancelled || current == null) {
            return;
        }
        if (CommandFeed.isOwn(event)) {
            CommandFeed.commandOf(event).ifPresentOrElse(commands, () -> end(0));
        }
        current.request(1);
    }

    @Override
    public void onError(Throwable failure) {
        if (failure instanceof ConsensusException.Halted) {
            lane.execute(() -> {
                if (!isCancelled) {
                    cancel();
                    halted.accept(failure);
                }
            });
            return;
        }
        long index = failure instanceof EventsLostException lost ? lastLost(lost.oldest()) : 0;
        lane.execute(() -> end(index));
    }

    private static long lastLost(EventPosition oldest) {
        return oldest.ordinal() == 0 ? oldest.index() - 1 : oldest.index();
    }

    @Override
    public void onComplete() {
        lane.execute(() -> end(0));
    }

    private void end(long index) {
        if (!isCancelled) {
            cancel();
            ended.accept(index);
        }
    }

    /** Ends the subscription. Nothing is passed on after this call. Lane only. */
    void cancel() {
        isCancelled = true;
        Flow.Subscription current = subscription;
        if (current != null) {
            current.cancel();
        }
    }
}

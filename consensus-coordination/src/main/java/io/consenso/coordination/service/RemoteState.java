// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.coordination.service;

import com.google.protobuf.InvalidProtocolBufferException;
import io.consenso.Bytes;
import io.consenso.Command;
import io.consenso.ConsensusException;
import io.consenso.EventPosition;
import io.consenso.ReadMode;
import io.consenso.client.Client;
import io.consenso.coordination.ApplicationCalls;
import io.consenso.coordination.service.proto.Changes;
import io.consenso.coordination.service.proto.ChangesQuery;
import io.consenso.coordination.service.proto.CoordinationCommand;
import io.consenso.coordination.service.proto.CoordinationQuery;
import io.consenso.coordination.service.proto.CoordinationReply;
import io.consenso.coordination.service.proto.KeepAlive;
import io.consenso.coordination.service.proto.LoggedCommand;
import io.consenso.spi.Host;
import io.consenso.spi.Surroundings;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A copy of the state in a process that is not a member. A query returns the state, and the copy then applies the
 * commands in the change feed. A command of this process completes when the copy contains it, as on a replica.
 *
 * <p>After a gap in the feed, the same query returns the missing commands or the state. If the group has no feed, because
 * it is below version 3 of the library or its machine is wrapped, that query is repeated for each log entry.
 */
final class RemoteState {
    /** How long a reply waits for an event before a query is sent instead. Unlike the feed, a query has a deadline. */
    private static final long SILENCE_NANOS = Duration.ofMillis(500).toNanos();

    private final Client client;
    private final Host.Lane lane;
    private final CoordinationMachine machine = new CoordinationMachine();

    private final CompletableFuture<Throwable> fault = new CompletableFuture<>();

    // Guarded by this.
    private final ArrayDeque<Held> held = new ArrayDeque<>();
    private long knownIndex = -1;
    private boolean isStopped;

    /** The number of commands that the copy has of the entry after {@link #knownIndex}. */
    private int knownCommands;

    // Lane only.
    private @Nullable FeedReader reader;
    private long repeated;
    private boolean isWatchingSilence;

    /** A reply that waits until the copy has this log entry, or this number of its commands. */
    private record Held(long index, int commands, Bytes reply, CompletableFuture<Bytes> future) {}

    RemoteState(Client client, Host host) {
        this.client = client;
        lane = Surroundings.capture().around(host.lane("coordination-state"));
    }

    CoordinationMachine machine() {
        return machine;
    }

    /** Runs the action when the copy can no longer follow the group. */
    void onFault(Consumer<Throwable> action) {
        var unused = fault.thenAccept(action);
    }

    GroupAccess access() {
        return new GroupAccess(this::propose, client::query);
    }

    /** The lock keeps the replies in the order of the commands, also if one arrives before its callback is set. */
    private synchronized CompletableFuture<Bytes> propose(Bytes command) {
        return fault.isDone()
                ? CompletableFuture.failedFuture(fault.join())
                : client.propose(command).thenCompose(this::hold);
    }

    private synchronized CompletableFuture<Bytes> hold(Bytes reply) {
        if (isStopped) {
            return CompletableFuture.completedFuture(reply);
        }
        CompletableFuture<Bytes> future = new CompletableFuture<>();
        held.add(held(reply, future));
        lane.execute(this::release);
        return future;
    }

    private Held held(Bytes reply, CompletableFuture<Bytes> future) {
        CoordinationReply parsed;
        try {
            parsed = CoordinationReply.parseFrom(reply.asByteBuffer());
        } catch (InvalidProtocolBufferException e) {
            parsed = CoordinationReply.getDefaultInstance();
        }
        return parsed.getEmitted() > 0
                ? new Held(parsed.getIndex(), parsed.getEmitted(), reply, future)
                : new Held(client.index(), Integer.MAX_VALUE, reply, future);
    }

    /** Requests the next changes, and follows the group until {@link #stop}. */
    void poll() {
        poll(0);
    }

    private synchronized void poll(long indexMin) {
        long answered = client.index();
        long wanted = Math.max(Math.max(knownIndex + 1, indexMin), answered);
        ChangesQuery.Builder changes = ChangesQuery.newBuilder();
        if (knownIndex >= 0) {
            changes.setAfter(knownIndex);
        }
        Bytes query = Bytes.wrap(
                CoordinationQuery.newBuilder().setChanges(changes).build().toByteArray());
        var unused = client.query(query, ReadMode.atLeast(wanted))
                .whenComplete((reply, failure) -> lane.execute(() -> {
                    if (failure == null) {
                        apply(reply, wanted);
                    } else {
                        failed(failure, answered);
                    }
                }));
    }

    private void apply(Bytes reply, long wanted) {
        try {
            Changes changes = CoordinationReply.parseFrom(reply.asByteBuffer()).getChanges();
            if (changes.getIsIndexUnknown()) {
                sendKeepAlive(false);
                return;
            }
            if (changes.hasSnapshot()) {
                machine.restore(changes.getSnapshot().newInput());
            }
            changes.getCommandsList().stream().skip(knownCommands()).forEachOrdered(this::repeat);
            long index = Math.max(wanted, changes.getLastIndex());
            reached(index);
            continueAfter(index, changes.getFeed());
        } catch (IOException e) {
            failed(new IllegalStateException("the group's state machine is not a CoordinationMachine", e), wanted);
        }
    }

    private void continueAfter(long index, Changes.Feed feed) {
        if (feed == Changes.Feed.STARTED) {
            reader = new FeedReader(lane, this::repeat, this::leaveFeed, failure -> {
                cancelFeed();
                failed(failure, 0);
            });
            client.events(EventPosition.after(index)).subscribe(reader);
            watchSilence();
        } else if (feed == Changes.Feed.NOT_STARTED && canAllMembersEmit()) {
            sendKeepAlive(true);
        } else {
            poll();
        }
    }

    /** A group has an id from version 3 of the library on. Below it, a member might not start the feed, and would differ. */
    private boolean canAllMembersEmit() {
        return client.identity().filter(identity -> identity.groupId() != 0).isPresent();
    }

    private void leaveFeed(long indexMin) {
        cancelFeed();
        poll(indexMin);
    }

    private void cancelFeed() {
        if (reader != null) {
            reader.cancel();
            reader = null;
        }
    }

    private void watchSilence() {
        if (reader == null || isWatchingSilence || !isHolding()) {
            return;
        }
        isWatchingSilence = true;
        long before = repeated;
        lane.after(SILENCE_NANOS, () -> {
            isWatchingSilence = false;
            if (reader != null && repeated == before && isHolding()) {
                leaveFeed(0);
            }
            watchSilence();
        });
    }

    private synchronized boolean isHolding() {
        return !held.isEmpty();
    }

    private synchronized int knownCommands() {
        return knownCommands;
    }

    private void repeat(LoggedCommand command) {
        reached(command.getIndex() - 1);
        machine.apply(new Command(
                command.getIndex(), 0, 0, 0, Bytes.wrap(command.getPayload().toByteArray())));
        repeated++;
        synchronized (this) {
            knownCommands++;
        }
        release();
    }

    /** Submits a command that tells the machines of the replicas their index and may start the feed, and asks again. */
    private void sendKeepAlive(boolean startsFeed) {
        long answered = client.index();
        CoordinationCommand nothing = CoordinationCommand.newBuilder()
                .setKeepAlive(KeepAlive.newBuilder().setStartsFeed(startsFeed))
                .build();
        var unused = client.propose(Bytes.wrap(nothing.toByteArray()))
                .whenComplete((reply, failure) -> lane.execute(() -> {
                    if (failure == null) {
                        poll();
                    } else {
                        failed(failure, answered);
                    }
                }));
    }

    private void reached(long index) {
        synchronized (this) {
            if (index != knownIndex) {
                knownIndex = index;
                knownCommands = 0;
            }
        }
        release();
    }

    private void release() {
        for (Held next : take(first -> isStopped || isContained(first))) {
            ApplicationCalls.complete(next.future(), next.reply());
        }
        if (fault.isDone()) {
            abandon(Long.MAX_VALUE);
        }
        watchSilence();
    }

    private synchronized boolean isContained(Held reply) {
        return reply.index() <= knownIndex || (reply.index() == knownIndex + 1 && reply.commands() <= knownCommands);
    }

    /** A query also fails if the group is idle until its deadline. Replies that have waited as long fail. */
    private void failed(Throwable failure, long answeredBefore) {
        if (CoordinationClient.isTemporary(failure)) {
            if (failure instanceof ConsensusException.NotLeader) {
                abandon(answeredBefore);
            }
            lane.after(CoordinationClient.RETRY_NANOS, this::poll);
            return;
        }
        fault.complete(failure);
        release();
    }

    private void abandon(long upToIndex) {
        for (Held next : take(first -> first.index() <= upToIndex)) {
            ApplicationCalls.fail(
                    next.future(),
                    new ConsensusException.OutcomeUnknown("applied, but the state after it has not arrived"));
        }
    }

    private synchronized List<Held> take(Predicate<Held> condition) {
        List<Held> taken = new ArrayList<>();
        while (!held.isEmpty() && condition.test(held.element())) {
            taken.add(held.remove());
        }
        return taken;
    }

    /** Stops following the group. Replies do not wait from now on. */
    synchronized void stop() {
        isStopped = true;
        lane.execute(() -> {
            cancelFeed();
            release();
            lane.close();
        });
    }
}

// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.coordination.service;

import io.consenso.Bytes;
import io.consenso.Command;
import io.consenso.ConsensusException;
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
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * A copy of the state in a process that is not a member. One query at a time waits for the next log entry and returns
 * its commands. A command of this process completes when the copy contains it, as on a replica.
 */
final class RemoteState {
    private final Client client;
    private final Host.Lane lane;
    private final CoordinationMachine machine = new CoordinationMachine();

    private final CompletableFuture<Throwable> fault = new CompletableFuture<>();

    // Guarded by this.
    private final ArrayDeque<Held> held = new ArrayDeque<>();
    private long knownIndex = -1;
    private boolean isStopped;

    /** A reply that waits until the copy has reached this index. */
    private record Held(long index, Bytes reply, CompletableFuture<Bytes> future) {}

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
        held.add(new Held(client.index(), reply, future));
        lane.execute(this::release);
        return future;
    }

    /** Requests the next changes, and continues to do so until {@link #stop}. */
    synchronized void poll() {
        long answered = client.index();
        long wanted = Math.max(knownIndex + 1, answered);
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
                establishIndex();
                return;
            }
            if (changes.hasSnapshot()) {
                machine.restore(changes.getSnapshot().newInput());
            }
            for (LoggedCommand command : changes.getCommandsList()) {
                reached(command.getIndex() - 1);
                machine.apply(new Command(
                        command.getIndex(),
                        0,
                        0,
                        0,
                        Bytes.wrap(command.getPayload().toByteArray())));
            }
            reached(Math.max(wanted, changes.getLastIndex()));
            poll();
        } catch (IOException e) {
            failed(new IllegalStateException("the group's state machine is not a CoordinationMachine", e), wanted);
        }
    }

    /** Submits a command without an effect, which tells the machines of the replicas their index, and asks again. */
    private void establishIndex() {
        long answered = client.index();
        CoordinationCommand nothing = CoordinationCommand.newBuilder()
                .setKeepAlive(KeepAlive.getDefaultInstance())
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
            knownIndex = index;
        }
        release();
    }

    private void release() {
        for (Held next : take(first -> isStopped || first.index() <= knownIndex)) {
            ApplicationCalls.complete(next.future(), next.reply());
        }
        if (fault.isDone()) {
            abandon(Long.MAX_VALUE);
        }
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
            release();
            lane.close();
        });
    }
}

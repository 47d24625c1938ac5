// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.coordination.service;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Bytes;
import io.consenso.Command;
import io.consenso.coordination.service.internal.state.Limits;
import io.consenso.coordination.service.internal.state.MachineObserver;
import io.consenso.coordination.service.internal.state.QueueKey;
import io.consenso.coordination.service.internal.state.QueuedRequest;
import io.consenso.coordination.service.internal.state.RequestId;
import io.consenso.coordination.service.proto.ChangeCounter;
import io.consenso.coordination.service.proto.ChangeEntry;
import io.consenso.coordination.service.proto.CoordinationCommand;
import io.consenso.coordination.service.proto.CoordinationReply;
import io.consenso.coordination.service.proto.QueueKind;
import io.consenso.coordination.service.proto.Refusal;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.LongStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class CoordinationMachineTest {
    private static final String NAME = "x";
    private CoordinationMachine machine = new CoordinationMachine(new Limits(20, 5, 4, 2, 10));
    private final List<String> events = new ArrayList<>();
    private long firstHeardAt;
    private long index;

    @BeforeEach
    void lookOn() {
        machine.addObserver(new Teller());
    }

    private final class Teller implements MachineObserver {
        @Override
        public void heard(long client, long at, long ttlMillis) {
            if (client == 1) {
                firstHeardAt = at;
            }
        }

        @Override
        public void settled(QueuedRequest queued) {
            events.add("settled " + queued.id().number());
        }

        @Override
        public void expired(QueuedRequest queued) {
            events.add("taken " + queued.id().number());
        }
    }

    private CoordinationReply apply(CoordinationCommand command) {
        Bytes reply = machine.apply(new Command(++index, 0, 0, 0, 0, Bytes.wrap(command.toByteArray())));
        try {
            return CoordinationReply.parseFrom(reply.toArray());
        } catch (com.google.protobuf.InvalidProtocolBufferException e) {
            throw new AssertionError(e);
        }
    }

    /** Returns the token of the request; 0 while it waits. */
    private long lock(long client, long request) {
        return apply(Commands.enter(client, QueueKind.LOCK, NAME, request, 1, 1))
                .getRequest()
                .getToken();
    }

    private void unlock(long client, long request) {
        apply(Commands.leave(client, QueueKind.LOCK, NAME, request));
    }

    private long token(QueueKind kind, long request) {
        return LongStream.rangeClosed(1, 4)
                .mapToObj(client -> machine.find(new QueueKey(kind, NAME), new RequestId(client, request)))
                .flatMap(Optional::stream)
                .findFirst()
                .map(QueuedRequest::token)
                .orElse(Long.MIN_VALUE);
    }

    @Test
    void aLockIsServedInTheOrderOfTheLogAndTokensGrow() {
        long first = lock(1, 1);
        assertThat(first).isPositive();
        assertThat(lock(2, 2)).isZero();
        assertThat(lock(3, 3)).isZero();
        unlock(1, 1);
        long second = token(QueueKind.LOCK, 2);
        assertThat(second).isGreaterThan(first);
        assertThat(token(QueueKind.LOCK, 3)).isZero();
        unlock(2, 2);
        assertThat(token(QueueKind.LOCK, 3)).isGreaterThan(second);
        assertThat(events).containsExactly("settled 1", "settled 2", "settled 3");
    }

    @Test
    void tokensGrowForANameThatWasRemoved() {
        long first = lock(1, 1);
        unlock(1, 1);
        assertThat(lock(1, 2)).isGreaterThan(first);
    }

    @Test
    void theSameRequestAgainIsTheSameWish() {
        long first = lock(1, 1);
        assertThat(lock(1, 1)).isEqualTo(first);
        lock(2, 2);
        lock(2, 2);
        unlock(1, 1);
        unlock(2, 2);
        assertThat(lock(3, 3)).isPositive();
    }

    @Test
    void aCancelledRequestLeavesTheQueue() {
        lock(1, 1);
        lock(2, 2);
        lock(3, 3);
        unlock(2, 2);
        unlock(1, 1);
        assertThat(token(QueueKind.LOCK, 3)).isPositive();
    }

    @Test
    void aRequestWithoutWaitingIsRefusedIfAnotherRequestWaits() {
        apply(Commands.enter(1, QueueKind.SEMAPHORE, NAME, 1, 2, 3));
        apply(Commands.enter(2, QueueKind.SEMAPHORE, NAME, 2, 3, 3));
        CoordinationReply reply = apply(Commands.enter(3, QueueKind.SEMAPHORE, NAME, 3, 1, 3, true));
        assertThat(reply.getRefusal().getReason()).isEqualTo(Refusal.Reason.BUSY);
    }

    @Test
    void aClientLosesItsGrantsWithoutKeepAlivesAndKeepsThemWithOne() {
        lock(1, 1);
        lock(2, 2);
        long heard = firstHeardAt;
        apply(Commands.keepAlive(1));
        apply(Commands.expire(1, heard));
        assertThat(token(QueueKind.LOCK, 1)).isPositive();
        apply(Commands.expire(1, firstHeardAt));
        assertThat(token(QueueKind.LOCK, 2)).isPositive();
        assertThat(events).containsExactly("settled 1", "taken 1", "settled 2");
    }

    @Test
    void aSilentClientIsNotGrantedWhatItLosesItself() {
        lock(1, 1);
        lock(1, 2);
        apply(Commands.expire(1, firstHeardAt));
        assertThat(events).containsExactly("settled 1", "taken 1", "taken 2");
    }

    @Test
    void aReaderBehindAWriterWaits() {
        int all = Integer.MAX_VALUE;
        apply(Commands.enter(1, QueueKind.READ_WRITE_LOCK, NAME, 1, 1, all));
        apply(Commands.enter(2, QueueKind.READ_WRITE_LOCK, NAME, 2, 1, all));
        apply(Commands.enter(3, QueueKind.READ_WRITE_LOCK, NAME, 3, all, all));
        apply(Commands.enter(4, QueueKind.READ_WRITE_LOCK, NAME, 4, 1, all));
        assertThat(events).containsExactly("settled 1", "settled 2");
        apply(Commands.leave(1, QueueKind.READ_WRITE_LOCK, NAME, 1));
        apply(Commands.leave(2, QueueKind.READ_WRITE_LOCK, NAME, 2));
        assertThat(events).containsExactly("settled 1", "settled 2", "settled 3");
        apply(Commands.leave(3, QueueKind.READ_WRITE_LOCK, NAME, 3));
        assertThat(events).endsWith("settled 4");
    }

    @Test
    void aSemaphoreGivesOutWhatThereIsAndNoOneOvertakes() {
        apply(Commands.enter(1, QueueKind.SEMAPHORE, NAME, 1, 2, 3));
        apply(Commands.enter(2, QueueKind.SEMAPHORE, NAME, 2, 2, 3));
        apply(Commands.enter(3, QueueKind.SEMAPHORE, NAME, 3, 1, 3));
        assertThat(events).containsExactly("settled 1");
        apply(Commands.leave(1, QueueKind.SEMAPHORE, NAME, 1));
        assertThat(events).containsExactly("settled 1", "settled 2", "settled 3");
    }

    @Test
    void anotherNumberOfPermitsIsRefusedWhileInUse() {
        apply(Commands.enter(1, QueueKind.SEMAPHORE, NAME, 1, 1, 3));
        assertThat(apply(Commands.enter(2, QueueKind.SEMAPHORE, NAME, 2, 1, 4))
                        .getRefusal()
                        .getReason())
                .isEqualTo(Refusal.Reason.MISMATCH);
        apply(Commands.leave(1, QueueKind.SEMAPHORE, NAME, 1));
        assertThat(apply(Commands.enter(2, QueueKind.SEMAPHORE, NAME, 2, 1, 4)).hasRequest())
                .isTrue();
    }

    @Test
    void aBarrierLetsAllPassWithOneGenerationAndBeginsAnew() {
        apply(Commands.enter(1, QueueKind.BARRIER, NAME, 1, 1, 2));
        assertThat(events).isEmpty();
        apply(Commands.enter(2, QueueKind.BARRIER, NAME, 2, 1, 2));
        long generation = token(QueueKind.BARRIER, 1);
        assertThat(generation).isPositive().isEqualTo(token(QueueKind.BARRIER, 2));
        apply(Commands.leave(1, QueueKind.BARRIER, NAME, 1));
        apply(Commands.enter(1, QueueKind.BARRIER, NAME, 3, 1, 2));
        assertThat(token(QueueKind.BARRIER, 3)).isZero();
        apply(Commands.enter(2, QueueKind.BARRIER, NAME, 4, 1, 2));
        assertThat(token(QueueKind.BARRIER, 3)).isGreaterThan(generation);
        // A slow party still finds the outcome of its own generation.
        assertThat(token(QueueKind.BARRIER, 2)).isEqualTo(generation);
    }

    @Test
    void aBarrierBreaksWhenAPartyLeavesOrIsSilent() {
        apply(Commands.enter(1, QueueKind.BARRIER, NAME, 1, 1, 3));
        apply(Commands.enter(2, QueueKind.BARRIER, NAME, 2, 1, 3));
        apply(Commands.expire(1, firstHeardAt));
        assertThat(token(QueueKind.BARRIER, 2)).isEqualTo(QueuedRequest.BROKEN);
        apply(Commands.enter(3, QueueKind.BARRIER, NAME, 3, 1, 3));
        assertThat(token(QueueKind.BARRIER, 3)).isZero();
    }

    @Test
    void aCounterAddsAndComparesAndIsRemovedAtZero() {
        assertThat(apply(Commands.add(NAME, 5)).getCounter().getValue()).isEqualTo(5);
        CoordinationCommand swap = CoordinationCommand.newBuilder()
                .setChangeCounter(
                        ChangeCounter.newBuilder().setName(NAME).setExpected(5).setOperand(7))
                .build();
        assertThat(apply(swap).getCounter().getChanged()).isTrue();
        assertThat(apply(swap).getCounter().getChanged()).isFalse();
        assertThat(apply(Commands.add(NAME, -7)).getCounter().getValue()).isZero();
    }

    @Test
    void anEntryIsChangedOnlyWithTheVersionThatIsMeant() {
        long version = apply(Commands.put(NAME, "k", "a")).getEntry().getVersion();
        CoordinationCommand stale = CoordinationCommand.newBuilder()
                .setChangeEntry(
                        ChangeEntry.newBuilder().setMap(NAME).setKey("k").setExpectedVersion(version))
                .build();
        assertThat(apply(Commands.put(NAME, "k", "b")).getEntry().getVersion()).isGreaterThan(version);
        assertThat(apply(stale).getEntry().getChanged()).isFalse();
        CoordinationReply removed = apply(CoordinationCommand.newBuilder()
                .setChangeEntry(ChangeEntry.newBuilder().setMap(NAME).setKey("k"))
                .build());
        assertThat(removed.getEntry().getEntry().getValue().toStringUtf8()).isEqualTo("b");
    }

    @Test
    void boundsAreRefusedAndNothingIsLost() {
        assertThat(reason(Commands.enter(1, QueueKind.LOCK, "n".repeat(21), 1, 1, 1)))
                .contains(Refusal.Reason.LIMIT);
        assertThat(reason(Commands.put(NAME, "k", "more than ten"))).contains(Refusal.Reason.LIMIT);
        for (int request = 1; request <= 4; request++) {
            assertThat(reason(Commands.enter(1, QueueKind.LOCK, NAME, request, 1, 1)))
                    .isEmpty();
        }
        assertThat(reason(Commands.enter(1, QueueKind.LOCK, NAME, 5, 1, 1))).contains(Refusal.Reason.LIMIT);
        assertThat(reason(Commands.enter(1, QueueKind.LOCK, NAME, 4, 1, 1))).isEmpty();
        assertThat(reason(Commands.put(NAME, "1", "a"))).isEmpty();
        assertThat(reason(Commands.put(NAME, "2", "a"))).isEmpty();
        assertThat(reason(Commands.put(NAME, "3", "a"))).contains(Refusal.Reason.LIMIT);
        assertThat(reason(Commands.put(NAME, "2", "b"))).isEmpty();
        for (String counter : List.of("a", "b", "c")) {
            assertThat(reason(Commands.add(counter, 1))).isEmpty();
        }
        assertThat(reason(Commands.add("d", 1))).contains(Refusal.Reason.LIMIT);
        assertThat(reason(Commands.enter(1, QueueKind.LOCK, "y", 9, 1, 1))).contains(Refusal.Reason.LIMIT);
        assertThat(reason(Commands.add("a", 1))).isEmpty();
    }

    private Optional<Refusal.Reason> reason(CoordinationCommand command) {
        CoordinationReply reply = apply(command);
        return reply.hasRefusal() ? Optional.of(reply.getRefusal().getReason()) : Optional.empty();
    }

    @Test
    void whatIsNoCommandIsRefusedAndDoesNotThrow() {
        Bytes reply = machine.apply(new Command(1, 0, 0, 0, 1, Bytes.ofUtf8("nonsense")));
        assertThat(reply.isEmpty()).isFalse();
        assertThat(reason(CoordinationCommand.getDefaultInstance())).contains(Refusal.Reason.MALFORMED);
        assertThat(reason(Commands.enter(1, QueueKind.LOCK, NAME, 1, 2, 1))).contains(Refusal.Reason.MALFORMED);
    }

    @Test
    void aRestoredMachineServesTheSameQueue() throws Exception {
        long first = lock(1, 1);
        lock(2, 2);
        byte[] snapshot = snapshot(machine);
        machine = new CoordinationMachine();
        machine.restore(new ByteArrayInputStream(snapshot));
        unlock(1, 1);
        assertThat(token(QueueKind.LOCK, 2)).isGreaterThan(first);
    }

    /**
     * One command changes the holders of two locks. A replica that restored a snapshot before must grant the same
     * tokens as the others.
     */
    @Test
    void aRestoredMachineGrantsTheSameTokensWhenAClientLosesSeveralLocks() throws Exception {
        apply(Commands.enter(1, QueueKind.LOCK, "b", 1, 1, 1));
        apply(Commands.enter(1, QueueKind.LOCK, "a", 2, 1, 1));
        apply(Commands.enter(2, QueueKind.LOCK, "a", 3, 1, 1));
        apply(Commands.enter(2, QueueKind.LOCK, "b", 4, 1, 1));
        CoordinationMachine restored = new CoordinationMachine();
        restored.restore(new ByteArrayInputStream(snapshot(machine)));
        Command expire = new Command(
                ++index, 0, 0, 0, 3, Bytes.wrap(Commands.expire(1, firstHeardAt).toByteArray()));
        machine.apply(expire);
        restored.apply(expire);
        assertThat(snapshot(restored)).isEqualTo(snapshot(machine));
    }

    private static byte[] snapshot(CoordinationMachine of) throws IOException {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        of.snapshot().writeTo(out);
        return out.toByteArray();
    }
}

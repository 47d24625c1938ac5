// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.shedlock;

import static io.consenso.shedlock.LockReply.Outcome.BUSY;
import static io.consenso.shedlock.LockReply.Outcome.DONE;
import static io.consenso.shedlock.LockReply.Outcome.ENDED;
import static io.consenso.shedlock.LockReply.Outcome.FULL;
import static io.consenso.shedlock.LockReply.Outcome.LATE;
import static io.consenso.shedlock.LockReply.Outcome.MALFORMED;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.consenso.Bytes;
import io.consenso.Command;
import io.consenso.shedlock.LockReply.Outcome;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.HexFormat;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class ShedLockMachineTest {
    private static final UUID A = new UUID(1, 2);
    private static final UUID B = new UUID(3, 4);

    /** Format 1, which every later build must read: "a" is unlocked but lasts until 0x120; B holds "b" until 0x200. */
    static final String SNAPSHOT = "00000001 00000002"
            + " 0001 61 0000000000000001 0000000000000002 01 0000000000000100 0000000000000120"
            + " 0001 62 0000000000000003 0000000000000004 00 0000000000000100 0000000000000200";

    private final ShedLockMachine machine = new ShedLockMachine();

    static byte[] hex(String text) {
        return HexFormat.of().parseHex(text.replace(" ", ""));
    }

    private Bytes reply(long now, Bytes command) {
        return machine.apply(new Command(1, 0, now, 0, command));
    }

    private Outcome apply(long now, LockCommand command) {
        return LockReply.decode(reply(now, command.encode())).orElseThrow().outcome();
    }

    private Outcome lock(long now, String name, UUID holder, long millis) {
        return apply(now, LockCommand.lock(name, holder, millis, now));
    }

    private long until(String name) {
        return machine.query(Bytes.ofUtf8(name)).toLong();
    }

    private byte[] snapshot() throws IOException {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        machine.snapshot().writeTo(out);
        return out.toByteArray();
    }

    @Test
    void aLockEndsAfterItsTime() {
        assertThat(lock(100, "job", A, 50)).isEqualTo(DONE);
        assertThat(lock(149, "job", B, 50)).isEqualTo(BUSY);
        assertThat(apply(150, LockCommand.extend("job", A, 50))).isEqualTo(ENDED);
        assertThat(lock(150, "job", B, 50)).isEqualTo(DONE);
    }

    @Test
    void anUnlockedLockLastsForItsLeastTimeAndBelongsToNobody() {
        lock(100, "job", A, 50);
        assertThat(apply(110, LockCommand.unlock("job", A, 30))).isEqualTo(DONE);
        assertThat(apply(111, LockCommand.extend("job", A, 500))).isEqualTo(ENDED);
        assertThat(apply(111, LockCommand.unlock("job", A, 0))).isEqualTo(ENDED);
        assertThat(lock(129, "job", A, 50)).isEqualTo(BUSY);
        assertThat(lock(130, "job", B, 50)).isEqualTo(DONE);
    }

    @Test
    void aFormerHolderDoesNotTouchTheNextOne() {
        lock(100, "job", A, 50);
        lock(150, "job", B, 50);
        assertThat(apply(160, LockCommand.unlock("job", A, 0))).isEqualTo(ENDED);
        assertThat(apply(160, LockCommand.extend("job", A, 500))).isEqualTo(ENDED);
        assertThat(until("job")).isEqualTo(200);
    }

    @Test
    void refusesARequestFromBeforeTheEndOfTheLastLock() {
        lock(100, "job", A, 50);
        apply(110, LockCommand.unlock("job", A, 0));
        assertThat(apply(900, LockCommand.lock("job", B, 50, 109))).isEqualTo(LATE);
        assertThat(apply(900, LockCommand.lock("job", B, 50, 110))).isEqualTo(DONE);
    }

    @Test
    void aHugeTimeDoesNotOverflow() {
        lock(100, "job", A, Long.MAX_VALUE);
        apply(110, LockCommand.unlock("job", A, Long.MAX_VALUE));
        assertThat(lock(Long.MAX_VALUE - 1, "job", B, 1)).isEqualTo(BUSY);
    }

    @Test
    void forgetsEndedLocks() throws IOException {
        byte[] empty = snapshot();
        lock(100, "job", A, 50);
        apply(149 + ShedLockMachine.REMEMBERED_MILLIS, LockCommand.unlock("other", B, 0));
        assertThat(until("job")).isEqualTo(150);
        apply(150 + ShedLockMachine.REMEMBERED_MILLIS, LockCommand.unlock("other", B, 0));
        assertThat(until("job")).isZero();
        assertThat(snapshot()).isEqualTo(empty);
    }

    @Test
    @Tag("slow")
    void aFullGroupRefusesNewNamesUntilALockEnds() throws IOException {
        for (int i = 0; i < ShedLockMachine.LOCKS_MAX; i++) {
            assertThat(lock(100, "job" + i, A, 50 + i)).isEqualTo(DONE);
        }
        machine.restore(new ByteArrayInputStream(snapshot()));
        assertThat(lock(149, "new", B, 50)).isEqualTo(FULL);
        assertThat(apply(149, LockCommand.extend("job7", A, 500))).isEqualTo(DONE);
        assertThat(lock(150, "new", B, 50)).isEqualTo(DONE);
        assertThat(lock(150, "newer", B, 50)).isEqualTo(FULL);
    }

    @Test
    void answersMalformedCommandsAndChangesNothing() throws IOException {
        lock(100, "job", A, 50);
        byte[] before = snapshot();
        Bytes valid = LockCommand.lock("x", B, 1, 1).encode();
        for (Bytes command : List.of(
                Bytes.EMPTY,
                LockCommand.lock("", B, 1, 1).encode(),
                LockCommand.lock("x".repeat(257), B, 1, 1).encode(),
                LockCommand.lock("x", B, -1, 1).encode(),
                Bytes.concat(List.of(valid, Bytes.of((byte) 0xff))),
                Bytes.concat(List.of(Bytes.ofUtf8("?"), valid.slice(1))))) {
            assertThat(LockReply.decode(reply(1_000_000, command)).orElseThrow().outcome())
                    .isEqualTo(MALFORMED);
        }
        assertThat(snapshot()).isEqualTo(before);
    }

    @Test
    void storedCommandsAndSnapshotsKeepTheirFormat() throws IOException {
        String a = " 0000000000000001 0000000000000002 ";
        String b = " 0000000000000003 0000000000000004 ";
        reply(0x100, Bytes.wrap(hex("4c" + a + "0000000000000080 00000000000000ff 61")));
        reply(0x100, Bytes.wrap(hex("4c" + b + "0000000000000080 00000000000000ff 62")));
        reply(0x100, Bytes.wrap(hex("45" + b + "0000000000000100 0000000000000000 62")));
        Bytes reply = reply(0x110, Bytes.wrap(hex("55" + a + "0000000000000020 0000000000000000 61")));

        assertThat(reply.toArray()).isEqualTo(hex("44 0000000000000110 0000000000000120"));
        assertThat(snapshot()).isEqualTo(hex(SNAPSHOT));
    }

    @Test
    void readsFormat1AndRefusesANewerOne() throws IOException {
        machine.restore(new ByteArrayInputStream(hex(SNAPSHOT)));
        assertThat(apply(0x110, LockCommand.extend("a", A, 1))).isEqualTo(ENDED);
        assertThat(until("a")).isEqualTo(0x120);
        assertThat(apply(0x110, LockCommand.unlock("b", B, 0x30))).isEqualTo(DONE);
        assertThat(until("b")).isEqualTo(0x130);

        assertThatIOException()
                .isThrownBy(() -> machine.restore(new ByteArrayInputStream(hex("00000002 00000000"))))
                .withMessageContaining("newer build");
    }
}

// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.shedlock;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import io.consenso.Bytes;
import io.consenso.Command;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.util.Arrays;
import java.util.Random;
import java.util.UUID;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;

class AnyInputProperties {
    private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();

    private static byte[] damaged(byte[] valid, Random random) {
        byte[] bytes = Arrays.copyOf(valid, random.nextBoolean() ? valid.length : random.nextInt(2 * valid.length));
        for (int changes = random.nextInt(4); changes > 0 && bytes.length > 0; changes--) {
            bytes[random.nextInt(bytes.length)] = (byte) (random.nextBoolean() ? 0x7f : random.nextInt());
        }
        return bytes;
    }

    @Property(tries = 3_000)
    void anyCommandGetsAReplyAndLeavesAStateThatCanBeRestored(@ForAll Random random) throws IOException {
        ShedLockMachine machine = new ShedLockMachine();
        byte[] valid = LockCommand.lock("j".repeat(200), new UUID(1, 2), 50, 100)
                .encode()
                .toArray();
        Bytes input = Bytes.wrap(damaged(valid, random));

        assertThat(LockReply.decode(machine.apply(new Command(1, 0, 100, 0, input))))
                .isPresent();
        assertThat(machine.query(input).toLong()).isZero();
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        machine.snapshot().writeTo(out);
        machine.restore(new ByteArrayInputStream(out.toByteArray()));
    }

    @Property(tries = 3_000)
    void anyReplyIsDecodedExactlyOrNotAtAll(@ForAll Random random) {
        Bytes valid = new LockReply(LockReply.Outcome.DONE, 1, 2).encode();
        Bytes input = Bytes.wrap(damaged(valid.toArray(), random));
        LockReply.decode(input).ifPresent(reply -> assertThat(reply.encode()).isEqualTo(input));
    }

    @Property(tries = 3_000)
    void anySnapshotIsReadOrRefusedWithLittleMemory(@ForAll Random random) {
        byte[] input = damaged(ShedLockMachineTest.hex(ShedLockMachineTest.SNAPSHOT), random);
        // The first call may load classes.
        restore(input);
        long before = THREADS.getCurrentThreadAllocatedBytes();
        restore(input);
        assertThat(THREADS.getCurrentThreadAllocatedBytes() - before).isLessThan(512 << 10);
    }

    private static void restore(byte[] input) {
        try {
            new ShedLockMachine().restore(new ByteArrayInputStream(input));
        } catch (IOException e) {
            assertThat(e.getMessage()).contains("snapshot");
        }
    }
}

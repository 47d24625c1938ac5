// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.paxos.internal.wire;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Bytes;
import io.consenso.paxos.internal.wire.Message.Slots;
import io.consenso.spi.Entry;
import io.consenso.spi.Frame;
import io.consenso.spi.MalformedFrameException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/** Compares the short way of encoding and decoding with the generated code. */
class FrequentFramesTest {
    private static final long SEED = Long.getLong("consenso.seed", 1);

    private final SplittableRandom random = new SplittableRandom(SEED);

    @Test
    void frequentMessagesHaveTheBytesOfTheGeneratedCode() {
        for (int i = 0; i < 300; i++) {
            for (Message message : frequentMessages()) {
                Frame frame = PaxosCodec.encodeAny(message);
                assertThat(FrequentFrames.encode(message)).as("%s", message).isEqualTo(frame);
                assertThat(FrequentFrames.decode(frame.toBytes())).isEqualTo(message);
            }
        }
    }

    @Test
    void aChangedFrameIsDecodedAsByTheGeneratedCodeOrLeftToIt() throws MalformedFrameException {
        int decoded = 0;
        for (int i = 0; i < 20; i++) {
            for (Message message : frequentMessages()) {
                for (Bytes frame :
                        changed(PaxosCodec.encodeAny(message).toBytes().toArray())) {
                    Message frequent = FrequentFrames.decode(frame);
                    if (frequent != null) {
                        assertThat(frequent).isEqualTo(PaxosCodec.decodeAny(frame));
                        decoded++;
                    }
                }
            }
        }
        assertThat(decoded).isGreaterThan(1_000);
    }

    /** Returns copies that end early or late, or have another value in one byte of the header. */
    private List<Bytes> changed(byte[] frame) {
        List<Bytes> copies = new ArrayList<>();
        copies.add(Bytes.of(Arrays.copyOf(frame, frame.length + 1)));
        for (int at = 0; at <= frame[0]; at++) {
            copies.add(Bytes.of(Arrays.copyOf(frame, at)));
            int old = frame[at];
            for (int value : new int[] {0, old + 1, old - 1, old + 8, old - 8, old ^ 0x80, random.nextInt()}) {
                byte[] copy = frame.clone();
                copy[at] = (byte) value;
                copies.add(Bytes.wrap(copy));
            }
        }
        return copies;
    }

    /** Returns numbers of all lengths, and often 0 and the highest one. */
    private long number() {
        return switch (random.nextInt(8)) {
            case 0 -> 0;
            case 1 -> Long.MAX_VALUE;
            default -> random.nextLong() >>> random.nextInt(1, Long.SIZE);
        };
    }

    private Entry entry(long index, long epoch) {
        Entry.Kind[] kinds = Entry.Kind.values();
        byte[] payload = new byte[random.nextBoolean() ? 0 : random.nextInt(300)];
        random.nextBytes(payload);
        return new Entry(index, epoch, kinds[random.nextInt(kinds.length)], Bytes.wrap(payload));
    }

    private List<Message> frequentMessages() {
        long id = random.nextBoolean() ? number() : random.nextLong();
        long ballot = Math.max(1, number());
        long slot = Math.max(1, number());
        return List.of(
                new Message.Accept(ballot, number(), List.of(entry(slot, ballot))),
                new Message.Accepted(ballot, number(), List.of(new Slots(slot, Math.max(slot, number())))),
                new Message.Chosen(ballot, number()),
                new Message.Heartbeat(ballot, number(), number()),
                new Message.HeartbeatReply(ballot, number(), number(), number()),
                new Message.ReadIndexRequest(id),
                new Message.ReadIndexReply(id, number()),
                new Message.ReadProbe(id),
                new Message.ReadProbeReply(id, number(), number()));
    }
}

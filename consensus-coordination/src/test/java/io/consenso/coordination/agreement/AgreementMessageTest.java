// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.coordination.agreement;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.consenso.Bytes;
import io.consenso.PeerId;
import io.consenso.coordination.agreement.AgreementMessage.Endorsement;
import io.consenso.coordination.agreement.AgreementMessage.OralOrder;
import io.consenso.coordination.agreement.AgreementMessage.Proposals;
import io.consenso.coordination.agreement.AgreementMessage.SignedOrder;
import io.consenso.coordination.agreement.AgreementMessage.Start;
import io.consenso.spi.MalformedFrameException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class AgreementMessageTest {
    private static final PeerId P1 = PeerId.of("p1");
    private static final PeerId P2 = PeerId.of("p2");
    private static final Bytes ATTACK = Bytes.ofUtf8("attack");
    private static final List<AgreementMessage> MESSAGES = List.of(
            new Start(),
            new Proposals(2, Map.of(P1, ATTACK, P2, Bytes.EMPTY)),
            new OralOrder(List.of(P1, P2), Optional.of(ATTACK)),
            new OralOrder(List.of(P1), Optional.of(Bytes.EMPTY)),
            new OralOrder(List.of(P1), Optional.empty()),
            new SignedOrder(
                    ATTACK, List.of(new Endorsement(P1, Bytes.ofLong(1)), new Endorsement(P2, Bytes.ofLong(2)))));

    private static Bytes encoded(AgreementMessage message) {
        return AgreementMessage.CODEC.encode(message).toBytes();
    }

    @Test
    void everyMessageComesBackAsItWas() throws MalformedFrameException {
        for (AgreementMessage message : MESSAGES) {
            assertThat(AgreementMessage.CODEC.decode(encoded(message))).isEqualTo(message);
        }
    }

    @Test
    void framesAreDescribedForReaders() {
        assertThat(MESSAGES.stream().map(message -> Agreement.describe(encoded(message))))
                .containsExactly(
                        "Start",
                        "Proposals p1=attack p2=0:",
                        "Order p1>p2 attack",
                        "Order p1 0:",
                        "Order p1 nothing",
                        "SignedOrder p1>p2 attack");
        assertThat(Agreement.describe(Bytes.ofUtf8("?"))).isEqualTo("Malformed");
    }

    @Test
    void framesWithoutAMeaningAreMalformed() {
        List<Bytes> frames = List.of(
                Bytes.EMPTY,
                // No message has this number.
                Bytes.of((byte) 4),
                // An oral order whose path has an empty name.
                Bytes.of((byte) 2, (byte) 1, (byte) 0, (byte) 0),
                // Two proposals of p1.
                Bytes.of(new byte[] {1, 1, 2, 2, 'p', '1', 2, 'p', '1', 0, 0}));
        for (Bytes frame : frames) {
            assertThatThrownBy(() -> AgreementMessage.CODEC.decode(frame)).isInstanceOf(MalformedFrameException.class);
        }
    }

    /** A damaged frame is either malformed or a message that every algorithm can handle. */
    @Test
    void aDamagedFrameStopsNoReplica() {
        SplittableRandom random = new SplittableRandom(1);
        int read = 0;
        int malformed = 0;
        for (int i = 0; i < 20_000; i++) {
            byte[] damaged =
                    encoded(MESSAGES.get(random.nextInt(MESSAGES.size()))).toArray();
            damaged[random.nextInt(damaged.length)] = (byte) random.nextInt();
            try {
                AgreementMessage message = AgreementMessage.CODEC.decode(Bytes.of(damaged));
                read++;
                hearAll(message);
            } catch (MalformedFrameException _) {
                malformed++;
            }
        }
        assertThat(read).isPositive();
        assertThat(malformed).isPositive();
    }

    private static void hearAll(AgreementMessage message) {
        List<PeerId> peers = LockStep.peers(4);
        PeerId self = peers.get(3);
        List<RoundAlgorithm<?>> algorithms = List.of(
                new FloodSet(self, peers, 2, Aggregation.minimum()),
                new OralMessageAlgorithm(self, peers, P1, 1, ATTACK),
                new InteractiveConsistencyAlgorithm(self, peers, 1, ATTACK),
                new SignedMessageAlgorithm("agreement", self, peers, P1, 1, ATTACK, new ToySignatures(self)));
        for (RoundAlgorithm<?> algorithm : algorithms) {
            if (message.round() >= 1 && message.round() <= algorithm.rounds()) {
                algorithm.end(message.round(), List.of(new RoundAlgorithm.Received(P2, message)));
                assertThat(algorithm.outcome()).isNotNull();
            }
        }
    }
}

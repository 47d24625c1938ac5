// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.paxos.internal.log;

import static io.consenso.internal.FieldWriter.numberSize;

import com.google.protobuf.InvalidProtocolBufferException;
import io.consenso.Bytes;
import io.consenso.engine.InvariantViolation;
import io.consenso.internal.FieldWriter;
import io.consenso.paxos.internal.wire.Ballot;
import io.consenso.paxos.proto.StoredPromise;

/**
 * The durable state of an acceptor besides its records. It is stored as one value, so that no write changes only a part
 * of it.
 *
 * @param promised the highest promised ballot
 * @param watermark every slot up to this one is chosen
 * @param incarnation a random number that this member drew for its storage; part of its ballots
 */
public record HardState(long promised, long watermark, int incarnation) {
    /** The state before the first promise. */
    public static final HardState INITIAL = new HardState(Ballot.ZERO, 0, 0);

    public HardState {
        if (promised < Ballot.ZERO || watermark < 0 || incarnation < 0 || incarnation >= Ballot.INCARNATIONS) {
            throw new InvariantViolation("invalid acceptor state: promised " + promised + ", watermark " + watermark
                    + ", incarnation " + incarnation);
        }
    }

    /** Needs no builder, because nearly every write contains a new watermark. */
    public Bytes encode() {
        return new FieldWriter(numberSize(promised) + numberSize(watermark) + numberSize(incarnation))
                .number(StoredPromise.PROMISED_FIELD_NUMBER, promised)
                .number(StoredPromise.WATERMARK_FIELD_NUMBER, watermark)
                .number(StoredPromise.INCARNATION_FIELD_NUMBER, incarnation)
                .toBytes();
    }

    public static HardState decode(Bytes bytes) {
        try {
            StoredPromise stored = StoredPromise.parseFrom(bytes.toArray());
            return new HardState(stored.getPromised(), stored.getWatermark(), stored.getIncarnation());
        } catch (InvalidProtocolBufferException e) {
            throw new InvariantViolation("cannot decode the stored promise: " + bytes + ": " + e.getMessage());
        }
    }
}

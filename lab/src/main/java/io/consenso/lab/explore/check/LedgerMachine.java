// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab.explore.check;

import io.consenso.Bytes;
import io.consenso.Command;
import io.consenso.PeerId;
import io.consenso.StateMachine;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;

/** Counts commands and reports each one to the ledger of its history. */
public class LedgerMachine implements StateMachine {
    private final PeerId peer;
    private final History history;
    private long count;
    private long last;

    /** A reply: the number of the history, and how many commands the state contains. */
    public record Reply(int history, long position) {
        public static Reply of(Bytes bytes) {
            return new Reply((int) (bytes.toLong() >>> 32), bytes.toLong() & 0xFFFFFFFFL);
        }

        Bytes toBytes() {
            return Bytes.ofLong((long) history << 32 | position);
        }
    }

    public LedgerMachine(PeerId peer, History history) {
        this.peer = peer;
        this.history = history;
    }

    @Override
    public Bytes apply(Command command) {
        last = command.payload().toLong();
        history.ledger().applied(peer, ++count, last);
        return new Reply(history.ledger().historyOfReply(last, history.number()), count).toBytes();
    }

    @Override
    public Bytes query(Bytes query) {
        return new Reply(history.number(), count).toBytes();
    }

    final long count() {
        return count;
    }

    @Override
    public void versionRaised(int version) {
        history.events().versionRaised();
    }

    @Override
    public Snapshot snapshot() {
        return Bytes.wrap(
                ByteBuffer.allocate(2 * Long.BYTES).putLong(count).putLong(last).array())::writeTo;
    }

    @Override
    public void restore(InputStream in) throws IOException {
        DataInputStream data = new DataInputStream(in);
        count = data.readLong();
        last = data.readLong();
        if (count > 0) {
            history.ledger().applied(peer, count, last);
        }
    }
}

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
import java.util.function.Supplier;

/** Counts commands and reports each one to the ledger of its history. */
public class LedgerMachine implements StateMachine {
    private final PeerId peer;
    private final Supplier<History> history;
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

    /** @param history returns the history that the replica has entered */
    public LedgerMachine(PeerId peer, Supplier<History> history) {
        this.peer = peer;
        this.history = history;
    }

    @Override
    public Bytes apply(Command command) {
        last = command.payload().toLong();
        ledger().applied(peer, ++count, last);
        return new Reply(ledger().historyOfReply(last, history.get().number()), count).toBytes();
    }

    @Override
    public Bytes query(Bytes query) {
        return new Reply(history.get().number(), count).toBytes();
    }

    final Ledger ledger() {
        return history.get().ledger();
    }

    final long count() {
        return count;
    }

    @Override
    public void versionRaised(int version) {
        history.get().events().versionRaised();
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
            ledger().applied(peer, count, last);
        }
    }
}

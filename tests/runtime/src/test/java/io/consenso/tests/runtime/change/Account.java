// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.change;

import io.consenso.Bytes;
import io.consenso.Codec;
import io.consenso.ConsensusException;
import io.consenso.SimpleStateMachine;
import io.consenso.StateView;
import io.consenso.ViewableState;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** A balance. The builds differ only in the command {@code 100}, so that a single entry shows a difference. */
final class Account extends SimpleStateMachine<String, Long> implements ViewableState {
    /** What a build does with the command {@code 100}. */
    enum Build {
        FIRST,
        REJECTS,
        CANNOT_DECODE,
        ADDS_36,
        WRITES_OTHER_ROW,
        SWAPS_WRITES,
        /** Differs only when a session ends. */
        THROWS_AT_EXPIRY
    }

    private final Build build;
    long balance;

    /** Is in the snapshots and the checks, but in no outcome. */
    long hidden;

    /** The snapshots that the runtime has not released. */
    int openSnapshots;

    Account(Build build) {
        super(Codec.of(command -> command.getBytes(StandardCharsets.UTF_8), bytes -> decode(build, bytes)), Codec.LONG);
        this.build = build;
    }

    private static String decode(Build build, byte[] bytes) throws IOException {
        String command = new String(bytes, StandardCharsets.UTF_8);
        if (build == Build.CANNOT_DECODE && command.equals("100")) {
            throw new IOException("unknown type");
        }
        return command;
    }

    @Override
    protected Long apply(String command) {
        Build acting = command.equals("100") ? build : Build.FIRST;
        if (acting == Build.REJECTS) {
            throw new ConsensusException.Rejected("unknown command");
        }
        balance += acting == Build.ADDS_36 ? 36 : Long.parseLong(command);
        if (acting == Build.SWAPS_WRITES) {
            write("last", "overwritten");
            write("last", command);
            context().schedule("audit", Long.MAX_VALUE - 1, "0");
            write("balance", "" + balance);
        } else {
            write("balance", "" + balance);
            write("last", acting == Build.WRITES_OTHER_ROW ? "one hundred" : command);
            context().schedule("audit", Long.MAX_VALUE - 1, "0");
        }
        return balance;
    }

    @Override
    public void sessionExpired(long session, long timeMillis) {
        if (build == Build.THROWS_AT_EXPIRY) {
            throw new IllegalStateException("unknown session");
        }
    }

    private void write(String key, String value) {
        effects().digestRow("fields", Bytes.ofUtf8(key), Bytes.ofUtf8(value));
    }

    @Override
    protected Long answer() {
        return balance;
    }

    @Override
    public StateView view(long index) {
        Bytes answer = Bytes.ofLong(balance);
        Bytes all = encode();
        return new StateView() {
            @Override
            public Bytes query(Bytes query) {
                return answer;
            }

            @Override
            public boolean writeTo(OutputStream out) throws IOException {
                all.writeTo(out);
                return true;
            }
        };
    }

    @Override
    public Snapshot snapshot() {
        Bytes all = encode();
        openSnapshots++;
        return new Snapshot() {
            @Override
            public void writeTo(OutputStream out) throws IOException {
                all.writeTo(out);
            }

            @Override
            public void release() {
                openSnapshots--;
            }
        };
    }

    private Bytes encode() {
        return Bytes.concat(List.of(Bytes.ofLong(balance), Bytes.ofLong(hidden)));
    }

    @Override
    public void restore(InputStream in) throws IOException {
        Bytes all = Bytes.readFrom(in);
        balance = all.slice(0, Long.BYTES).toLong();
        hidden = all.slice(Long.BYTES).toLong();
    }
}

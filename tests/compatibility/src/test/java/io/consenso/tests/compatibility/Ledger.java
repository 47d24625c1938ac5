// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.compatibility;

import io.consenso.Bytes;
import io.consenso.Command;
import io.consenso.DecidingStateMachine;
import io.consenso.PrimaryStateMachine;
import io.consenso.ReplicatedState;
import io.consenso.StateMachine;
import java.io.IOException;
import java.io.InputStream;

/**
 * A state that keeps one line for each command, with all that the replica passed to it. The line is also the reply. The
 * released builds run this class to write the samples, so its lines and its snapshot must not change.
 */
abstract class Ledger {
    /** The command for which a ledger throws an exception. */
    static final Bytes THROW = Bytes.ofUtf8("throw");

    private static final int SHOWN_BYTES_MAX = 40;

    private final StringBuilder lines = new StringBuilder();

    /** Returns an empty ledger in the style that the group is named after. Other groups are active. */
    static ReplicatedState of(String group) {
        return switch (group) {
            case "semi-active" -> new SemiActive();
            case "passive" -> new Passive();
            default -> new Active();
        };
    }

    static String line(Command command) {
        Bytes payload = command.payload();
        requireValid(payload);
        String text = payload.length() <= SHOWN_BYTES_MAX
                ? payload.toUtf8()
                : payload.length() + " bytes with checksum " + payload.crc32c();
        return "session " + command.session() + " at " + command.index() + "." + command.ordinal() + ", time "
                + command.timeMillis() + ", random " + command.random().nextInt() + ": '" + text + "'";
    }

    static void requireValid(Bytes command) {
        if (command.equals(THROW)) {
            throw new IllegalArgumentException("the ledger refuses this command");
        }
    }

    final Bytes append(String line) {
        lines.append(line).append('\n');
        return Bytes.ofUtf8(line);
    }

    public final void sessionExpired(long session, long timeMillis) {
        append("session " + session + " expired, time " + timeMillis);
    }

    public final Bytes query(Bytes ignored) {
        return Bytes.ofUtf8(lines.toString());
    }

    public final ReplicatedState.Snapshot snapshot() {
        return query(Bytes.EMPTY)::writeTo;
    }

    public final void restore(InputStream in) throws IOException {
        lines.setLength(0);
        lines.append(Bytes.readFrom(in).toUtf8());
    }

    private static final class Active extends Ledger implements StateMachine {
        @Override
        public Bytes apply(Command command) {
            return append(line(command));
        }
    }

    private static final class SemiActive extends Ledger implements DecidingStateMachine {
        @Override
        public Bytes decide(Bytes command) {
            requireValid(command);
            return Bytes.ofLong(System.nanoTime() % 1_000_000);
        }

        @Override
        public Bytes apply(Command command, Bytes decision) {
            return append(line(command) + ", decision " + decision.toLong());
        }
    }

    private static final class Passive extends Ledger implements PrimaryStateMachine {
        @Override
        public Executed execute(Command request) {
            Bytes line = Bytes.ofUtf8(line(request));
            return new Executed(line, line);
        }

        @Override
        public void applyUpdate(Bytes update) {
            append(update.toUtf8());
        }
    }
}

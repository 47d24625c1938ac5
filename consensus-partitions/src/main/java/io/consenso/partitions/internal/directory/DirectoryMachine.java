// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.partitions.internal.directory;

import com.google.protobuf.InvalidProtocolBufferException;
import io.consenso.Bytes;
import io.consenso.Codec;
import io.consenso.Command;
import io.consenso.ConsensusException;
import io.consenso.StateMachine;
import io.consenso.partitions.proto.TableChange;
import java.io.IOException;
import java.io.InputStream;
import java.util.Optional;

/** Stores the rows that the leader has computed. It decides nothing, so builds with different planners never differ. */
public final class DirectoryMachine implements StateMachine {
    static final Bytes APPLIED = Bytes.of((byte) 1);

    private volatile Table table = Table.EMPTY;
    private volatile Bytes admitted = Bytes.EMPTY;

    /** Any thread. */
    public Table table() {
        return table;
    }

    /** Returns the command for a change of the controller. No other enters the log through this replica. */
    Bytes admit(TableChange change) {
        Bytes command = Bytes.wrap(change.toByteArray());
        admitted = command;
        return command;
    }

    /** Otherwise any client could change the members of all partitions, which only administrators may do. */
    @Override
    public Optional<Codec<?>> admissionCodec() {
        return Optional.of(Codec.<byte[]>of(bytes -> bytes, bytes -> {
            if (!Bytes.wrap(bytes).equals(admitted)) {
                throw new IllegalArgumentException("only its leader changes the directory of partitions");
            }
            return bytes;
        }));
    }

    /** A replica forwards commands, so a change may come from a former leader. Then its version is outdated. */
    @Override
    public Bytes apply(Command command) {
        TableChange change;
        try {
            change = TableChange.parseFrom(command.payload().asByteBuffer());
        } catch (InvalidProtocolBufferException _) {
            throw new ConsensusException.Rejected(
                    "this group is the directory of partitions, and takes no other commands");
        }
        Table before = table;
        if (change.getVersion() != before.version()) {
            return Bytes.EMPTY;
        }
        table = before.with(change, before.version() + 1);
        return APPLIED;
    }

    @Override
    public Bytes query(Bytes query) {
        throw new ConsensusException.Rejected("this group is the directory of partitions, and answers no queries");
    }

    @Override
    public Snapshot snapshot() {
        Table now = table;
        return out -> TableChange.newBuilder()
                .setVersion(now.version())
                .setHeader(now.header())
                .addAllRows(now.rows().values())
                .build()
                .writeTo(out);
    }

    /** An empty stream is an empty directory, which the reports of the nodes fill. */
    @Override
    public void restore(InputStream in) throws IOException {
        TableChange all = TableChange.parseFrom(in);
        table = Table.EMPTY.with(all, all.getVersion());
    }
}

// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab.diskstate;

import io.consenso.Bytes;
import io.consenso.TypedGroup;
import io.consenso.examples.LocalProcess;
import io.consenso.runtime.Replica;
import io.consenso.runtime.ReplicaOptions;
import java.io.IOException;
import java.nio.file.Path;

/** A group of one replica with {@link Rows}. */
final class SoleReplica implements AutoCloseable {
    private final SoleMember member;
    final Replica replica;
    final TypedGroup<Bytes, Long, Long, Bytes> rows;

    SoleReplica(Path directory, int port) throws IOException {
        this(directory, port, ReplicaOptions.defaults());
    }

    SoleReplica(Path directory, int port, ReplicaOptions options) throws IOException {
        member = SoleMember.start(directory, port, new Rows(), options);
        replica = member.replica();
        rows = replica.typed(Rows.SCHEMA);
    }

    /** Takes a directory, a port and a key. Starts the replica, reads the key, and writes a row. */
    public static void main(String[] args) throws Exception {
        LocalProcess.exitWithParent();
        var started = new SoleReplica(Path.of(args[0]), Integer.parseInt(args[1]));
        started.rows.query(Long.parseLong(args[2])).get();
        started.rows.propose(Rows.put(0)).get();
        Restart.answered();
    }

    @Override
    public void close() throws IOException {
        member.close();
    }
}

// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime;

import io.consenso.ReplicatedState;
import io.consenso.runtime.proto.SnapshotHeader;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.zip.Deflater;
import java.util.zip.DeflaterOutputStream;
import java.util.zip.Inflater;
import java.util.zip.InflaterInputStream;

/**
 * Writes and reads the state that follows the header of a snapshot. The header is never compressed, so that every build
 * can read the version in it and refuse the rest.
 */
final class SnapshotCodec {
    private static final int BUFFER_BYTES = 8 << 10;

    private SnapshotCodec() {}

    /** Writes the state in the format that the header names. */
    static void writeState(SnapshotHeader header, ReplicatedState.Snapshot state, OutputStream out) throws IOException {
        if (!header.getCompressed()) {
            state.writeTo(out);
            return;
        }
        Deflater deflater = new Deflater(Deflater.BEST_SPEED);
        try {
            DeflaterOutputStream compressing = new DeflaterOutputStream(out, deflater, BUFFER_BYTES);
            OutputStream buffered = new BufferedOutputStream(compressing, BUFFER_BYTES);
            state.writeTo(buffered);
            buffered.flush();
            compressing.finish();
        } finally {
            deflater.end();
        }
    }

    /** Restores the state from the format that the header names. Throws if the version in the header lacks it. */
    static void readState(SnapshotHeader header, ReplicatedState machine, InputStream in) throws IOException {
        if (!header.getCompressed()) {
            machine.restore(in);
            return;
        }
        if (!Format.COMPRESSED_SNAPSHOTS.isPartOf(EntryCodec.fromProto(header.getVersion()))) {
            throw new IOException("the snapshot is compressed, but the version of its group does not allow that");
        }
        Inflater inflater = new Inflater();
        try {
            machine.restore(new BufferedInputStream(new InflaterInputStream(in, inflater, BUFFER_BYTES), BUFFER_BYTES));
        } finally {
            inflater.end();
        }
    }
}

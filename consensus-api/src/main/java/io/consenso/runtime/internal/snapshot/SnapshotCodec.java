// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.snapshot;

import io.consenso.Bytes;
import io.consenso.ReplicatedState;
import io.consenso.runtime.internal.files.StateLoading;
import io.consenso.runtime.internal.wire.EntryCodec;
import io.consenso.runtime.internal.wire.LegacyRule;
import io.consenso.runtime.proto.SnapshotHeader;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.zip.Deflater;
import java.util.zip.DeflaterOutputStream;
import java.util.zip.Inflater;
import java.util.zip.InflaterInputStream;

/**
 * Writes and reads the state that follows the header of a snapshot. The header is never compressed, so that every build
 * can read the version in it and refuse the rest. The length of a compressed state follows it, so that
 * {@link InputStream#available} is exact in both formats.
 */
public final class SnapshotCodec {
    private static final int BUFFER_BYTES = 8 << 10;

    private SnapshotCodec() {}

    /** Reads the last bytes of the content of a snapshot. */
    public interface End {
        Bytes last(int count) throws IOException;
    }

    /** Writes the state in the format that the header names. */
    static void writeState(SnapshotHeader header, ReplicatedState.Snapshot state, OutputStream out) throws IOException {
        if (!header.getCompressed()) {
            state.writeTo(out);
            return;
        }
        Deflater deflater = new Deflater(Deflater.BEST_SPEED);
        try {
            DeflaterOutputStream compressing = new DeflaterOutputStream(out, deflater, BUFFER_BYTES) {
                @Override
                public void close() throws IOException {
                    // A state machine may close its stream, but the length must still follow.
                    finish();
                }
            };
            OutputStream buffered = new BufferedOutputStream(compressing, BUFFER_BYTES);
            state.writeTo(buffered);
            buffered.flush();
            compressing.finish();
            new DataOutputStream(out).writeLong(deflater.getBytesRead());
        } finally {
            deflater.end();
        }
    }

    /**
     * Restores the state from the format that the header names. Throws if the version in the header lacks it.
     *
     * @param in the content of the snapshot after the header
     */
    public static void readState(SnapshotHeader header, ReplicatedState machine, InputStream in, End end)
            throws IOException {
        if (!header.getCompressed()) {
            restore(machine, in);
            return;
        }
        if (LegacyRule.UNCOMPRESSED_SNAPSHOTS.appliesTo(EntryCodec.fromProto(header.getVersion()))) {
            throw new IOException("the snapshot is compressed, but the version of its group does not allow that");
        }
        long length = end.last(Long.BYTES).toLong();
        Inflater inflater = new Inflater();
        try {
            InputStream state = new InflaterInputStream(in, inflater, BUFFER_BYTES) {
                @Override
                public int available() {
                    return (int) Math.min(length - inflater.getBytesWritten(), Integer.MAX_VALUE);
                }
            };
            restore(machine, new BufferedInputStream(state, BUFFER_BYTES));
        } finally {
            inflater.end();
        }
    }

    private static void restore(ReplicatedState machine, InputStream in) throws IOException {
        try {
            machine.restore(in);
        } catch (Throwable t) {
            StateLoading.explain("restore", t);
            throw t;
        }
    }
}

// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.migration;

import com.google.protobuf.ByteString;
import io.consenso.MigratingState;
import io.consenso.runtime.internal.node.ReplicaContext;
import io.consenso.runtime.proto.MigrationPart;
import java.time.Duration;
import java.util.Objects;

/** Asks the state for parts of a migration, and adapts their size to what the last one has cost. Apply lane only. */
final class PartPlanner {
    /**
     * The time to plan, check and apply a part. Commands wait about this long. With less, the fixed cost of committing
     * each part dominates the migration.
     */
    private static final long TARGET_NANOS = Duration.ofMillis(12).toNanos();

    private static final int TARGET_BYTES = 256 << 10;

    /** Fewer rows would save little time, because a part also has a fixed cost. */
    private static final int ROWS_MIN = 8;

    private static final int ROWS_MAX = 2_048;

    private final ReplicaContext context;
    private final long bytesMax;

    // Of the last part.
    private int rows = ROWS_MIN / 2;
    private int bytes;
    private long nanos;

    PartPlanner(ReplicaContext context, long bytesMax) {
        this.context = context;
        this.bytesMax = bytesMax;
    }

    void applied(long applyNanos) {
        nanos += applyNanos;
    }

    /** Throws what the state throws, or {@link IllegalStateException} if even one row fits into no entry. */
    MigrationPart.Builder plan(MigratingState state, int version) {
        for (int rowsMax = nextRowsMax(); ; rowsMax /= 2) {
            long start = context.host().nanoTime();
            MigratingState.Part part = Objects.requireNonNull(state.planPart(version, rowsMax), "the part is null");
            int length = part.changes().length();
            if (length <= bytesMax) {
                rows = Math.max(1, Math.min(rowsMax, part.rows()));
                bytes = length;
                nanos = context.host().nanoTime() - start;
                return MigrationPart.newBuilder()
                        .setVersion(version)
                        .setChanges(ByteString.copyFrom(part.changes().asByteBuffer()))
                        .setRows(part.rows())
                        .setRowsLeft(part.rowsLeft());
            } else if (rowsMax == 1) {
                throw new IllegalStateException("a part with one row has " + length + " bytes, but an entry holds only "
                        + bytesMax + "; raise commandBytesMax");
            }
        }
    }

    private int nextRowsMax() {
        // One slow part may only have met a pause of the process.
        double byTime = Math.max(ROWS_MIN, rows * Math.max(0.5, (double) TARGET_NANOS / Math.max(1, nanos)));
        double bySize = (double) rows * Math.min(TARGET_BYTES, bytesMax) / Math.max(1, bytes);
        return (int) Math.max(1, Math.min(Math.min(2 * rows, ROWS_MAX), Math.min(byTime, bySize)));
    }
}

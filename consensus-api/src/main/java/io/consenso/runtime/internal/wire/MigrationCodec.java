// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.wire;

import io.consenso.Bytes;
import io.consenso.ForeignText;
import io.consenso.MigrationStatus;
import io.consenso.runtime.proto.EntryHeader;
import io.consenso.runtime.proto.MigrationPart;
import io.consenso.runtime.proto.MigrationProgress;
import io.consenso.spi.MalformedFrameException;
import java.util.Optional;

/** Encodes and decodes the parts and the progress of migrations. */
public final class MigrationCodec {
    private MigrationCodec() {}

    /** Returns the part in the payload of a COMMANDS entry, if it has one. */
    public static Optional<MigrationPart> decodeEntry(Bytes payload) throws MalformedFrameException {
        EntryHeader header = Headers.parse(payload, EntryHeader.parser()).header();
        return header.hasMigration() ? Optional.of(header.getMigration()) : Optional.empty();
    }

    /** Returns the length of the changes of the part in the payload of a COMMANDS entry, or 0 if it has none. */
    public static int changedBytes(Bytes payload) throws MalformedFrameException {
        return decodeEntry(payload).map(part -> part.getChanges().size()).orElse(0);
    }

    public static MigrationProgress encode(MigrationStatus status) {
        MigrationProgress.Builder progress = MigrationProgress.newBuilder()
                .setVersion(status.version())
                .setRowsDone(status.rowsDone())
                .setRowsLeft(status.rowsLeft());
        status.problem().ifPresent(progress::setProblem);
        return progress.build();
    }

    public static MigrationStatus decode(MigrationProgress progress) {
        return new MigrationStatus(
                progress.getVersion(),
                progress.getRowsDone(),
                progress.getRowsLeft(),
                progress.hasProblem() ? Optional.of(ForeignText.line(progress.getProblem())) : Optional.empty());
    }
}

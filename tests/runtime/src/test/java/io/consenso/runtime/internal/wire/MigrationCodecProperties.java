// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.wire;

import static io.consenso.tests.fixtures.AnyInput.checkBytes;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.consenso.Bytes;
import io.consenso.MigrationStatus;
import io.consenso.Version;
import io.consenso.runtime.proto.EntryHeader;
import io.consenso.runtime.proto.MigrationPart;
import io.consenso.runtime.proto.MigrationProgress;
import io.consenso.spi.MalformedFrameException;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;

/** Gives any bytes to the decoders of the parts and the progress of a migration. */
class MigrationCodecProperties {
    @Property(tries = 200)
    void entryWithAPart(@ForAll Random random) throws Exception {
        MigrationPart part = MigrationPart.newBuilder()
                .setVersion(2)
                .setBase(300)
                .setChanges(ByteString.copyFromUtf8("changes"))
                .setRows(3)
                .setRowsLeft(1_000)
                .build();
        Bytes entry = Headers.encode(EntryHeader.newBuilder()
                .setVersion(EntryCodec.toProto(new Version(4, 2)))
                .setMigration(part)
                .build());
        checkBytes(random, List.of(entry.toArray()), MalformedFrameException.class, bytes -> {
            EntryCodec.decode(Bytes.wrap(bytes));
            MigrationCodec.decodeEntry(Bytes.wrap(bytes));
        });
    }

    @Property(tries = 200)
    void progress(@ForAll Random random) throws Exception {
        MigrationProgress progress = MigrationCodec.encode(new MigrationStatus(2, 300, 1_000, Optional.of("a row")));
        checkBytes(
                random,
                List.of(progress.toByteArray()),
                InvalidProtocolBufferException.class,
                bytes -> MigrationCodec.decode(MigrationProgress.parseFrom(bytes)));
    }
}

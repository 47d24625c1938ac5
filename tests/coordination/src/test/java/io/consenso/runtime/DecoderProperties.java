// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime;

import static io.consenso.tests.fixtures.AnyInput.checkBytes;
import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Bytes;
import io.consenso.engine.EngineFactory;
import io.consenso.engine.MembershipCodec;
import io.consenso.runtime.internal.wire.CommandBlock;
import io.consenso.runtime.internal.wire.EntryCodec;
import io.consenso.runtime.internal.wire.Envelope;
import io.consenso.spi.Entry;
import io.consenso.spi.MalformedFrameException;
import io.consenso.tests.coordination.input.RecordedGroup;
import io.consenso.tests.fixtures.AnyInput;
import io.consenso.tests.runtime.fixture.Protocol;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import net.jqwik.api.Example;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.lifecycle.BeforeContainer;

/** Gives any bytes to the decoders of the runtime and the engines. */
class DecoderProperties {
    private static final int BACKUP_HEADER_BYTES = 32;
    private static final Map<Protocol, RecordedGroup> GROUPS = new EnumMap<>(Protocol.class);

    @BeforeContainer
    static void recordSamples() throws IOException {
        for (Protocol protocol : Protocol.values()) {
            try (RecordedGroup group = new RecordedGroup(protocol)) {
                GROUPS.put(protocol, group);
            }
        }
    }

    @Property(tries = 200)
    void envelopes(@ForAll Random random) throws Exception {
        checkBytes(
                random,
                group(Protocol.RAFT).frames(RecordedGroup.NAME),
                MalformedFrameException.class,
                bytes -> Envelope.parse(Bytes.wrap(bytes)));
    }

    @Property(tries = 1_000)
    void messagesOfTheEngines(@ForAll Protocol protocol, @ForAll Random random) throws Exception {
        List<byte[]> messages = new ArrayList<>();
        for (byte[] frame : group(protocol).frames(RecordedGroup.NAME)) {
            Envelope envelope = Envelope.parse(Bytes.wrap(frame));
            if (envelope.kind() == Envelope.Kind.ENGINE) {
                messages.add(envelope.content().toArray());
            }
        }
        EngineFactory.Codec<?> codec =
                protocol.engine(Protocol.ELECTION_TIMEOUT).codec();
        checkBytes(random, messages, MalformedFrameException.class, bytes -> codec.decode(Bytes.wrap(bytes)));
    }

    @Property(tries = 500)
    void entriesWithCommands(@ForAll Random random) throws Exception {
        checkBytes(random, group(Protocol.RAFT).entries(Entry.Kind.COMMANDS), MalformedFrameException.class, bytes -> {
            for (CommandBlock block : EntryCodec.decode(Bytes.wrap(bytes)).blocks()) {
                assertThat(block.end() - block.first()).isBetween(0L, (long) bytes.length);
            }
        });
    }

    @Property(tries = 500)
    void entriesWithMembers(@ForAll Random random) throws Exception {
        checkBytes(
                random,
                group(Protocol.RAFT).entries(Entry.Kind.MEMBERSHIP),
                IllegalArgumentException.class,
                bytes -> MembershipCodec.decode(Bytes.wrap(bytes)));
    }

    @Property(tries = 200)
    void onlyAnUnchangedBackupIsIntact(@ForAll Random random) throws Exception {
        byte[] backup = group(Protocol.RAFT).backup();
        checkBytes(random, List.of(backup), IOException.class, bytes -> {
            Backup.verify(new ByteArrayInputStream(bytes));
            assertThat(bytes).isEqualTo(backup);
        });
    }

    @Property(tries = 200)
    void backupsWithTheRightChecksums(@ForAll Random random) throws Exception {
        byte[] backup = group(Protocol.RAFT).backup();
        List<byte[]> content = List.of(Arrays.copyOfRange(backup, BACKUP_HEADER_BYTES, backup.length));
        checkBytes(random, content, IOException.class, bytes -> {
            Backup.verify(new ByteArrayInputStream(backupOf(bytes)));
            assertThat(Backup.identityOf(new ByteArrayInputStream(backupOf(bytes))))
                    .isNotNull();
        });
    }

    @Example
    void aDamagedLengthDoesNotLoadALargeBackup() throws IOException {
        // A header of 2 GiB, with an unknown field of 8 MiB.
        byte[] backup = backupOf(Arrays.copyOf(HexFormat.of().parseHex("ffffffff077a80808004"), 9 << 20));
        AnyInput.check(backup, 0, IOException.class, bytes -> Backup.verify(new ByteArrayInputStream(bytes)));
    }

    private static byte[] backupOf(byte[] content) throws IOException {
        ByteArrayOutputStream file = new ByteArrayOutputStream();
        new Backup(7, content.length, Bytes.wrap(content).crc32c()).writeTo(file);
        file.write(content);
        return file.toByteArray();
    }

    private static RecordedGroup group(Protocol protocol) {
        return Objects.requireNonNull(GROUPS.get(protocol));
    }
}

// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.wire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.consenso.Bytes;
import io.consenso.internal.LengthPrefixed;
import io.consenso.runtime.proto.OpenSession;
import io.consenso.runtime.proto.Style;
import io.consenso.spi.MalformedFrameException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import org.junit.jupiter.api.Test;

final class EntryCodecTest {
    private static final Bytes SEAL = Bytes.ofUtf8("seal");

    @Property(seed = "1")
    void batchRoundTrips(@ForAll List<byte[]> one, @ForAll List<byte[]> other, @ForAll long seed) throws Exception {
        List<CommandBlock> blocks = List.of(
                block(3, one),
                CommandBlock.open(OpenSession.newBuilder().setNonceLow(5).build()),
                block(4, other));
        EntryCodec.Batch batch = EntryCodec.decode(EntryCodec.encode(new Work(77, seed, blocks, SEAL)));
        assertThat(batch)
                .isEqualTo(new EntryCodec.Batch(
                        77,
                        seed,
                        Style.ACTIVE,
                        0,
                        Optional.empty(),
                        Optional.empty(),
                        false,
                        blocks,
                        SEAL,
                        null,
                        List.of()));
        assertThat(commands(batch.blocks().getFirst()))
                .isEqualTo(one.stream().map(Bytes::of).toList());
        assertThat(commands(batch.blocks().get(2)))
                .isEqualTo(other.stream().map(Bytes::of).toList());
    }

    @Test
    void entryContainsStyleAndBase() throws Exception {
        List<CommandBlock> blocks = List.of(block(3, List.of(new byte[] {1}, new byte[] {2})));
        for (Style style : List.of(Style.SEMI_ACTIVE, Style.PASSIVE)) {
            Bytes encoded = EntryCodec.encode(style, new PreparedEntry(77, 5, 1 << 20, blocks, List.of()), SEAL);
            assertThat(EntryCodec.decode(encoded))
                    .isEqualTo(new EntryCodec.Batch(
                            77,
                            5,
                            style,
                            1 << 20,
                            Optional.empty(),
                            Optional.empty(),
                            false,
                            blocks,
                            SEAL,
                            null,
                            List.of()));
        }
    }

    @Test
    void activeEntryHasNoFieldsOfOtherStyles() {
        List<CommandBlock> blocks = List.of(block(3, List.of(new byte[] {1})));
        Bytes named = EntryCodec.encode(Style.ACTIVE, new PreparedEntry(77, 5, 0, blocks, List.of()), SEAL);
        assertThat(named).isEqualTo(EntryCodec.encode(new Work(77, 5, blocks, SEAL)));
    }

    @Test
    void longCommandHasALongerLengthPrefix() throws Exception {
        byte[] large = new byte[300_000];
        new Random(1).nextBytes(large);
        assertThat(commands(block(1, List.of(large, new byte[127], new byte[128]))))
                .hasSize(3);
    }

    @Test
    void truncatedBatchIsRejected() throws Exception {
        Bytes whole = EntryCodec.encode(new Work(1, 2, List.of(block(1, List.of(new byte[] {1, 2, 3}))), Bytes.EMPTY));
        for (int length = 0; length < whole.length(); length++) {
            Bytes cut = whole.slice(0, length);
            assertThatThrownBy(() -> EntryCodec.decode(cut)).isInstanceOf(MalformedFrameException.class);
        }
        LengthPrefixed reader =
                CommandBlock.of(1, 1, 1, 0, Bytes.of((byte) 5, (byte) 1)).reader();
        assertThatThrownBy(reader::next).isInstanceOf(MalformedFrameException.class);
    }

    @Test
    void commandOverheadIsItsLengthPrefix() {
        List<byte[]> commands = new ArrayList<>();
        for (int i = 0; i < 64; i++) {
            commands.add(new byte[128]);
        }
        int encoded = EntryCodec.encode(
                        new Work(System.currentTimeMillis(), 1, List.of(block(1, commands)), Bytes.EMPTY))
                .length();
        assertThat(encoded).isLessThan(64 * 130 + 48);
    }

    private static CommandBlock block(long session, List<byte[]> commands) {
        int size = commands.stream()
                .mapToInt(c -> CommandBlock.Writer.encodedLength(Bytes.of(c)))
                .sum();
        CommandBlock.Writer writer = new CommandBlock.Writer(size);
        commands.forEach(c -> writer.add(Bytes.of(c)));
        return CommandBlock.of(session, 1, 9, 3, writer.finish());
    }

    private static List<Bytes> commands(CommandBlock block) throws MalformedFrameException {
        List<Bytes> commands = new ArrayList<>();
        for (LengthPrefixed reader = block.reader(); reader.hasNext(); ) {
            commands.add(reader.next());
        }
        return commands;
    }
}

// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.wire;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Bytes;
import io.consenso.spi.MalformedFrameException;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class CommandBlockTest {
    private final CommandBlock block = CommandBlock.of(7, 10, 10, 0, encode("a", "b", "c", "d"));

    @Test
    void refusedCommandsAreEmptyAndKeepTheirNumbersInAnEntry() throws MalformedFrameException {
        Bytes entry = EntryCodec.encode(new Work(1, 2, List.of(block.refusing(List.of(0, 2))), Bytes.EMPTY));

        CommandBlock logged = EntryCodec.decode(entry).blocks().getFirst();

        assertThat(logged.commands()).isEqualTo(encode("", "b", "", "d"));
        assertThat(Stream.of(10, 11, 12, 13).filter(logged::isRejected)).containsExactly(10, 12);
    }

    @Test
    void theRestOfABlockKeepsItsRefusals() throws MalformedFrameException {
        CommandBlock rest = block.refusing(List.of(0, 2)).rest(11, 11, encode("b", "", "d"));

        assertThat(Stream.of(11, 12, 13).filter(rest::isRejected)).containsExactly(12);
    }

    private static Bytes encode(String... commands) {
        return CommandBlock.Writer.encode(Stream.of(commands).map(Bytes::ofUtf8).toList());
    }
}

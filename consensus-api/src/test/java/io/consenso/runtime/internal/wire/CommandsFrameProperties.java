// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.wire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.UnknownFieldSet;
import io.consenso.Bytes;
import io.consenso.runtime.proto.ClientCommands;
import io.consenso.runtime.proto.ClientRequest;
import io.consenso.runtime.proto.Identity;
import io.consenso.spi.MalformedFrameException;
import java.util.List;
import net.jqwik.api.Example;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.IntRange;
import net.jqwik.api.constraints.Size;

class CommandsFrameProperties {
    private static final UnknownFieldSet LATER_FIELD = UnknownFieldSet.newBuilder()
            .addField(
                    99,
                    UnknownFieldSet.Field.newBuilder()
                            .addVarint(1)
                            .addFixed32(2)
                            .addFixed64(3)
                            .addLengthDelimited(ByteString.copyFromUtf8("four"))
                            .build())
            .build();

    private static ClientRequest request(long number, List<byte[]> commands) {
        ClientCommands.Builder sent = ClientCommands.newBuilder()
                .setSession(number)
                .setFloor(number + 1)
                .setFirstSequence(number + 2)
                .setAttempt((int) number + 3)
                .setNonceHigh(number + 4)
                .setToken(number + 5)
                .setTimeoutMillis((int) number + 6)
                .setRenewsLease(number % 3 != 0)
                .setSheds(number % 5 != 0)
                .setReportsLosses(number % 2 == 0);
        commands.forEach(command -> sent.addCommands(ByteString.copyFrom(command)));
        return ClientRequest.newBuilder()
                .setCommands(sent)
                .setIdentity(Identity.newBuilder().setGroupId(number))
                .build();
    }

    @Property(seed = "1", tries = 200)
    void allKnownFieldsAreReadAndOthersAreSkipped(
            @ForAll long number, @ForAll @Size(max = 8) List<@Size(max = 300) byte[]> commands)
            throws MalformedFrameException {
        ClientRequest.Builder sent = request(number, commands).toBuilder();
        sent.getCommandsBuilder().setUnknownFields(LATER_FIELD);

        assertThat(CommandsFrame.parse(Bytes.wrap(sent.build().toByteArray()), 4_096))
                .isEqualTo(new CommandsFrame(
                        request(number, List.of()),
                        CommandBlock.Writer.encode(
                                commands.stream().map(Bytes::wrap).toList()),
                        commands.size(),
                        commands.stream().mapToInt(bytes -> bytes.length).max().orElse(0)));
    }

    @Example
    void theParserKnowsEveryField() throws InvalidProtocolBufferException {
        byte[] encoded = request(2, List.of(new byte[1])).getCommands().toByteArray();
        assertThat(UnknownFieldSet.parseFrom(encoded).asMap().keySet())
                .containsExactlyInAnyOrderElementsOf(ClientCommands.getDescriptor().getFields().stream()
                        .map(field -> field.getNumber())
                        .toList());
    }

    @Property(seed = "1")
    void aDamagedFrameGivesAValidBlockOrAClearError(
            @ForAll @IntRange(max = 40) int position, @ForAll @Size(max = 12) byte[] damage) {
        byte[] bytes = request(2, List.of(new byte[10], new byte[10])).toByteArray();
        System.arraycopy(damage, 0, bytes, position, damage.length);
        Bytes frame = Bytes.wrap(bytes);
        try {
            if (ClientFrame.hasCommands(frame)) {
                CommandsFrame parsed = CommandsFrame.parse(frame, 4_096);
                assertThat(CommandBlock.of(1, 0, 0, 0, parsed.commands()).end()).isEqualTo(parsed.count());
            }
        } catch (MalformedFrameException e) {
            assertThat(e).hasMessageStartingWith("the request of a client");
        }
    }

    @Example
    void aLongFrameIsRefusedBeforeItIsDecoded() {
        Bytes frame = Bytes.wrap(request(1, List.of(new byte[100])).toByteArray());

        assertThatThrownBy(() -> CommandsFrame.parse(frame, 64)).hasMessageContaining("too long");
    }
}

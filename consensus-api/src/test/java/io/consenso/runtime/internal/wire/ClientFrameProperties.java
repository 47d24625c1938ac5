// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.wire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.consenso.Bytes;
import io.consenso.runtime.proto.ClientCommands;
import io.consenso.runtime.proto.ClientQuery;
import io.consenso.runtime.proto.ClientRequest;
import io.consenso.spi.MalformedFrameException;
import net.jqwik.api.Example;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.IntRange;
import net.jqwik.api.constraints.Size;

class ClientFrameProperties {
    private static ClientRequest query(long id, byte[] query) {
        return ClientRequest.newBuilder()
                .setId(id)
                .setQuery(ClientQuery.newBuilder()
                        .setQuery(ByteString.copyFrom(query))
                        .setIndexMin(id))
                .addAwaited(7)
                .build();
    }

    @Property(seed = "1", tries = 200)
    void aQueryOfAnyLengthIsCutOut(@ForAll long id, @ForAll @Size(max = 20_000) byte[] query)
            throws MalformedFrameException {
        Bytes frame = Bytes.wrap(query(id, query).toByteArray());

        assertThat(ClientFrame.parse(frame, 64)).isEqualTo(new ClientFrame(query(id, new byte[0]), Bytes.of(query)));
        assertThat(ClientFrame.hasCommands(frame)).isFalse();
    }

    @Property(seed = "1")
    void aDamagedFrameGivesARequestOrAClearError(
            @ForAll @IntRange(max = 30) int position, @ForAll @Size(max = 12) byte[] damage) {
        byte[] frame = query(1, new byte[20]).toByteArray();
        System.arraycopy(damage, 0, frame, position, damage.length);
        try {
            assertThat(ClientFrame.parse(Bytes.wrap(frame), 64).query().length())
                    .isLessThan(frame.length);
        } catch (MalformedFrameException e) {
            assertThat(e).hasMessageStartingWith("the request of a client");
        }
    }

    @Example
    void otherLongRequestsAreRefusedBeforeTheyAreDecoded() throws MalformedFrameException {
        ClientCommands.Builder commands = ClientCommands.newBuilder().addCommands(ByteString.copyFrom(new byte[100]));
        Bytes frame = Bytes.wrap(
                ClientRequest.newBuilder().setCommands(commands).build().toByteArray());

        assertThat(ClientFrame.hasCommands(frame)).isTrue();
        assertThatThrownBy(() -> ClientFrame.parse(frame, 64)).hasMessageContaining("too long");
    }
}

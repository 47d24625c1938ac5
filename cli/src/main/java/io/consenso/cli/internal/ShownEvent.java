// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.cli.internal;

import com.google.protobuf.InvalidProtocolBufferException;
import io.consenso.Bytes;
import io.consenso.client.Admin;
import io.consenso.runtime.internal.feed.Consumers;
import io.consenso.runtime.proto.FailedEvent;
import java.io.UncheckedIOException;
import java.util.List;

/** The event at which a named consumer fails, as text and as JSON. */
public record ShownEvent(
        String consumer, String position, String problem, String encoding, ShownBytes event, boolean truncated) {
    /** Asks the leader. Returns one event, or none if the handler does not fail. */
    public static List<ShownEvent> ask(Admin admin, String consumer) {
        Bytes answer = admin.inspect(Consumers.FAILURE, Bytes.ofUtf8(consumer)).join();
        try {
            FailedEvent failed = FailedEvent.parseFrom(answer.asByteBuffer());
            ShownBytes value = ShownBytes.of(Bytes.wrap(failed.getValue().toByteArray()));
            boolean isCut = failed.getValue().size() < failed.getLength();
            return answer.isEmpty()
                    ? List.of()
                    : List.of(new ShownEvent(
                            consumer, failed.getPosition(), failed.getCause(), value.encoding(), value, isCut));
        } catch (InvalidProtocolBufferException e) {
            throw new UncheckedIOException(e);
        }
    }

    public List<String> lines() {
        return List.of(
                "the consumer " + consumer + " " + problem,
                (truncated ? "beginning of the event: " : "event: ") + event.text(),
                "to skip it: consenso skip-event " + consumer + " " + position);
    }
}

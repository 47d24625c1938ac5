// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.testkit.trace;

import static java.util.stream.Collectors.joining;
import static java.util.stream.Collectors.toUnmodifiableMap;

import io.consenso.Bytes;
import io.consenso.engine.EngineFactory;
import io.consenso.runtime.AutopilotChannel;
import io.consenso.runtime.internal.wire.Envelope;
import io.consenso.spi.MalformedFrameException;
import io.consenso.spi.Transport;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Labels messages of an engine by its codec, and those of the runtime by their kind (docs/internals/wire-format.md).
 */
record EngineLabels<M>(EngineFactory.Codec<M> codec, Function<? super M, String> text) implements FrameLabels {
    private static final String UNKNOWN = "Unknown";
    private static final Map<Byte, String> KINDS =
            Stream.of(Envelope.Kind.values()).collect(toUnmodifiableMap(Envelope.Kind::code, EngineLabels::camelCase));

    @Override
    public String label(String group, Bytes frame) {
        if (group.equals(AutopilotChannel.OF_NODES)) {
            return "Poll";
        } else if (group.startsWith(Transport.FROM_CLIENT)) {
            return "ClientRequest";
        } else if (group.startsWith(Transport.TO_CLIENT)) {
            return "ClientReply";
        } else if (group.startsWith("autopilot/")) {
            return "Inquiry";
        }
        if (frame.length() < PREFIX) {
            return UNKNOWN;
        } else if (!Envelope.Kind.ENGINE.isOf(frame)) {
            return KINDS.getOrDefault(frame.get(0), UNKNOWN);
        }
        try {
            return text.apply(codec.decode(Envelope.content(frame)));
        } catch (MalformedFrameException _) {
            return UNKNOWN;
        }
    }

    private static String camelCase(Envelope.Kind kind) {
        return Stream.of(kind.name().split("_", -1))
                .map(word -> word.charAt(0) + word.substring(1).toLowerCase(Locale.ROOT))
                .collect(joining());
    }
}

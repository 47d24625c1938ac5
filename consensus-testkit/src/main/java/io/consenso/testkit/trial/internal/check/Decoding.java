// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.testkit.trial.internal.check;

import io.consenso.Bytes;
import io.consenso.Codec;
import io.consenso.ReplicatedState;
import io.consenso.Schema;
import io.consenso.TypedStateMachine;
import java.util.HexFormat;
import java.util.Optional;
import java.util.function.Function;

/** Shows bytes in full, and with their values if a build has codecs for them. */
public record Decoding(Optional<Schema<?, ?, ?, ?>> schema) {
    public static final Decoding NONE = new Decoding(Optional.empty());

    /** Causes may form a cycle. */
    private static final int CAUSES_MAX = 20;

    public static Decoding of(ReplicatedState state) {
        return new Decoding(state.feature(TypedStateMachine.class).<Schema<?, ?, ?, ?>>map(typed -> typed.schema()));
    }

    public String command(Bytes bytes) {
        return text(bytes, Schema::commands);
    }

    public String query(Bytes bytes) {
        return text(bytes, Schema::queries);
    }

    public String reply(Bytes bytes) {
        return text(bytes, Schema::replies);
    }

    public String event(Bytes bytes) {
        return text(bytes, Schema::events);
    }

    private String text(Bytes bytes, Function<Schema<?, ?, ?, ?>, Codec<?>> codec) {
        String raw = raw(bytes);
        try {
            Object value = schema.isPresent() ? codec.apply(schema.get()).decode(bytes) : bytes;
            String text = String.valueOf(value);
            return value instanceof Bytes || raw.equals(text) || raw.equals('"' + text + '"')
                    ? raw
                    : text + " (" + raw + ")";
        } catch (RuntimeException e) {
            return raw + " (cannot be decoded: " + withCauses(e) + ")";
        }
    }

    /** Returns an exception and those of its causes that its message leaves out. */
    public static String withCauses(Throwable thrown) {
        StringBuilder text = new StringBuilder(thrown.toString());
        Throwable cause = thrown.getCause();
        for (int depth = 0; cause != null && depth < CAUSES_MAX; depth++, cause = cause.getCause()) {
            if (text.indexOf(cause.toString()) < 0) {
                text.append(", caused by ").append(cause);
            }
        }
        return text.toString();
    }

    /** Returns the bytes as quoted text, as a number, or in hexadecimal. */
    public static String raw(Bytes bytes) {
        if (isText(bytes)) {
            return '"' + bytes.toUtf8() + '"';
        }
        return bytes.length() == Long.BYTES
                ? Long.toString(bytes.toLong())
                : "0x" + HexFormat.of().formatHex(bytes.toArray());
    }

    /** Returns whether the bytes are UTF-8 without control characters. */
    public static boolean isText(Bytes bytes) {
        String text = bytes.toUtf8();
        return Bytes.ofUtf8(text).equals(bytes) && text.chars().noneMatch(Character::isISOControl);
    }
}

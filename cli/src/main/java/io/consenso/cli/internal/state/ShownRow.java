// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.cli.internal.state;

import io.consenso.Bytes;
import io.consenso.WaitingTimer;
import io.consenso.cli.internal.ShownBytes;
import io.consenso.runtime.internal.history.scan.StateQuestions;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** A row or a timer, as the cells of a line of text, and as the fields of a line of JSON. */
public record ShownRow(List<String> cells, Map<String, Object> fields) {
    static final ShownRow EMPTY = new ShownRow(List.of(), Map.of());

    public static ShownRow of(WaitingTimer timer) {
        ShownRow row = EMPTY.with("name", KeyText.TEXT.format(Bytes.ofUtf8(timer.name())));
        if (timer.isLease()) {
            row = row.with("leaseMillis", timer.millis(), "lease of " + timer.millis() + " ms");
        } else {
            String due = timer.millis() == Long.MAX_VALUE
                    ? "never"
                    : Instant.ofEpochMilli(timer.millis()).toString();
            row = row.with("due", StateQuestions.isParked(timer) ? "parked" : due);
        }
        return row.withBytes("command", timer.command());
    }

    /** Returns a copy that begins with the name of a partition. */
    public ShownRow in(String group) {
        return EMPTY.with("group", group).followedBy(this);
    }

    ShownRow with(String name, String text) {
        return with(name, text, text);
    }

    ShownRow with(String name, Object value, String text) {
        return followedBy(new ShownRow(List.of(text), Map.of(name, value)));
    }

    ShownRow withBytes(String name, Bytes bytes) {
        ShownBytes shown = ShownBytes.of(bytes);
        return with(name, shown, shown.text())
                .followedBy(new ShownRow(List.of(), Map.of("encoding", shown.encoding())));
    }

    /** Adds a value of a codec with this name. */
    ShownRow withValue(String codec, Bytes value) {
        if (codec.equals("utf8") && Bytes.ofUtf8(value.toUtf8()).equals(value)) {
            // A text stays one, even if it looks like JSON.
            return with("value", value.toUtf8()).followedBy(new ShownRow(List.of(), Map.of("encoding", "text")));
        }
        boolean isNumber = codec.equals("long") && value.length() == Long.BYTES;
        return withBytes("value", isNumber ? Bytes.ofUtf8(Long.toString(value.toLong())) : value);
    }

    private ShownRow followedBy(ShownRow rest) {
        Map<String, Object> all = new LinkedHashMap<>(fields);
        all.putAll(rest.fields);
        return new ShownRow(Stream.concat(cells.stream(), rest.cells.stream()).toList(), all);
    }
}

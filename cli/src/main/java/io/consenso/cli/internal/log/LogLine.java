// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.cli.internal.log;

import io.consenso.cli.internal.ShownBytes;
import io.consenso.runtime.internal.history.commandlog.LoggedCommand;
import io.consenso.runtime.internal.history.store.Moment;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/**
 * A command as text and as JSON.
 *
 * @param sameAs an earlier command with the same bytes; see {@link Repetitions}
 */
public record LogLine(GroupLog log, LoggedCommand command, Optional<Repetitions.Earlier> sameAs) {
    public LogLine(GroupLog log, LoggedCommand command) {
        this(log, command, Optional.empty());
    }

    /** Returns whether the command contains this text, as it is stored or as it is shown. */
    public boolean contains(String text) {
        return command.payload().toUtf8().contains(text) || content().contains(text);
    }

    public String text(boolean namesGroup) {
        return (namesGroup ? log.group() + "  " : "") + command.index() + "  " + Moment.format(command.timeMillis())
                + "  " + (isCommitted() ? "" : "(unconfirmed) ") + content();
    }

    /** Returns the remark for a possible retry. It is no part of the text, because scripts take the command from there. */
    public Optional<String> remark() {
        return sameAs.map(earlier -> "entry " + command.index() + " has the same command as entry " + earlier.index()
                + " of " + Moment.format(earlier.timeMillis()));
    }

    private boolean isCommitted() {
        return command.index() <= log.committedIndex();
    }

    private String content() {
        return command.kind().map(kind -> "(" + kind + ") ").orElse(command.isUpdate() ? "update: " : "")
                + ShownBytes.of(command.payload()).text()
                + command.decision()
                        .map(value -> "  decision: " + ShownBytes.of(value).text())
                        .orElse("")
                + command.rejection().map(reason -> "  rejected: " + reason).orElse("");
    }

    public Map<String, Object> json() {
        ShownBytes payload = ShownBytes.of(command.payload());
        Map<String, Object> row = new LinkedHashMap<>();
        row.put("group", log.group());
        row.put("index", command.index());
        row.put("time", Moment.format(command.timeMillis()));
        if (command.kind().isPresent()) {
            row.put("confirmed", isCommitted());
            row.put("kind", command.kind().get());
            row.put("description", command.payload().toUtf8());
            return row;
        }
        row.put("session", command.session());
        row.put("sequence", command.sequence());
        row.put("confirmed", isCommitted());
        row.put("encoding", payload.encoding());
        row.put(command.isUpdate() ? "update" : "command", payload);
        command.decision().map(ShownBytes::of).ifPresent(decision -> {
            row.put("decisionEncoding", decision.encoding());
            row.put("decision", decision);
        });
        command.rejection().ifPresent(reason -> row.put("rejection", reason));
        sameAs.ifPresent(earlier -> {
            row.put("sameAs", earlier.index());
            row.put("sameAsTime", Moment.format(earlier.timeMillis()));
        });
        return row;
    }
}

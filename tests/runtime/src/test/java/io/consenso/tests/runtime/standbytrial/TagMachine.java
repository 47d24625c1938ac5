// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.standbytrial;

import io.consenso.Bytes;
import io.consenso.Codec;
import io.consenso.CommandContext;
import io.consenso.Schema;
import io.consenso.TypedStateMachine;
import java.io.IOException;
import java.io.InputStream;

/** Appends each command to a list of tags, replies with the list, and emits the tag as an event. */
final class TagMachine extends TypedStateMachine<String, String, String, String> {
    private String tags = "";

    TagMachine() {
        super(Schema.of(Codec.UTF8, Codec.UTF8).withQueries(Codec.UTF8).withEvents(Codec.UTF8));
    }

    String tags() {
        return tags;
    }

    @Override
    protected String apply(String tag, CommandContext<String, String> context) {
        tags = tags.isEmpty() ? tag : tags + "," + tag;
        context.emit(tag);
        return tags;
    }

    @Override
    protected String answer(String query) {
        return tags;
    }

    @Override
    public Snapshot snapshot() {
        return Bytes.ofUtf8(tags)::writeTo;
    }

    @Override
    public void restore(InputStream in) throws IOException {
        tags = Bytes.readFrom(in).toUtf8();
    }
}

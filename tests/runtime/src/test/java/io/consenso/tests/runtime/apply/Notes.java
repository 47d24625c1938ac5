// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.apply;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Bytes;
import io.consenso.Codec;
import io.consenso.CommandContext;
import io.consenso.ConsensusException;
import io.consenso.Schema;
import io.consenso.StateView;
import io.consenso.TypedStateMachine;
import io.consenso.ViewableState;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * A typed list of notes with views. Each note is also an event. Commands: {@code note TEXT}, {@code in MILLIS NAME
 * COMMAND}, {@code lease MILLIS NAME COMMAND}, {@code cancel NAME}, and {@code fail COMMAND}, which throws after the effects of the command.
 */
final class Notes extends TypedStateMachine<String, String, String, String> implements ViewableState {
    static final Schema<String, String, String, String> SCHEMA = Schema.of(
                    Codec.<String>of(text -> Bytes.ofUtf8(text).toArray(), Notes::decode), Codec.UTF8)
            .withQueries(Codec.UTF8)
            .withEvents(Codec.UTF8);

    /** Each with the entry that has applied it. */
    final List<String> notes = new ArrayList<>();

    final Set<View> openViews = new HashSet<>();
    final Map<String, Long> timeOf = new HashMap<>();
    int restores;
    int expiredSessions;

    /** Runs at the beginning of {@link #snapshot}. */
    Runnable onSnapshot = () -> {};

    /** Writes the views in place of their notes. */
    Optional<Snapshot> viewWriter = Optional.empty();

    /** Is added to each lease. */
    long leaseExtraMillis;

    /** Follows each reply to a command. */
    String replySuffix = "";

    Notes() {
        super(SCHEMA);
    }

    private static String decode(byte[] bytes) throws IOException {
        if (bytes.length == 0) {
            throw new IOException("differs between replicas: " + System.identityHashCode(bytes));
        }
        return Bytes.wrap(bytes).toUtf8();
    }

    List<String> texts() {
        return notes.stream().map(note -> note.substring(0, note.indexOf('@'))).toList();
    }

    @Override
    protected String apply(String command, CommandContext<String, String> context) {
        String[] words = command.split(" ", 2);
        switch (words[0]) {
            case "note" -> {
                context.emit(words[1]);
                notes.add(words[1] + "@" + context.command().index());
                timeOf.put(words[1], context.timeMillis());
            }
            case "in" -> {
                String[] timer = words[1].split(" ", 3);
                context.schedule(timer[1], context.timeMillis() + Long.parseLong(timer[0]), timer[2]);
            }
            case "lease" -> {
                String[] lease = words[1].split(" ", 3);
                context.scheduleLease(lease[1], Long.parseLong(lease[0]) + leaseExtraMillis, lease[2]);
            }
            case "cancel" -> {
                return String.valueOf(context.cancel(words[1]));
            }
            case "fail" -> {
                int size = notes.size();
                apply(words[1], context);
                notes.subList(size, notes.size()).clear();
                throw new ConsensusException.Rejected("as asked");
            }
            default -> {}
        }
        return notes.size() + replySuffix;
    }

    @Override
    public void sessionExpired(long session, long timeMillis) {
        expiredSessions++;
    }

    @Override
    public StateView view(long index) {
        View view = new View(List.copyOf(notes));
        openViews.add(view);
        return view;
    }

    @Override
    public Snapshot snapshot() {
        onSnapshot.run();
        return Bytes.ofUtf8(String.join("\n", notes))::writeTo;
    }

    @Override
    public void restore(InputStream in) throws IOException {
        assertThat(openViews).isEmpty();
        restores++;
        notes.clear();
        Bytes.readFrom(in).toUtf8().lines().forEach(notes::add);
    }

    /** A copy of the notes. */
    final class View implements StateView {
        private final List<String> seen;

        View(List<String> seen) {
            this.seen = seen;
        }

        int size() {
            assertThat(openViews).contains(this);
            return seen.size();
        }

        @Override
        public Bytes query(Bytes query) {
            return SCHEMA.answer(query, _ -> String.valueOf(size()));
        }

        @Override
        public boolean writeTo(OutputStream out) throws IOException {
            viewWriter.orElse(Bytes.ofUtf8(String.join("\n", seen))::writeTo).writeTo(out);
            return true;
        }

        @Override
        public void release() {
            assertThat(openViews.remove(this)).isTrue();
        }
    }
}

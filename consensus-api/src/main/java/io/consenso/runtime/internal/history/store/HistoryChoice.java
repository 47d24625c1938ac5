// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.history.store;

import io.consenso.ForeignText;
import io.consenso.GroupIdentity;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Decides which history a user means. It asks rather than guesses, because the newest may be a test or an accident. */
final class HistoryChoice {
    private HistoryChoice() {}

    /** When a history was written. If its registration is damaged, it may have begun at any time. */
    private record Span(ArchivedHistory history, long began, long ended, long retention, long lastIndex) {
        static Span of(ArchivedHistory history) throws IOException {
            Registration known = history.registration().orElse(new Registration(history.group(), 0, Long.MAX_VALUE));
            LogPoint last = history.lastActivity();
            return new Span(
                    history,
                    known.beganMillis(),
                    Math.max(known.beganMillis(), last.timeMillis()),
                    known.retentionMillis(),
                    last.index());
        }

        boolean hasOutlived(Span other) {
            return began < other.began && ended - other.ended > retention;
        }

        @Override
        public String toString() {
            return history.identity() + " (" + (began == 0 ? "" : "from " + Moment.format(began) + " ") + "until "
                    + Moment.format(ended) + ", entry " + lastIndex + ")";
        }
    }

    static ArchivedHistory choose(List<ArchivedHistory> histories, Optional<String> choice, Moment moment)
            throws IOException {
        boolean isById = choice.isPresent() && !choice.get().contains(":");
        List<ArchivedHistory> named = histories.stream()
                .filter(history -> !isById || isNamed(history.identity(), choice.orElseThrow()))
                .toList();
        if (named.size() == 1) {
            return named.get(0);
        }
        List<Span> spans = new ArrayList<>();
        for (ArchivedHistory history : histories) {
            spans.add(Span.of(history));
        }
        spans.sort(Comparator.comparingLong(Span::began));
        Optional<ArchivedHistory> current = Optional.empty();
        if (!isById) {
            long time = choice.map(Moment::parse).orElse(moment).timeMillis();
            List<Span> running = spans.stream()
                    .filter(span -> span.began() <= time && time <= span.ended())
                    .toList();
            current = choice.isPresent() && running.size() == 1
                    ? Optional.of(running.get(0).history())
                    : at(spans, time);
        }
        return current.orElseThrow(() ->
                new IOException("group " + ForeignText.quoted(histories.get(0).group())
                        + (named.isEmpty()
                                ? " has no history " + ForeignText.quoted(choice.orElseThrow())
                                : " has several histories")
                        + " in the archive; choose one with --history: "
                        + spans.stream().map(Span::toString).collect(Collectors.joining(", "))));
    }

    private static boolean isNamed(GroupIdentity identity, String ids) {
        return Stream.of(ids.split(",", -1))
                .map(String::strip)
                .anyMatch(id -> id.equalsIgnoreCase(identity.toString())
                        || id.equalsIgnoreCase(Long.toHexString(identity.historyId())));
    }

    /** Returns the history that began last, if it continues the original group, and the others had ended by then. */
    private static Optional<ArchivedHistory> at(List<Span> spans, long timeMillis) {
        Span first = spans.get(0);
        List<Span> begun = spans.stream()
                .filter(span -> span.began() <= Math.max(timeMillis, first.began()))
                .filter(span -> spans.stream().noneMatch(other -> other.hasOutlived(span)))
                .toList();
        Span last = begun.get(begun.size() - 1);
        boolean isSuccessor = first.began() != 0
                && last.history().identity().groupId()
                        == first.history().identity().groupId()
                && begun.stream().allMatch(span -> span.equals(last) || span.ended() < last.began());
        return isSuccessor ? Optional.of(last.history()) : Optional.empty();
    }
}

// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.cli;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Collects the advice of members, so that a status can print each piece once. */
final class MemberAdvice {
    /** The members that give each piece. */
    private final Map<String, Set<String>> advisers = new LinkedHashMap<>();

    static MemberAdvice of(List<GroupStatus.Row> members) {
        List<String> all = members.stream().flatMap(GroupStatus.Row::remarks).toList();
        var advice = new MemberAdvice();
        for (GroupStatus.Row row : members) {
            row.remarks()
                    .flatMap(text -> row.findings().isEmpty() ? pieces(text, all) : Stream.of(text))
                    .forEach(piece -> advice.add(piece, Set.of(row.id())));
        }
        return advice;
    }

    static MemberAdvice merge(List<MemberAdvice> groups) {
        var merged = new MemberAdvice();
        groups.forEach(group -> group.advisers.forEach(merged::add));
        return merged;
    }

    private void add(String piece, Set<String> ids) {
        advisers.computeIfAbsent(piece, first -> new TreeSet<>()).addAll(ids);
    }

    boolean contains(String piece) {
        return advisers.containsKey(piece);
    }

    /** Returns whether several members give the same piece. */
    boolean isShared() {
        return advisers.values().stream().anyMatch(ids -> ids.size() > 1);
    }

    List<String> lines(Predicate<String> isShown) {
        return advisers.entrySet().stream()
                .filter(each -> isShown.test(each.getKey()))
                .map(each -> "Advice of " + String.join(", ", each.getValue()) + ": " + each.getKey())
                .toList();
    }

    /** Splits a text of release 0.5 or older that begins or ends with the advice of another member, or quotes it. */
    private static Stream<String> pieces(String text, List<String> all) {
        for (String other : all) {
            if (text.startsWith(other + "; ")) {
                return Stream.of(other, text.substring(other.length() + 2)).flatMap(part -> pieces(part, all));
            }
            Matcher end = Pattern.compile("; (\\S+ says: )?" + Pattern.quote(other) + "$")
                    .matcher(text);
            if (end.find()) {
                return Stream.of(text.substring(0, end.start()), other).flatMap(part -> pieces(part, all));
            }
        }
        return Stream.of(text);
    }
}

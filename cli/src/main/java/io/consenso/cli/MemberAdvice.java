// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.cli;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;

/** Collects the advice of members, so that a status can print each piece once. */
final class MemberAdvice {
    /** The members that give each piece. */
    private final Map<String, Set<String>> advisers = new LinkedHashMap<>();

    static MemberAdvice of(List<GroupStatus.Row> members) {
        var advice = new MemberAdvice();
        for (GroupStatus.Row row : members) {
            row.remarks().forEach(piece -> advice.add(piece, Set.of(row.id())));
        }
        return advice;
    }

    static MemberAdvice merge(List<MemberAdvice> groups) {
        var merged = new MemberAdvice();
        groups.forEach(group -> group.advisers.forEach(merged::add));
        return merged;
    }

    private void add(String piece, Set<String> ids) {
        advisers.computeIfAbsent(piece, _ -> new TreeSet<>()).addAll(ids);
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
}

// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab.explore.fault;

import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A condition and the phases in which it holds. Its text is {@code down:n3@2-7}, {@code cut:n1/n2,n3@4-}, {@code
 * lose:Accept:n1/n2@0-1} or {@code empty:n4@7}.
 *
 * @param from the first phase
 * @param until the first phase without the condition, or {@link #END}
 */
public record Fault(Condition condition, int from, int until) implements Comparable<Fault> {
    /** The condition holds until everything is repaired at the end of the case. */
    public static final int END = Integer.MAX_VALUE;

    private static final Comparator<Fault> ORDER = Comparator.comparingInt(Fault::from)
            .thenComparingInt(Fault::until)
            .thenComparing(Fault::condition, Condition.ORDER);
    private static final String NODES = "n[1-9](?:,n[1-9])*";
    private static final Pattern TEXT = Pattern.compile("(?<kind>[a-z]+)(?::(?<message>[A-Z]\\w*))?:(?<nodes>" + NODES
            + ")(?:/(?<others>" + NODES + "))?@(?<from>\\d{1,3})(?<lasts>-(?<until>\\d{1,3})?)?");

    /** Returns a fault that lasts as given, or that happens once if its condition does not last. */
    public static Fault of(Condition condition, int from, int until) {
        return new Fault(condition, from, condition.kind().lasts ? until : from + 1);
    }

    /** Throws {@link IllegalArgumentException} if the text is not a fault. */
    public static Fault parse(String text) {
        Matcher parts = TEXT.matcher(text);
        Condition.Kind kind = Arrays.stream(Condition.Kind.values())
                .filter(known -> parts.matches() && known.name().equalsIgnoreCase(parts.group("kind")))
                .findFirst()
                .orElseThrow(() -> malformed(text));
        String others = parts.group("others");
        String message = parts.group("message");
        int from = Integer.parseInt(parts.group("from"));
        int until = parts.group("until") == null ? END : Integer.parseInt(parts.group("until"));
        if (until <= from
                || kind.lasts != (parts.group("lasts") != null)
                || kind.isOfLinks() != (others != null)
                || (kind == Condition.Kind.LOSE) != (message != null)) {
            throw malformed(text);
        }
        Nodes receivers = others == null ? Nodes.NONE : Nodes.parse(others);
        Nodes nodes = Nodes.parse(parts.group("nodes"));
        return of(Condition.of(kind, nodes, receivers, message == null ? "" : message), from, until);
    }

    private static IllegalArgumentException malformed(String text) {
        return new IllegalArgumentException("'" + text
                + "' is not a fault such as down:n3@2-7, cut:n1/n2,n3@4-, lose:Accept:n1/n2@0-1 or empty:n4@7");
    }

    public boolean holdsIn(int phase) {
        return from <= phase && phase < until;
    }

    public Fault renamed(List<Nodes> names) {
        return new Fault(condition.renamed(names), from, until);
    }

    @Override
    public int compareTo(Fault other) {
        return ORDER.compare(this, other);
    }

    @Override
    public String toString() {
        return condition + "@" + from + (!condition.kind().lasts ? "" : until == END ? "-" : "-" + until);
    }
}

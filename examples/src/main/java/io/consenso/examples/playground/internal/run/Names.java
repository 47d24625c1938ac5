// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.playground.internal.run;

import io.consenso.PeerId;
import io.consenso.Words;
import java.util.Collection;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/** The names of the processes: p1, p2 and so on. */
public final class Names {
    private static final Pattern FORM = Pattern.compile("[pP]?(\\d{1,4})");

    private Names() {}

    public static List<PeerId> of(int size) {
        return IntStream.rangeClosed(1, size).mapToObj(Names::number).toList();
    }

    static PeerId number(int number) {
        return PeerId.of("p" + number);
    }

    /** Parses {@code 5} or {@code p5}. Throws {@link IllegalArgumentException}, which names the option. */
    public static PeerId parse(String option, String text) {
        Matcher matcher = FORM.matcher(text.strip());
        if (!matcher.matches()) {
            throw new IllegalArgumentException(option + " is a process, as in " + option + " 2, not '" + text + "'");
        }
        return number(Integer.parseInt(matcher.group(1)));
    }

    /** Parses different processes, separated by commas. */
    public static List<PeerId> parseAll(String option, String text) {
        return Words.list(text).stream()
                .map(part -> parse(option, part))
                .distinct()
                .toList();
    }

    /** Throws {@link IllegalArgumentException} if one of them does not exist. */
    public static void check(String option, Collection<PeerId> named, Collection<PeerId> peers) {
        named.stream().filter(peer -> !peers.contains(peer)).findFirst().ifPresent(peer -> {
            throw new IllegalArgumentException(
                    option + " names " + peer + ", but there are only p1 to p" + peers.size());
        });
    }
}

// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.playground.internal.run;

import io.consenso.PeerId;
import io.consenso.Quantities;
import io.consenso.Words;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A process and an optional number of milliseconds or messages, separated by an at sign.
 *
 * @param number the number after the at sign, if any
 */
public record PeerMoment(PeerId peer, OptionalLong number) {
    private static final Pattern FORM =
            Pattern.compile("[pP]?(\\d{1,4})(?:\\s*@\\s*(?:(\\d{1,7})|([0-9.]+\\s*\\p{L}.*)))?");
    private static final String TIME = "milliseconds";
    private static final long MILLIS_MAX = 9_999_999;

    /** Parses a list such as {@code 5,p5@200,4@1s}. Throws {@link IllegalArgumentException}, which names the option. */
    public static List<PeerMoment> parseAll(String option, String unit, String text) {
        return Words.list(text).stream().map(part -> parse(option, unit, part)).toList();
    }

    /** Parses a list as {@link #parseAll} does, and requires a number for each process. */
    public static List<PeerMoment> parseAllNumbered(String option, String unit, String text) {
        List<PeerMoment> moments = parseAll(option, unit, text);
        moments.stream().filter(moment -> moment.number.isEmpty()).findFirst().ifPresent(moment -> {
            throw new IllegalArgumentException(
                    option + " says when, as in " + option + " " + moment.peer + "@200, not '" + text + "'");
        });
        return moments;
    }

    private static PeerMoment parse(String option, String unit, String part) {
        Matcher matcher = FORM.matcher(part);
        if (!matcher.matches() || (matcher.group(3) != null && !unit.equals(TIME))) {
            throw new IllegalArgumentException(option + " is a process or process@" + unit + ", as in " + option
                    + " 2 or " + option + " 2@200, not '" + part + "'");
        }
        PeerId peer = Names.number(Integer.parseInt(matcher.group(1)));
        if (matcher.group(3) != null) {
            return new PeerMoment(peer, OptionalLong.of(millis(option, Quantities.parseDuration(matcher.group(3)))));
        }
        return new PeerMoment(
                peer,
                matcher.group(2) == null ? OptionalLong.empty() : OptionalLong.of(Long.parseLong(matcher.group(2))));
    }

    /** Returns the time in milliseconds. Throws {@link IllegalArgumentException} if a play cannot use it. */
    public static long millis(String option, Duration time) {
        if (time.toMillis() > MILLIS_MAX || !time.equals(Duration.ofMillis(time.toMillis()))) {
            throw new IllegalArgumentException(option + " takes whole milliseconds up to " + MILLIS_MAX);
        }
        return time.toMillis();
    }
}

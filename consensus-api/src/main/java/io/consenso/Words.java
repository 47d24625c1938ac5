// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso;

import static io.consenso.ForeignText.quoted;

import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/**
 * Reads lists, keywords and switches in the same way for all commands and properties.
 *
 * @hidden
 */
@Internal
@SuppressWarnings("InvalidBlockTag")
public final class Words {
    private static final char BYTE_ORDER_MARK = 0xFEFF;

    private Words() {}

    /**
     * Returns the items between the commas, without the white space around them. Ignores a byte order mark and a final
     * comma. A blank text has no items.
     *
     * @throws IllegalArgumentException if an item is empty
     */
    public static List<String> list(String text) {
        String list = (text.indexOf(BYTE_ORDER_MARK) == 0 ? text.substring(1) : text).strip();
        if (list.isEmpty()) {
            return List.of();
        }
        String withoutLastComma = list.endsWith(",") ? list.substring(0, list.length() - 1) : list;
        List<String> items = Arrays.stream(withoutLastComma.split(",", -1))
                .map(String::strip)
                .toList();
        if (items.contains("")) {
            throw new IllegalArgumentException("an item is missing before a comma in " + quoted(text));
        }
        return items;
    }

    /**
     * Returns the items of a list of peers for the autopilot.
     *
     * @param warnings gets a message for each member that a comment may hide
     * @throws IllegalArgumentException if an item is empty, or if the list breaks off at such a comment
     */
    public static List<String> wantedPeers(String text, Consumer<String> warnings) {
        return MemberList.PEERS.wantedItems(text, warnings);
    }

    /**
     * Returns the choice that the text names, in any letter case and with any white space around it.
     *
     * @param option begins the message of the exception
     * @throws IllegalArgumentException if it names none. The message lists the choices
     */
    public static String keyword(String option, String text, List<String> choices) {
        String word = text.strip();
        return choices.stream().filter(word::equalsIgnoreCase).findFirst().orElseThrow(() -> {
            int last = choices.size() - 1;
            String others = last == 0 ? "" : String.join(", ", choices.subList(0, last)) + " or ";
            return new IllegalArgumentException(option + " is " + others + choices.get(last) + ", not " + quoted(text));
        });
    }

    /**
     * Returns whether a switch is on, in any letter case and with any white space around it.
     *
     * @throws IllegalArgumentException unless the text is true, on, yes, 1, false, off, no or 0
     */
    public static boolean isOn(String text) {
        return asSwitch(text)
                .orElseThrow(() -> new IllegalArgumentException(
                        quoted(text) + " is not a switch; write true, on, yes or 1, or false, off, no or 0"));
    }

    /** Does the same as {@link #isOn}, but returns empty for a text that is no switch. */
    public static Optional<Boolean> asSwitch(String text) {
        return switch (text.strip().toLowerCase(Locale.ROOT)) {
            case "true", "on", "yes", "1" -> Optional.of(true);
            case "false", "off", "no", "0" -> Optional.of(false);
            default -> Optional.empty();
        };
    }

    /** Returns how many letters must be added, removed, replaced or swapped to turn one word into the other. */
    public static int distance(String one, String other) {
        int[] older = {};
        int[] previous = IntStream.rangeClosed(0, other.length()).toArray();
        for (int i = 0; i < one.length(); i++) {
            int[] row = new int[previous.length];
            row[0] = i + 1;
            for (int j = 0; j < other.length(); j++) {
                int replaced = previous[j] + (one.charAt(i) == other.charAt(j) ? 0 : 1);
                row[j + 1] = Math.min(replaced, 1 + Math.min(row[j], previous[j + 1]));
                if (i > 0 && j > 0 && one.charAt(i) == other.charAt(j - 1) && one.charAt(i - 1) == other.charAt(j)) {
                    row[j + 1] = Math.min(row[j + 1], older[j - 1] + 1);
                }
            }
            older = previous;
            previous = row;
        }
        return previous[other.length()];
    }

    /** Returns the text without the CR or LF that a file or a script has left at its end. */
    public static String withoutLineEnd(String text) {
        int end = text.length();
        while (end > 0 && (text.charAt(end - 1) == '\r' || text.charAt(end - 1) == '\n')) {
            end--;
        }
        return text.substring(0, end);
    }
}

// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso;

import static io.consenso.ForeignText.quoted;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Splits a list of members into its items. Commas and line breaks separate them, and {@code #} begins a comment.
 *
 * <p>A folded block of YAML and a continued line of a properties file lose their line breaks before they arrive here. A
 * comment then extends over the members that follow it. So a comment that names a member which the list lacks causes an
 * exception or a warning, unless that member is plainly commented out.
 */
enum MemberList {
    PEERS("([\\w.-]++)\\s*+=\\s*+[^\\s,=]{1,300}:\\d++"),
    ADDRESSES("([\\w.:%\\[\\]-]{1,300}:\\d++)"),
    IDS("([\\w.-]++)");

    /** Finds an item in a comment. Its group is the name of the member. */
    private final Pattern item;

    MemberList(String item) {
        this.item = Pattern.compile("(?<![\\w.-])" + item);
    }

    /** Returns the items, without white space around them. Throws if one is empty, or if a comment may hide one. */
    List<String> items(String text) {
        List<Line> lines = lines(text);
        List<String> items = split(itemsOf(lines));
        Optional<Hidden> hidden = hidden(lines, items).stream().findFirst();
        if (hidden.isPresent()) {
            throw new IllegalArgumentException(hidden.get().message());
        }
        return items;
    }

    /**
     * Does the same for the sources of the autopilot, in which released builds allow any comment. It throws only if the
     * list breaks off at the comment, and reports each other member in a comment.
     */
    List<String> wantedItems(String text, Consumer<String> warnings) {
        List<Line> lines = lines(text);
        List<Line> withItems = lines.stream()
                .filter(line -> !line.items().isEmpty() && !line.items().equals(","))
                .toList();
        String list = itemsOf(withItems).replaceFirst(",\\p{javaWhitespace}*+,$", ",");
        List<String> items = split(list);
        for (Hidden hidden : hidden(lines, items)) {
            if (withItems.size() == 1 && breaksOffAt(hidden, withItems.getFirst(), lines)) {
                throw new IllegalArgumentException(hidden.message());
            }
            warnings.accept(hidden.message());
        }
        return items;
    }

    /** A comment that begins with a member is usually meant to comment it out. */
    private boolean breaksOffAt(Hidden hidden, Line onlyItems, List<Line> lines) {
        boolean isOpen = onlyItems.items().endsWith(",");
        if (hidden.line().equals(onlyItems)) {
            return (isOpen || !onlyItems.items().contains(",")) && !hidden.beginsComment();
        }
        String comment = hidden.line().comment().replaceFirst("[#\\s]+", "");
        return isOpen
                && lines.indexOf(hidden.line()) > lines.indexOf(onlyItems)
                && !item.matcher(comment).lookingAt();
    }

    /** @param comment is empty or begins with {@code #} */
    private record Line(String items, String comment) {
        static Line of(String text) {
            int hash = text.contains("#") ? text.indexOf('#') : text.length();
            return new Line(text.substring(0, hash).strip(), text.substring(hash));
        }
    }

    /** An item that is only in the comment of a line. */
    private record Hidden(Line line, MatchResult item) {
        boolean beginsComment() {
            return line.comment().chars().limit(item.start()).allMatch(each -> " \t#,".indexOf(each) >= 0);
        }

        /** Folding puts a space in place of a line break, so it cannot move an item directly behind a {@code #}. */
        boolean isCommentedOut() {
            return line.comment().charAt(item.start() - 1) == '#'
                    || (line.items().isEmpty() && beginsComment());
        }

        String message() {
            return quoted(item.group()) + " may be a member, but is in the comment "
                    + quoted(line.comment().strip())
                    + "; remove the comment, or end it with a line break (in YAML, begin the block with | and not >)";
        }
    }

    private static List<Line> lines(String text) {
        return text.replace("\uFEFF", "").lines().map(Line::of).toList();
    }

    private static String itemsOf(List<Line> lines) {
        return lines.stream().map(Line::items).collect(Collectors.joining("\n"));
    }

    private static List<String> split(String list) {
        return Words.list(list).stream()
                .flatMap(part -> splitAtLineBreaks(part).stream())
                .toList();
    }

    /** A line break beside {@code =} is white space within an item. */
    private static List<String> splitAtLineBreaks(String text) {
        List<String> items = new ArrayList<>();
        for (String line : text.lines().filter(each -> !each.isEmpty()).toList()) {
            int last = items.size() - 1;
            if (last >= 0 && (line.startsWith("=") || items.get(last).endsWith("="))) {
                items.set(last, items.get(last) + line);
            } else {
                items.add(line);
            }
        }
        return items;
    }

    private List<Hidden> hidden(List<Line> lines, List<String> items) {
        Set<String> names =
                items.stream().map(each -> each.split("=", 2)[0].strip()).collect(Collectors.toSet());
        return lines.stream()
                .flatMap(line -> item.matcher(line.comment()).results().map(found -> new Hidden(line, found)))
                .filter(hidden -> !names.contains(hidden.item().group(1)) && !hidden.isCommentedOut())
                .toList();
    }
}

// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.compatibility;

import io.consenso.tests.compatibility.ApiList.Line;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Finds the changes of an API that break the source code or the class files of a program. Each released line must
 * stay. One line has all components of a record, all constants of an enum, or all permitted subtypes, so these cannot
 * grow.
 *
 * <p>japicmp 0.27 cannot replace this comparison. It needs the jars of each release, and a shallow clone cannot build
 * them. It also misses changes in {@code ApiRulesTest}: those of enums, records and sealed types, a changed constant, a
 * protected method that becomes public, a new abstract method with package access, and the name, exports and transitive
 * requirements of a module. And it rejects half of the harmless ones, such as a new method of a sealed interface.
 */
final class ApiRules {
    private ApiRules() {}

    /** Returns one line for each break: the type, the member, and what happened to it. */
    static List<String> breaks(ApiList released, ApiList current) {
        List<String> breaks = new ArrayList<>();
        released.sections().forEach((heading, before) -> {
            List<Line> after = current.sections().get(heading);
            if (after == null) {
                breaks.add(heading + " was removed or hidden");
            } else {
                breaks(before, after).forEach(found -> breaks.add(heading + ": " + found));
            }
        });
        return breaks;
    }

    private static List<String> breaks(List<Line> before, List<Line> after) {
        List<String> breaks = new ArrayList<>();
        boolean isExtensible = isExtensible(before);
        for (Line line : before) {
            find(after, line)
                    .map(now -> changedModifier(line, now, isExtensible))
                    .orElse(Optional.of("was removed, hidden or changed"))
                    .ifPresent(change -> breaks.add("`" + line + "` " + change));
        }
        for (Line line : after) {
            if (isExtensible
                    && isMethod(line)
                    && line.is("abstract")
                    && find(before, line).isEmpty()) {
                breaks.add("`" + line + "` is a new abstract method");
            }
        }
        return breaks;
    }

    private static Optional<Line> find(List<Line> lines, Line wanted) {
        return lines.stream()
                .filter(line -> line.signature().equals(wanted.signature()))
                .findFirst();
    }

    private static Optional<String> changedModifier(Line before, Line after, boolean isExtensible) {
        for (String modifier : List.of("public", "static", "functional")) {
            if (before.is(modifier) && !after.is(modifier)) {
                return Optional.of("is no longer " + modifier);
            }
        }
        for (String modifier : List.of("static", "final", "sealed", "abstract", "erased")) {
            if (!before.is(modifier) && after.is(modifier) && isNoticed(modifier, before, isExtensible)) {
                return Optional.of("became " + modifier);
            }
        }
        boolean isOverridable = isExtensible && isMethod(before) && !before.is("final");
        if (isOverridable && before.is("protected") && !after.is("protected")) {
            return Optional.of("is no longer protected, as the methods that override it are");
        }
        return Optional.empty();
    }

    /** Some new modifiers restrict only subtypes. They break nothing if a program could not write one. */
    private static boolean isNoticed(String modifier, Line before, boolean isExtensible) {
        return switch (modifier) {
            case "final", "abstract" -> isExtensible || !isMethod(before);
            case "sealed" -> !before.is("final");
            default -> true;
        };
    }

    /** Returns whether a program can implement or extend the type. Its first line is the declaration. */
    private static boolean isExtensible(List<Line> type) {
        Line declaration = type.get(0);
        boolean isClass = declaration.signature().startsWith("class");
        return !declaration.is("final")
                && !declaration.is("sealed")
                && (!isClass || type.stream().anyMatch(ApiRules::isConstructor));
    }

    private static boolean isConstructor(Line line) {
        return line.signature().matches("(<.*> )?new\\(.*");
    }

    private static boolean isMethod(Line line) {
        return line.signature().contains("(") && !isConstructor(line);
    }
}

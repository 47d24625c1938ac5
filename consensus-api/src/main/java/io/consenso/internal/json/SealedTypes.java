// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.internal.json;

import java.util.List;
import java.util.stream.Stream;

/** Finds the classes whose values a sealed type can have. */
public final class SealedTypes {
    private SealedTypes() {}

    /** Returns whether a value of this declared type is stored with the name of its class. */
    public static boolean isHierarchy(Class<?> type) {
        // Enums with bodies are sealed. So are ZoneId and EnumSet, but only in newer JDKs.
        return type.isSealed() && !type.isEnum() && !isOfJdk(type);
    }

    static boolean isOfJdk(Class<?> type) {
        return type.getName().startsWith("java.");
    }

    /** Returns all subtypes, also indirect ones, except those that are abstract and sealed themselves. */
    public static List<Class<?>> subtypes(Class<?> type) {
        return below(type)
                .filter(subtype -> !isHierarchy(subtype) || !TypeCheck.isAbstract(subtype))
                .distinct()
                .toList();
    }

    private static Stream<Class<?>> below(Class<?> type) {
        return isHierarchy(type)
                ? Stream.of(type.getPermittedSubclasses()).flatMap(next -> Stream.concat(Stream.of(next), below(next)))
                : Stream.empty();
    }
}

// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.internal.json;

import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Tells the writer of one value which empty fields it must keep, and collects those that may have a default. */
public final class EmptyFields {
    /** A field of a class, with its stored name. */
    record Field(Class<?> owner, String name) {}

    private final Set<Class<?>> plainRecords;
    private final Set<Field> kept;
    private final Set<Field> found = new HashSet<>();

    EmptyFields(Set<Class<?>> plainRecords, Set<Field> kept) {
        this.plainRecords = plainRecords;
        this.kept = kept;
    }

    /** Returns whether to write a field that the library has omitted. */
    public boolean mustWrite(Class<?> owner, String name) {
        if (plainRecords.contains(owner)) {
            return false;
        }
        var field = new Field(owner, name);
        found.add(field);
        return kept.contains(field);
    }

    /** The order can affect the bytes, because one default may depend on another. */
    List<Field> found() {
        return found.isEmpty()
                ? List.of()
                : found.stream()
                        .sorted(Comparator.comparing(Field::name)
                                .thenComparing(field -> field.owner().getName()))
                        .toList();
    }
}

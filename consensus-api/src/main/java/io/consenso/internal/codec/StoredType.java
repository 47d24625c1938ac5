// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.internal.codec;

import java.util.Map;

/**
 * Describes how a type is stored as JSON, without the names of its classes. Types refer to each other by their position
 * in a list, because they can be recursive.
 *
 * @param kind {@code object}, {@code sealed}, {@code enum}, {@code list}, {@code set}, {@code map}, {@code custom},
 *     {@code wrapper}, or the simple name of a scalar such as {@code long}
 * @param members the position of the type of each field, subtype or constant, by its stored name. A container has the
 *     member {@code element}, and a map also {@code key}
 * @param source the class of an {@code object} in this build, which is not stored
 */
public record StoredType(String kind, Map<String, Integer> members, Class<?> source) {
    public StoredType {
        members = Map.copyOf(members);
    }

    /** Describes a type that is no {@code object}. */
    public StoredType(String kind, Map<String, Integer> members) {
        this(kind, members, Object.class);
    }
}

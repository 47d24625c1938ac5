// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.engine.parts.internal;

import java.util.ArrayList;
import java.util.List;

/** Empties lists that live as long as an engine. They keep their arrays, so that filling them allocates nothing. */
public final class ReusedLists {
    /** A list that was longer gives its array back, because a node may have thousands of engines. */
    private static final int KEPT_MAX = 64;

    private ReusedLists() {}

    /** Removes all elements and returns them as an immutable list, which {@link List#copyOf} does not copy again. */
    @SuppressWarnings("NonApiType") // only an ArrayList can be trimmed
    public static <T> List<T> take(ArrayList<T> list) {
        int size = list.size();
        if (size == 0) {
            return List.of();
        }
        List<T> taken = switch (size) {
            case 1 -> List.of(list.get(0));
            case 2 -> List.of(list.get(0), list.get(1));
            default -> List.copyOf(list);
        };
        list.clear();
        if (size > KEPT_MAX) {
            list.trimToSize();
        }
        return taken;
    }
}

// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.autopilot;

import java.util.Map;

/** Counts the autopilots that use an object. The caller holds a lock. */
final class RefCounted<T> {
    private final T value;
    private int users;

    RefCounted(T value) {
        this.value = value;
    }

    T get() {
        return value;
    }

    T acquire() {
        users++;
        return value;
    }

    /** Removes the object from the map and returns true, if that was its last user. */
    static <T> boolean release(Map<?, RefCounted<T>> all, T value) {
        all.values().stream().filter(counted -> counted.value.equals(value)).forEach(counted -> counted.users--);
        return all.values().removeIf(counted -> counted.users == 0);
    }
}

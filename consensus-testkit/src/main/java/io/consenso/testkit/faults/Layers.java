// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.testkit.faults;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Function;

/** Overlapping values of settings. The latest value applies; when it ends, the previous one applies again. */
final class Layers<K, V> {
    private final BiConsumer<K, V> set;
    private final Function<K, V> normal;
    private final Map<K, List<Layer<V>>> layers = new HashMap<>();

    /** A value. Compared by identity. */
    private static final class Layer<V> {
        private final V value;

        Layer(V value) {
            this.value = value;
        }
    }

    /**
     * Creates settings without overlapping values.
     *
     * @param set sets the value of a setting
     * @param normal returns the normal value of a setting
     */
    Layers(BiConsumer<K, V> set, Function<K, V> normal) {
        this.set = set;
        this.normal = normal;
    }

    Runnable begin(K thing, V value) {
        Layer<V> layer = new Layer<>(value);
        List<Layer<V>> on = layers.computeIfAbsent(thing, _ -> new ArrayList<>());
        on.add(layer);
        set.accept(thing, value);
        return () -> {
            on.remove(layer);
            set.accept(thing, on.isEmpty() ? normal.apply(thing) : on.getLast().value);
        };
    }
}

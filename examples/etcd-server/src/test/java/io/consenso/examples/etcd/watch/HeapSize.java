// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.etcd.watch;

import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Estimates the heap that the watchers of a stream keep alive. It does not follow the connection or the member. */
final class HeapSize {
    private static final int HEADER_BYTES = 12;

    private final Set<Object> seen = Collections.newSetFromMap(new IdentityHashMap<>());
    private final Queue<Object> open = new ArrayDeque<>();
    private long bytes;

    private HeapSize() {}

    static long of(WatchStream stream) {
        HeapSize size = new HeapSize();
        size.refer(stream);
        while (!size.open.isEmpty()) {
            size.visit(size.open.remove());
        }
        return size.bytes;
    }

    private void refer(@Nullable Object object) {
        bytes += Integer.BYTES;
        if (object != null
                && !(object instanceof Watches || object instanceof WatchStream.Output)
                && seen.add(object)) {
            open.add(object);
        }
    }

    private void visit(Object object) {
        bytes += HEADER_BYTES;
        switch (object) {
            case byte[] array -> bytes += array.length;
            case Object[] array -> Arrays.stream(array).forEach(this::refer);
            case Collection<?> collection -> collection.forEach(this::refer);
            case Map<?, ?> map -> map.values().forEach(this::refer);
            default -> {
                for (Class<?> type = object.getClass();
                        !type.getName().startsWith("java.");
                        type = type.getSuperclass()) {
                    Arrays.stream(type.getDeclaredFields())
                            .filter(field -> !Modifier.isStatic(field.getModifiers()))
                            .forEach(field -> visit(object, field));
                }
            }
        }
    }

    private void visit(Object object, Field field) {
        if (field.getType().isPrimitive()) {
            bytes += field.getType() == long.class ? Long.BYTES : Integer.BYTES;
            return;
        }
        try {
            field.setAccessible(true);
            refer(field.get(object));
        } catch (IllegalAccessException e) {
            throw new LinkageError(e.getMessage(), e);
        }
    }
}

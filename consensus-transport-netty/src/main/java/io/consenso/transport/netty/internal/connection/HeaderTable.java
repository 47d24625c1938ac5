// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.transport.netty.internal.connection;

import io.consenso.transport.netty.internal.connection.Receivers.Subscription;
import org.jspecify.annotations.Nullable;

/**
 * Finds the subscription of a frame by the bytes of its header, so that the header need not be parsed. A map would
 * need a new key for each frame. This is a hash table with linear probing, at most half full.
 *
 * <p>One thread at a time may change it. Any thread may read it without a lock, but may then miss a subscription, or
 * find one that has ended.
 */
final class HeaderTable {
    private volatile @Nullable Subscription[] slots = new Subscription[8];
    private int size;

    /** Returns the subscription whose header fills the first bytes of the body. */
    @Nullable
    Subscription find(byte[] body, int headerBytes) {
        @Nullable Subscription[] table = slots;
        int slot = home(table, body, headerBytes);
        for (int tried = 0; tried < table.length; tried++, slot = after(table, slot)) {
            Subscription found = table[slot];
            if (found == null || found.hasHeader(body, headerBytes)) {
                return found;
            }
        }
        return null;
    }

    void add(Subscription added) {
        @Nullable Subscription[] table = slots;
        if (2 * (size + 1) > table.length) {
            table = new Subscription[2 * table.length];
            for (Subscription each : slots) {
                if (each != null) {
                    put(table, each);
                }
            }
        }
        put(table, added);
        size++;
        slots = table;
    }

    void remove(Subscription removed) {
        @Nullable Subscription[] table = slots;
        int slot = home(table, removed);
        // The gap must not hide the subscriptions behind it, so all up to the next gap are put in again.
        for (Subscription each = table[slot]; each != null; each = table[slot]) {
            table[slot] = null;
            if (each == removed) {
                size--;
            } else {
                put(table, each);
            }
            slot = after(table, slot);
        }
    }

    private static void put(@Nullable Subscription[] table, Subscription subscription) {
        int slot = home(table, subscription);
        while (table[slot] != null) {
            slot = after(table, slot);
        }
        table[slot] = subscription;
    }

    private static int after(@Nullable Subscription[] table, int slot) {
        return (slot + 1) & (table.length - 1);
    }

    private static int home(@Nullable Subscription[] table, Subscription subscription) {
        return home(table, subscription.header(), subscription.header().length);
    }

    private static int home(@Nullable Subscription[] table, byte[] bytes, int length) {
        int hash = 0;
        for (int i = 0; i < length; i++) {
            hash = 31 * hash + bytes[i];
        }
        // Names that differ in their last digit must not get adjacent slots.
        return (hash * 0x9E3779B9) >>> (Integer.numberOfLeadingZeros(table.length) + 1);
    }
}

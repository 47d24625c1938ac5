// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.kv.internal.store;

import io.consenso.Bytes;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A map that can be captured in constant time.
 *
 * <p>It is a hash trie with 32 children for each node (Bagwell, 2001, "Ideal hash trees"). Each node belongs to an
 * edition of the map. {@link #capture} returns the root and begins a new edition. After that, a node of an older
 * edition is copied before it is changed. Only the nodes on the path to the change are copied. Nodes of the current
 * edition are changed in place. So a capture keeps the pairs that are replaced or removed, until it is released.
 *
 * <p>Only one thread may use the map. Other threads may read a capture.
 */
public final class SnapshotMap {
    private static final int BITS = 5;

    /**
     * A cursor of {@link #scan} is so many low bits of a hash, in whole levels of the trie. With 14 more bits for the
     * partition, it must fit the 53 bits of a number in JavaScript.
     */
    public static final int CURSOR_BITS = 7 * BITS;

    public static final long CURSOR_MASK = (1L << CURSOR_BITS) - 1;

    private static final Slot[] NO_SLOTS = {};

    private Object edition = new Object();
    private Node root = new Node(edition, 0, NO_SLOTS);
    private int size;
    private long bytes;

    // The latest capture, the size of the map at that time, and how much of that the map has dropped since.
    private Capture latest = new Capture(null, 0);
    private long capturedBytes;
    private long droppedBytes;

    public int size() {
        return size;
    }

    /** Returns the memory that only the latest capture needs, as {@link MemoryLimit} counts it. */
    public long keptBytes() {
        return latest.root == null ? 0 : droppedBytes;
    }

    public @Nullable Bytes get(Bytes key) {
        return find(root, Hash64.of(key), key);
    }

    /** Sets the value of a key and returns the old value, or null. */
    public @Nullable Bytes put(Bytes key, Bytes value) {
        Leaf leaf = new Leaf(Hash64.of(key), key, value, null);
        Bytes previous = find(root, leaf.hash, key);
        root = root.with(edition, 0, leaf);
        size++;
        bytes += MemoryLimit.ofPair(key, value);
        if (previous != null) {
            uncount(leaf.hash, key, previous);
        }
        return previous;
    }

    /** Removes a key and returns its value, or null. */
    public @Nullable Bytes remove(Bytes key) {
        long hash = Hash64.of(key);
        Bytes previous = find(root, hash, key);
        if (previous != null) {
            root = root.without(edition, 0, hash, key);
            uncount(hash, key, previous);
        }
        return previous;
    }

    @SuppressWarnings("ReferenceEquality") // the capture does not keep an equal value that was stored later
    private void uncount(long hash, Bytes key, Bytes value) {
        long pairBytes = MemoryLimit.ofPair(key, value);
        size--;
        bytes -= pairBytes;
        Node captured = latest.root;
        if (captured != null && find(captured, hash, key) == value) {
            droppedBytes += pairBytes;
        }
    }

    public void clear() {
        root = new Node(edition, 0, NO_SLOTS);
        size = 0;
        bytes = 0;
        droppedBytes = capturedBytes;
    }

    /** Returns the current content. Later changes do not affect it. */
    public Capture capture() {
        edition = new Object();
        latest = new Capture(root, size);
        capturedBytes = bytes;
        droppedBytes = 0;
        return latest;
    }

    /**
     * Adds about {@code count} keys to an empty list, and returns the cursor for the next ones. The first and the last
     * cursor are 0. The order of two keys never changes, so a scan finds all keys that exist all the time.
     */
    public long scan(long cursor, long count, List<Bytes> keys) {
        return scan(root, cursor, count, keys);
    }

    private static long scan(Node node, long cursor, long count, List<Bytes> keys) {
        int bit = bit(cursor, 0);
        long below = (node.bitmap & bit) == 0 ? 0 : cursor >>> BITS;
        long next = 0;
        for (int i = node.position(bit); i < node.slots.length && next == 0; i++) {
            next = node.slots[i] instanceof Node child
                    ? scan(child, below, count, keys)
                    : scan((Leaf) node.slots[i], count, keys);
            below = 0;
        }
        return next;
    }

    private static long scan(Leaf first, long count, List<Bytes> keys) {
        long cursor = first.hash & CURSOR_MASK;
        if (keys.size() >= count && cursor != (Hash64.of(keys.getLast()) & CURSOR_MASK)) {
            return cursor;
        }
        for (Leaf leaf = first; leaf != null; leaf = leaf.next) {
            keys.add(leaf.key);
        }
        return 0;
    }

    private static @Nullable Bytes find(Node root, long hash, Bytes key) {
        Node node = root;
        for (int shift = 0; ; shift += BITS) {
            int bit = bit(hash, shift);
            if ((node.bitmap & bit) == 0) {
                return null;
            }
            Slot slot = node.slots[node.position(bit)];
            if (slot instanceof Leaf leaf) {
                return leaf.find(hash, key);
            }
            node = (Node) slot;
        }
    }

    private static int bit(long hash, int shift) {
        return 1 << ((hash >>> shift) & 31);
    }

    /** Receives the pairs of a capture. */
    @FunctionalInterface
    public interface Reader {
        void entry(Bytes key, Bytes value) throws IOException;
    }

    /** The content of the map at one time. */
    public static final class Capture {
        private final int size;
        private volatile @Nullable Node root;

        private Capture(@Nullable Node root, int size) {
            this.root = root;
            this.size = size;
        }

        public int size() {
            return size;
        }

        public @Nullable Bytes get(Bytes key) {
            return find(root(), Hash64.of(key), key);
        }

        public void forEach(Reader reader) throws IOException {
            root().forEach(reader);
        }

        private Node root() {
            return Objects.requireNonNull(root, "the capture is released");
        }

        public void release() {
            root = null;
        }
    }

    private sealed interface Slot permits Node, Leaf {
        void forEach(Reader reader) throws IOException;
    }

    /**
     * One pair. {@code next} is a larger key with the same 64-bit hash, which is very unlikely. The order makes snapshots
     * and scans equal on all replicas.
     */
    private record Leaf(
            long hash, Bytes key, Bytes value, @Nullable Leaf next) implements Slot {
        @Nullable
        Bytes find(long wantedHash, Bytes wantedKey) {
            for (Leaf leaf = this; leaf != null && hash == wantedHash; leaf = leaf.next) {
                if (leaf.key.equals(wantedKey)) {
                    return leaf.value;
                }
            }
            return null;
        }

        Leaf with(Leaf added) {
            int order = added.key.equals(key) ? 0 : added.key.asByteBuffer().compareTo(key.asByteBuffer());
            if (order > 0) {
                return new Leaf(hash, key, value, next == null ? added : next.with(added));
            }
            return new Leaf(hash, added.key, added.value, order == 0 ? next : this);
        }

        @Nullable
        Leaf without(Bytes gone) {
            if (key.equals(gone)) {
                return next;
            }
            return next == null ? this : new Leaf(hash, key, value, next.without(gone));
        }

        @Override
        public void forEach(Reader reader) throws IOException {
            for (Leaf leaf = this; leaf != null; leaf = leaf.next) {
                reader.entry(leaf.key, leaf.value);
            }
        }
    }

    /** Up to 32 children. The bitmap shows which exist. Five bits of the hash select one. */
    private static final class Node implements Slot {
        private final Object edition;
        private int bitmap;
        private Slot[] slots;

        Node(Object edition, int bitmap, Slot[] slots) {
            this.edition = edition;
            this.bitmap = bitmap;
            this.slots = slots;
        }

        int position(int bit) {
            return Integer.bitCount(bitmap & (bit - 1));
        }

        Node with(Object current, int shift, Leaf leaf) {
            int bit = bit(leaf.hash, shift);
            int position = position(bit);
            Node mine = owned(current);
            if ((bitmap & bit) == 0) {
                mine.insert(bit, position, leaf);
            } else {
                mine.slots[position] = below(slots[position], current, shift + BITS, leaf);
            }
            return mine;
        }

        private static Slot below(Slot there, Object current, int shift, Leaf leaf) {
            if (there instanceof Node node) {
                return node.with(current, shift, leaf);
            }
            Leaf other = (Leaf) there;
            if (other.hash == leaf.hash) {
                return other.with(leaf);
            }
            return new Node(current, 0, NO_SLOTS).with(current, shift, other).with(current, shift, leaf);
        }

        /** Removes a key that exists. */
        Node without(Object current, int shift, long hash, Bytes key) {
            int bit = bit(hash, shift);
            int position = position(bit);
            Slot left;
            if (slots[position] instanceof Node child) {
                left = child.without(current, shift + BITS, hash, key).shortened();
            } else {
                left = ((Leaf) slots[position]).without(key);
            }
            Node mine = owned(current);
            if (left == null) {
                mine.delete(bit, position);
            } else {
                mine.slots[position] = left;
            }
            return mine;
        }

        /** Replaces a node that has only one leaf with the leaf. */
        private Slot shortened() {
            return slots.length == 1 && slots[0] instanceof Leaf leaf ? leaf : this;
        }

        @SuppressWarnings("ReferenceEquality") // an edition is only an identity
        private Node owned(Object current) {
            return edition == current ? this : new Node(current, bitmap, slots.clone());
        }

        private void insert(int bit, int position, Slot slot) {
            Slot[] grown = Arrays.copyOf(slots, slots.length + 1);
            System.arraycopy(slots, position, grown, position + 1, slots.length - position);
            grown[position] = slot;
            slots = grown;
            bitmap |= bit;
        }

        private void delete(int bit, int position) {
            Slot[] shrunk = Arrays.copyOf(slots, slots.length - 1);
            System.arraycopy(slots, position + 1, shrunk, position, shrunk.length - position);
            slots = shrunk;
            bitmap &= ~bit;
        }

        @Override
        public void forEach(Reader reader) throws IOException {
            for (Slot slot : slots) {
                slot.forEach(reader);
            }
        }
    }
}

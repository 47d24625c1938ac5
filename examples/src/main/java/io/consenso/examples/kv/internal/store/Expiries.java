// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.kv.internal.store;

import static java.util.Objects.requireNonNull;

import io.consenso.Bytes;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * The log times at which keys expire. It finds the {@link Totals} of all keys that expire by a given time without
 * visiting them, because each node of its tree has the totals of its subtree. The tree is balanced by weight (Adams,
 * 1993, "Efficient sets: a balancing act").
 */
final class Expiries {
    /** A subtree may have up to this many times the weight of its sibling. */
    private static final int IMBALANCE_MAX = 3;

    private final SnapshotMap byKey = new SnapshotMap();
    private @Nullable Node root;
    private long nextMillis = Long.MAX_VALUE;

    /**
     * What some keys contribute to the store.
     *
     * @param bytes their size with values and times, as {@link MemoryLimit} counts it
     * @param digest their part of the {@link ContentDigest}
     */
    record Totals(int keys, long bytes, long digest) {
        static final Totals NONE = new Totals(0, 0, 0);
    }

    /** Returns the earliest time, or {@link Long#MAX_VALUE} if there is none. */
    long nextMillis() {
        return nextMillis;
    }

    int size() {
        return byKey.size();
    }

    /** Returns the key with the earliest time. There must be one. */
    Bytes nextKey() {
        return first(requireNonNull(root)).key;
    }

    OptionalLong of(Bytes key) {
        Bytes millis = root == null ? null : byKey.get(key);
        return millis == null ? OptionalLong.empty() : OptionalLong.of(millis.toLong());
    }

    /** Returns the totals of the keys that expire at or before this time. */
    Totals until(long millis) {
        if (nextMillis > millis) {
            return Totals.NONE;
        }
        int keys = 0;
        long bytes = 0;
        long digest = 0;
        for (Node node = root; node != null; node = node.millis <= millis ? node.right : node.left) {
            if (node.millis <= millis) {
                keys += 1 + keys(node.left);
                bytes += node.ownBytes + bytes(node.left);
                digest += node.ownDigest + digest(node.left);
            }
        }
        return new Totals(keys, bytes, digest);
    }

    /** Sets the time of a key and what it adds to the {@link Totals}. Returns whether the key had a time. */
    boolean put(Bytes key, long millis, long bytes, long digest) {
        boolean hadTime = remove(key);
        Bytes copy = Bytes.wrap(key.toArray());
        byKey.put(copy, Bytes.ofLong(millis));
        root = with(root, new Node(millis, copy, Math.toIntExact(bytes), digest));
        nextMillis = Math.min(nextMillis, millis);
        return hadTime;
    }

    /** Returns whether the key had a time. */
    boolean remove(Bytes key) {
        Bytes millis = root == null ? null : byKey.remove(key);
        if (millis != null) {
            root = without(root, millis.toLong(), key);
            nextMillis = root == null ? Long.MAX_VALUE : first(root).millis;
        }
        return millis != null;
    }

    void clear() {
        byKey.clear();
        root = null;
        nextMillis = Long.MAX_VALUE;
    }

    /** See {@link SnapshotMap#keptBytes}. */
    long keptBytes() {
        return byKey.keptBytes();
    }

    SnapshotMap.Capture capture() {
        return byKey.capture();
    }

    private static Node first(Node tree) {
        return tree.left == null ? tree : first(tree.left);
    }

    private static Node with(@Nullable Node tree, Node added) {
        if (tree == null) {
            return added.link(null, null);
        }
        return tree.compareTo(added.millis, added.key) > 0
                ? balance(with(tree.left, added), tree, tree.right)
                : balance(tree.left, tree, with(tree.right, added));
    }

    private static @Nullable Node without(@Nullable Node tree, long millis, Bytes key) {
        int order = requireNonNull(tree).compareTo(millis, key);
        if (order > 0) {
            return balance(without(tree.left, millis, key), tree, tree.right);
        } else if (order < 0) {
            return balance(tree.left, tree, without(tree.right, millis, key));
        } else if (tree.right == null) {
            return tree.left;
        }
        Node next = first(tree.right);
        return balance(tree.left, next, without(tree.right, next.millis, next.key));
    }

    /** Joins two subtrees that were in balance before one of them gained or lost a key. Returns the new root. */
    private static Node balance(@Nullable Node left, Node middle, @Nullable Node right) {
        if (right != null && weight(right) > IMBALANCE_MAX * weight(left)) {
            Node inner = right.left;
            return inner == null || weight(inner) < 2 * weight(right.right)
                    ? right.link(middle.link(left, inner), right.right)
                    : inner.link(middle.link(left, inner.left), right.link(inner.right, right.right));
        } else if (left != null && weight(left) > IMBALANCE_MAX * weight(right)) {
            Node inner = left.right;
            return inner == null || weight(inner) < 2 * weight(left.left)
                    ? left.link(left.left, middle.link(inner, right))
                    : inner.link(left.link(left.left, inner.left), middle.link(inner.right, right));
        }
        return middle.link(left, right);
    }

    private static long weight(@Nullable Node tree) {
        return keys(tree) + 1L;
    }

    private static int keys(@Nullable Node tree) {
        return tree == null ? 0 : tree.keys;
    }

    private static long bytes(@Nullable Node tree) {
        return tree == null ? 0 : tree.bytes;
    }

    private static long digest(@Nullable Node tree) {
        return tree == null ? 0 : tree.digest;
    }

    /** One key, and the totals of its subtree. It takes 64 bytes, which {@link MemoryLimit} counts on. */
    private static final class Node {
        private final long millis;
        private final Bytes key;
        private final int ownBytes;
        private final long ownDigest;
        private @Nullable Node left;
        private @Nullable Node right;
        private int keys;
        private long bytes;
        private long digest;

        Node(long millis, Bytes key, int ownBytes, long ownDigest) {
            this.millis = millis;
            this.key = key;
            this.ownBytes = ownBytes;
            this.ownDigest = ownDigest;
        }

        int compareTo(long otherMillis, Bytes otherKey) {
            return millis == otherMillis
                    ? key.asByteBuffer().compareTo(otherKey.asByteBuffer())
                    : Long.compare(millis, otherMillis);
        }

        /** Sets the children, adds up the totals, and returns this node. */
        Node link(@Nullable Node newLeft, @Nullable Node newRight) {
            left = newLeft;
            right = newRight;
            keys = 1 + keys(left) + keys(right);
            bytes = ownBytes + bytes(left) + bytes(right);
            digest = ownDigest + digest(left) + digest(right);
            return this;
        }
    }
}

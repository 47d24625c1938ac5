// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.partitions.internal.node;

import io.consenso.partitions.internal.base.Settings;
import io.consenso.runtime.Node;
import io.consenso.runtime.Replica;
import java.util.Collection;

/**
 * Recognizes partitions that a rolling upgrade adds: no node knows their directory, and a wanted node does not answer for
 * them although the other groups serve. Lane of the channel only, unless stated otherwise.
 */
final class RolloutWatch {
    private final Settings settings;
    private final Node node;
    private final LocalStore store;
    private final DirectoryLink link;
    private final NodeHealth health;
    private long waitedNanos;
    private boolean isFounder;
    private boolean isOver;
    private volatile boolean awaitsFounding;

    RolloutWatch(Settings settings, Node node, LocalStore store, DirectoryLink link, NodeHealth health) {
        this.settings = settings;
        this.node = node;
        this.store = store;
        this.link = link;
        this.health = health;
    }

    /** Any thread. */
    boolean awaitsFounding() {
        return awaitsFounding;
    }

    /** The wait of a founder lasts until it is ready. Otherwise the founding would make all nodes unready at once. */
    void tick() {
        if (isOver) {
            return;
        }
        isFounder |= store.record().getPromisedCount() > 0;
        if (link.knowsDirectory()) {
            isOver = !awaitsFounding || !isFounder || health.health().isReady();
        } else if (link.missesAnswers()) {
            waitedNanos += otherGroupsServe() ? settings.intervalNanos() : 0;
        }
        awaitsFounding = !isOver && waitedNanos > settings.settleNanos();
    }

    /** A node has no groups if other partitions have placed no copy on it. */
    private boolean otherGroupsServe() {
        Collection<Replica> groups = node.groups().values();
        return groups.isEmpty()
                || groups.stream().anyMatch(group -> group.health().isReady());
    }
}

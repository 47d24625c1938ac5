// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.partitions.internal.node;

import io.consenso.partitions.internal.base.Identities;
import io.consenso.partitions.proto.Duty;
import io.consenso.partitions.proto.Hello;
import io.consenso.partitions.proto.Identity;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The wanted nodes that follow another directory. After a restore of all partitions, the old nodes may return with a majority
 * of each partition and of their own directory. So only the new nodes can tell them of the restore. Nothing of this is stored,
 * and an operator can still choose the old data. Lane of the channel only.
 */
final class OtherDirectories {
    /** One shared partition is enough. */
    private static final int RESTORED_MAX = 256;

    private final LocalStore store;
    private final LocalReplicas replicas;
    private final SortedMap<String, Seen> nodes = new TreeMap<>();

    /** @param isSuccessor whether it has shown a later history of a copy on this node */
    private record Seen(Identity directory, boolean isSuccessor, long atNanos) {}

    OtherDirectories(LocalStore store, LocalReplicas replicas) {
        this.store = store;
        this.replicas = replicas;
    }

    void onHello(String from, Hello hello, long nowNanos) {
        Identity directory = hello.getState().getDirectory();
        if (hello.getState().hasDirectory() && isOther(directory)) {
            Seen before = nodes.get(from);
            boolean isKnown =
                    before != null && before.isSuccessor() && before.directory().equals(directory);
            boolean isSuccessor = isKnown || hello.getRestoredList().stream().anyMatch(this::replacesCopy);
            nodes.put(from, new Seen(directory, isSuccessor, nowNanos));
        } else {
            nodes.remove(from);
        }
    }

    private boolean isOther(Identity directory) {
        return store.record().hasDirectory()
                && Identities.differ(directory, store.record().getDirectory());
    }

    private boolean replacesCopy(Duty duty) {
        Long servedId = store.confirmed().get(duty.getPartition());
        return servedId != null
                && servedId == duty.getIdentity().getGroupId()
                && replicas.find(duty.getPartition())
                        .filter(held -> held.isReplacedIn(duty))
                        .isPresent();
    }

    /** Forgets the nodes that are not wanted, whose directory this node follows by now, or that are silent and no successors. */
    void retain(Set<String> wanted, long sinceNanos) {
        nodes.keySet().retainAll(wanted);
        nodes.values()
                .removeIf(
                        seen -> !isOther(seen.directory()) || (!seen.isSuccessor() && seen.atNanos() - sinceNanos < 0));
    }

    List<String> nodes() {
        return List.copyOf(nodes.keySet());
    }

    /** Returns those of the nodes that continue a partition of this node from a restore. */
    List<String> successors() {
        return nodes.entrySet().stream()
                .filter(node -> node.getValue().isSuccessor())
                .map(Map.Entry::getKey)
                .toList();
    }

    /** Returns the duties that may show the node that its copies are replaced. */
    List<Duty> restoredFor(String node, Collection<Duty> duties) {
        return duties.stream()
                .filter(duty -> duty.getIdentity().getHistoryId() != 0)
                .limit(nodes.containsKey(node) ? RESTORED_MAX : 0)
                .toList();
    }

    Optional<String> advice(String self) {
        if (!successors().isEmpty()) {
            return Optional.of(self + " serves nothing, because a restore has replaced its partitions on "
                    + successors() + ". If that restore was a test, delete the data of those nodes, or take them"
                    + " from the wanted members. Otherwise delete the data of " + self);
        }
        return nodes.isEmpty()
                ? Optional.empty()
                : Optional.of(nodes() + " follow another directory than " + self
                        + ", and may serve other data. If this lasts, delete the data of the side that is wrong");
    }
}

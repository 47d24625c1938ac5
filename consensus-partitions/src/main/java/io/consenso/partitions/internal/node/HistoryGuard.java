// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.partitions.internal.node;

import io.consenso.GroupIdentity;
import io.consenso.Standing;
import io.consenso.partitions.internal.base.Identities;
import io.consenso.partitions.internal.base.Names;
import io.consenso.partitions.internal.base.Settings;
import io.consenso.partitions.proto.Confirmation;
import io.consenso.partitions.proto.Conflict;
import io.consenso.partitions.proto.Hello;
import io.consenso.partitions.proto.History;
import io.consenso.partitions.proto.Identity;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Rule 7: a copy does not serve while a wanted node has a history of it that may be later. So this node asks all of them before
 * a copy begins to serve. In a set of partitions, {@link Names#DIRECTORY} means all. Lane of the channel only.
 */
final class HistoryGuard {
    private final Settings settings;
    private final String self;
    private final LocalStore store;
    private final LocalReplicas replicas;
    private final Agent agent;
    private final SortedMap<String, Conflict> conflicts = new TreeMap<>();

    /** The last hello of each wanted node. */
    private final SortedMap<String, Seen> seen = new TreeMap<>();

    /** What others have told about wanted nodes that have sent no hello. It also concerns copies that arrive later. */
    private final SortedMap<String, Conflict> told = new TreeMap<>();

    /** The nodes that have sent a hello since the start, or since the last conflict has ended. */
    private final Set<String> compared = new HashSet<>();

    /** The partitions that wait for the other nodes. */
    private final Set<Integer> waiting = new HashSet<>();

    private Set<Integer> stopped = Set.of();
    private Set<Integer> unloaded;
    private Set<String> wanted = Set.of();

    /** Counts intervals, so that a pause of this process does not end the wait. */
    private long waitedNanos;

    private record Seen(Conflict shown, long atNanos) {}

    HistoryGuard(Settings settings, String self, LocalStore store, LocalReplicas replicas, Agent agent) {
        this.settings = settings;
        this.self = self;
        this.store = store;
        this.replicas = replicas;
        this.agent = agent;
        store.record().getConflictsList().forEach(conflict -> conflicts.put(conflict.getNode(), conflict));
        waiting.addAll(store.confirmed().keySet());
        unloaded = store.foundAtStart();
        replicas.suspend(waiting);
    }

    /** Adds the histories and the conflicts of this node. */
    Hello.Builder describe(Hello.Builder hello) {
        store.confirmed()
                .forEach((partition, confirmed) -> historyOf(partition)
                        .filter(id -> id != 0)
                        .map(id -> Identity.newBuilder()
                                .setGroupId(confirmed.getGroupId())
                                .setHistoryId(id))
                        .ifPresent(own -> hello.addRestoredBuilder()
                                .setPartition(partition)
                                .setIdentity(own)));
        return hello.addAllConflicts(conflicts.values());
    }

    private Optional<Long> historyOf(int partition) {
        // A copy keeps its conflicts while it is not loaded. It may load or halt between any two of these reads.
        return loadedHistoryOf(partition)
                .or(() -> agent.desired().presumedIdentity(partition).map(Identity::getHistoryId))
                .or(() -> loadedHistoryOf(partition));
    }

    private Optional<Long> loadedHistoryOf(int partition) {
        return replicas.find(partition)
                .filter(held -> held.phase() != Standing.Phase.RESTORED)
                .flatMap(held -> held.replica().identity())
                .map(GroupIdentity::historyId);
    }

    /** Returns whether {@link #evaluate} has anything to decide. */
    boolean onHello(String from, Hello hello, long nowNanos) {
        Conflict shown = Conflict.newBuilder()
                .setNode(from)
                .setDirectory(hello.getState().getDirectory())
                .addAllHistories(hello.getRestoredList())
                .build();
        seen.put(from, new Seen(shown, nowNanos));
        compared.add(from);
        conflicts.merge(from, shown, this::updated);
        hello.getConflictsList().forEach(conflict -> told.merge(conflict.getNode(), conflict, HistoryGuard::union));
        told.keySet().removeIf(node -> node.equals(self) || seen.containsKey(node));
        dropEarlierHistories();
        return shown.getHistoriesCount() > 0
                || hello.getConflictsCount() > 0
                || !conflicts.isEmpty()
                || !stopped.isEmpty()
                || !waiting.isEmpty();
    }

    /** A partition that has moved on is still in the other directory. */
    private Conflict updated(Conflict before, Conflict shown) {
        return isOther(shown.getDirectory()) && before.getDirectory().equals(shown.getDirectory())
                ? union(before, shown)
                : shown;
    }

    private static Conflict union(Conflict before, Conflict shown) {
        Set<History> both = new LinkedHashSet<>(before.getHistoriesList());
        both.addAll(shown.getHistoriesList());
        return shown.toBuilder().clearHistories().addAllHistories(both).build();
    }

    void tick() {
        Set<Integer> before = unloaded;
        unloaded = Set.copyOf(replicas.unloaded());
        if (before.stream()
                .anyMatch(late -> !unloaded.contains(late) && historyOf(late).orElse(0L) != 0)) {
            // The earlier hellos could not show that the copy was recovered.
            compared.clear();
        }
        waitedNanos += settings.intervalNanos();
    }

    /** Decides which copies may serve. The list is empty until its source has answered. */
    void evaluate(Set<String> list) {
        waitedNanos = wanted.isEmpty() && !list.isEmpty() ? 0 : waitedNanos;
        wanted = list;
        if (!wanted.isEmpty()) {
            Stream.of(conflicts.keySet(), seen.keySet(), told.keySet(), compared)
                    .forEach(nodes -> nodes.retainAll(wanted));
        }
        seen.forEach((node, last) -> conflicts.merge(node, last.shown(), this::updated));
        told.forEach((node, conflict) -> conflicts.merge(node, conflict, (own, other) -> union(other, own)));
        // A copy can arrive at any time, and must then wait for the next comparison.
        Set<Integer> uncompared = new HashSet<>(conflicted().toList());
        uncompared.removeIf(partition ->
                store.confirmed().containsKey(partition) && historyOf(partition).isPresent());
        dropEarlierHistories();
        Set<Integer> now = new HashSet<>(conflicted().toList());
        if (conflicts.values().stream().map(Conflict::getDirectory).anyMatch(this::mayReplaceOwn)) {
            now.add(Names.DIRECTORY);
        }
        if (!now.containsAll(stopped)) {
            // Another node may have that history by now.
            waiting.addAll(stopped);
            compared.clear();
            waitedNanos = 0;
        }
        // Rule 5: silence stops no copy for long.
        if (wanted.isEmpty()
                ? waitedNanos > settings.graceNanos()
                : waitedNanos > settings.freshNanos() || unheard().findAny().isEmpty()) {
            waiting.clear();
        }
        stopped = now;
        uncompared.addAll(waiting);
        agent.suspend(List.copyOf(conflicts.values()), stopped, uncompared);
    }

    private boolean isOther(Identity directory) {
        return !directory.equals(Identity.getDefaultInstance())
                && store.record().hasDirectory()
                && Identities.differ(directory, store.record().getDirectory());
    }

    /** A former directory must not stop the present one, or its nodes could never follow. */
    private boolean mayReplaceOwn(Identity directory) {
        return isOther(directory)
                && store.record().getFormerDirectoriesList().stream()
                        .allMatch(former -> Identities.differ(former, directory));
    }

    private Stream<Integer> conflicted() {
        return conflicts.values().stream()
                .flatMap(conflict -> conflict.getHistoriesList().stream())
                .map(History::getPartition);
    }

    private void dropEarlierHistories() {
        conflicts.replaceAll((_, conflict) -> withLaterHistories(conflict));
        conflicts.values().removeIf(conflict -> conflict.getHistoriesCount() == 0);
    }

    private Conflict withLaterHistories(Conflict conflict) {
        List<History> later = conflict.getHistoriesList().stream()
                .filter(history -> mayBeLater(history.getPartition(), history.getIdentity(), conflict.getDirectory()))
                .toList();
        return conflict.toBuilder().clearHistories().addAllHistories(later).build();
    }

    /** Another group in another directory shares only its name with the copy. */
    private boolean mayBeLater(int partition, Identity other, Identity directory) {
        Confirmation own = store.confirmed().get(partition);
        return own != null
                && (own.getGroupId() == other.getGroupId() || !isOther(directory))
                && historyOf(partition).filter(id -> id != other.getHistoryId()).isPresent()
                && Identities.isNewHistory(other, own.getKnownList());
    }

    private Stream<String> unheard() {
        return wanted.stream().filter(node -> !node.equals(self) && !compared.contains(node));
    }

    private List<String> inOtherDirectories(long nowNanos) {
        return seen.entrySet().stream()
                .filter(node -> nowNanos - node.getValue().atNanos() <= settings.freshNanos()
                        && isOther(node.getValue().shown().getDirectory()))
                .map(Map.Entry::getKey)
                .toList();
    }

    /**
     * Returns the nodes that need a hello. The voters of a stopped copy are among them, because they may not reach the
     * later history.
     */
    Set<String> helloTargets(long nowNanos) {
        Set<String> nodes = new TreeSet<>(conflicts.keySet());
        nodes.addAll(inOtherDirectories(nowNanos));
        unheard().filter(_ -> !store.confirmed().isEmpty()).forEach(nodes::add);
        stopped.stream()
                .flatMap(partition -> replicas.find(partition).stream())
                .forEach(held -> nodes.addAll(
                        HeldReplica.ids(held.replica().status().membership().voters())));
        return nodes;
    }

    Optional<String> advice(long nowNanos) {
        Optional<Integer> first = conflicted().findFirst();
        if (first.isEmpty()) {
            return Optional.of(inOtherDirectories(nowNanos))
                    .filter(nodes -> !nodes.isEmpty())
                    .map(nodes -> nodes + " follow another directory than " + self
                            + ", and may serve other data. If this lasts, move the data of the wrong nodes aside");
        }
        boolean isAll = stopped.contains(Names.DIRECTORY);
        boolean isReplaced = historyOf(first.get()).orElse(0L) == 0;
        String data = isAll ? "the data of " : "that copy on ";
        return Optional.of(self + " serves nothing" + (isAll ? "" : " of " + settings.group(first.get())) + ", because "
                + (isReplaced
                        ? "a restore has replaced its data on " + conflicts.keySet()
                        : conflicts.keySet() + " have another restore. Either may be the later one")
                + ". Copy any data before you delete it, because each side may have commands that the other lacks"
                + (isReplaced ? ". If that restore was a test" : ". If theirs is wrong")
                + ", delete " + data
                + "those nodes and start them, or take them from the wanted members. Otherwise delete " + data
                + self);
    }
}

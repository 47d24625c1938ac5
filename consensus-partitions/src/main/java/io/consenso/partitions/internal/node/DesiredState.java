// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.partitions.internal.node;

import io.consenso.ForeignText;
import io.consenso.partitions.internal.base.Names;
import io.consenso.partitions.proto.Assignment;
import io.consenso.partitions.proto.Confirmation;
import io.consenso.partitions.proto.Conflict;
import io.consenso.partitions.proto.Duty;
import io.consenso.partitions.proto.Identity;
import io.consenso.partitions.proto.NodeEntry;
import io.consenso.partitions.proto.NodeRecord;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Holds what the directory has assigned to this node. Any thread may pass in an assignment. It takes effect when the
 * lane of the agent calls {@link #apply()}, which first stores the part that must survive a restart.
 */
final class DesiredState {
    private final LocalStore store;
    private final LocalReplicas replicas;
    private final Inventory inventory;
    private volatile Received received = new Received(Optional.empty(), 0, Assignment.getDefaultInstance());
    private volatile List<NodeEntry> promised = List.of();
    private volatile List<Conflict> conflicts;
    private volatile Map<Integer, Duty> duties = Map.of();
    private volatile Optional<String> failure = Optional.empty();
    private volatile Optional<String> missingCopy;

    /**
     * Once true, this stays true until the node restarts. Copies that go missing later do not count: all nodes may be
     * assigned such copies at the same time, and would then become unready together.
     */
    private volatile boolean hasAllCopies;

    // Lane only.
    private @Nullable Received applied = received;
    private Map<String, String> addresses = Map.of();

    /** @param directory empty if this node has made the assignment itself, to found or restore the directory */
    private record Received(Optional<Identity> directory, long setId, Assignment assignment) {}

    DesiredState(LocalStore store, LocalReplicas replicas, Inventory inventory) {
        this.store = store;
        this.replicas = replicas;
        this.inventory = inventory;
        conflicts = store.record().getConflictsList();
        missingCopy = store.loss().map(loss -> loss + ", and waits until the directory has checked its copies");
    }

    void assign(Optional<Identity> directory, long setId, Assignment assignment) {
        received = new Received(directory, setId, assignment);
    }

    void promise(List<NodeEntry> founders) {
        promised = founders;
    }

    void keep(List<Conflict> now) {
        conflicts = now;
    }

    Assignment assignment() {
        return received.assignment();
    }

    Map<Integer, Duty> duties() {
        return duties;
    }

    Map<String, String> addresses() {
        return addresses;
    }

    Optional<String> failure() {
        return failure;
    }

    /** Returns what the directory makes this node wait for after its start. */
    Optional<String> missingCopy() {
        return missingCopy;
    }

    /** Returns whether the directory has found, since the start, that this node lacks no copy. */
    boolean hasAllCopies() {
        return hasAllCopies;
    }

    /** Makes the next {@link #apply()} compare the assignment with the copies, because one has loaded. Lane only. */
    void applyAgain() {
        applied = null;
    }

    /** Returns the group and the history that were last confirmed for a copy that is stored, but not loaded. */
    Optional<Identity> presumedIdentity(int partition) {
        return Optional.ofNullable(store.confirmed().get(partition))
                .filter(confirmed -> replicas.unloaded().contains(partition) && confirmed.getKnownCount() > 0)
                .map(confirmed -> confirmed.getKnown(confirmed.getKnownCount() - 1));
    }

    /** Stores which copies the next start must find. A copy stays among them while it is not loaded. Lane only. */
    private void hold(Stream<Integer> members) throws IOException {
        Stream<Integer> unloaded = store.record().getHeldList().stream().filter(inventory::isNotStarted);
        store.hold(Stream.concat(members, unloaded).sorted());
    }

    /** Makes the last assignment valid, and returns the partitions for which that changes something. */
    @SuppressWarnings("ReferenceEquality") // each assignment is a new object, and comparing their content would be slow
    List<Integer> apply() {
        Received latest = received;
        try {
            store.promise(promised);
            store.keep(conflicts);
            hold(inventory.members());
            List<Integer> concerned = latest == applied ? List.of() : apply(latest);
            applied = latest;
            failure = Optional.empty();
            return concerned;
        } catch (IOException | RuntimeException e) {
            failure = Optional.of("cannot store its record, and tries again: " + ForeignText.reason(e));
            return List.of();
        }
    }

    private List<Integer> apply(Received latest) throws IOException {
        store.join(latest.setId());
        Assignment assignment = latest.assignment();
        Map<Integer, Duty> next = new TreeMap<>();
        assignment.getDutiesList().forEach(duty -> next.put(duty.getPartition(), duty));
        Map<String, String> named = new HashMap<>();
        assignment.getNodesList().forEach(node -> named.put(node.getId(), node.getAddress()));
        NodeRecord record = store.record();
        Map<Integer, Confirmation> confirmed = store.confirmed();
        boolean isVerdict = !hasAllCopies && assignment.getFounded() && assignment.getRun() == inventory.run();
        boolean isFilled = isVerdict && assignment.getMissingCopy().isEmpty();
        if (latest.directory().isPresent()) {
            store.onAssignment(latest.directory().get(), assignment.getFounded(), isFilled, confirmations(assignment));
        }
        // Nearly all assignments change a few duties, and nothing else.
        boolean concernsAll = !named.equals(addresses)
                || record.getFounded() != store.record().getFounded()
                || !record.getDirectory().equals(store.record().getDirectory());
        List<Integer> concerned = Stream.concat(next.keySet().stream(), inventory.partitions().stream())
                .filter(partition -> concernsAll
                        || !Objects.equals(next.get(partition), duties.get(partition))
                        || !Objects.equals(
                                confirmed.get(partition), store.confirmed().get(partition)))
                .toList();
        addresses = named;
        duties = next;
        if (isVerdict) {
            missingCopy = isFilled ? Optional.empty() : Optional.of(ForeignText.line(assignment.getMissingCopy()));
            hasAllCopies = isFilled;
        }
        return concerned;
    }

    /** Rule 2: only the directory names the group that may serve, and only after the founding. */
    private Map<Integer, Confirmation> confirmations(Assignment assignment) {
        Map<Integer, Confirmation> ids = new TreeMap<>(store.confirmed());
        ids.keySet().retainAll(inventory.partitions());
        for (Duty duty : assignment.getDutiesList()) {
            int partition = duty.getPartition();
            long id = duty.getIdentity().getGroupId();
            if (assignment.getFounded()
                    && partition != Names.DIRECTORY
                    && id != 0
                    && !replicas.unloaded().contains(partition)
                    && replicas.find(partition)
                            .filter(held -> held.isForeignTo(duty))
                            .isEmpty()) {
                Confirmation.Builder group =
                        Confirmation.newBuilder().setPartition(partition).setGroupId(id);
                group.addAllKnown(duty.getFormerList()).addKnown(duty.getIdentity());
                ids.merge(partition, group.build(), DesiredState::moreComplete);
            } else if (replicas.find(partition)
                    .filter(held -> held.isReplacedIn(duty))
                    .isPresent()) {
                // It may have a majority of its history, and would acknowledge commands that the partition never gets.
                ids.remove(partition);
            }
        }
        return ids;
    }

    /** A restored directory may have forgotten what the confirmed history has replaced. */
    private static Confirmation moreComplete(Confirmation stored, Confirmation received) {
        List<Identity> known = stored.getKnownList();
        return known.containsAll(received.getKnownList())
                        && known.getLast().equals(received.getKnown(received.getKnownCount() - 1))
                ? stored
                : received;
    }
}

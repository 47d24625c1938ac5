// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.partitions.internal.node;

import io.consenso.Bytes;
import io.consenso.ForeignText;
import io.consenso.PeerId;
import io.consenso.partitions.internal.base.Identities;
import io.consenso.partitions.internal.base.Layouts;
import io.consenso.partitions.internal.base.Names;
import io.consenso.partitions.internal.base.Settings;
import io.consenso.partitions.proto.Confirmation;
import io.consenso.partitions.proto.Conflict;
import io.consenso.partitions.proto.Identity;
import io.consenso.partitions.proto.Layout;
import io.consenso.partitions.proto.NodeEntry;
import io.consenso.partitions.proto.NodeRecord;
import io.consenso.runtime.NodeAccess;
import java.io.IOException;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.slf4j.Logger;

/** What a node has stored of the partitions, and its {@link NodeRecord}. Any thread reads; the lane of the agent writes. */
final class LocalStore {
    private static final Logger LOG = ForeignText.logger(LocalStore.class);

    private final Settings settings;
    private final NodeAccess access;
    private final SortedSet<Integer> found = new TreeSet<>();
    private final boolean hadGroup;
    private volatile NodeRecord record;
    private volatile Map<Integer, Confirmation> confirmed;

    /** Changes nothing. Throws {@link IllegalArgumentException} if the data has another layout. */
    LocalStore(Settings settings, NodeAccess access, PeerId self) throws IOException {
        this.settings = settings;
        this.access = access;
        Optional<Bytes> stored = access.readRecord(settings.names().nodeRecord());
        record = stored.isPresent()
                ? NodeRecord.parseFrom(stored.get().asByteBuffer())
                : NodeRecord.newBuilder().setLayout(settings.layout()).build();
        confirmed = confirmedIn(record);
        requireLayout(self, record.getLayout());
        for (String group : access.storedGroups()) {
            settings.names()
                    .parse(group)
                    .filter(named -> named.partition() < named.count())
                    .ifPresent(named -> {
                        requireLayout(
                                self,
                                settings.layout().toBuilder()
                                        .setCount(named.count())
                                        .build());
                        found.add(named.partition());
                    });
            if (group.equals(settings.names().directory())) {
                found.add(Names.DIRECTORY);
            }
        }
        SortedSet<Integer> lost = new TreeSet<>(record.getHeldList());
        lost.removeAll(found);
        lost.addAll(record.getLostList());
        record = record.toBuilder().clearLost().addAllLost(lost).build();
        hadGroup = access.isUnused(settings.names().set())
                && access.hasData(settings.names().set());
        if (hadGroup) {
            LOG.warn(
                    "{} also has the data of the group '{}', which the partitions of that name do not contain."
                            + " If you no longer need it, move it aside with consenso remove-group",
                    self,
                    settings.names().set());
        }
    }

    private void requireLayout(PeerId self, Layout stored) {
        Optional<String> conflict = Layouts.conflict(self.value(), settings.layout(), "its data", stored);
        if (conflict.isPresent()) {
            throw new IllegalArgumentException(conflict.get());
        }
    }

    private static Map<Integer, Confirmation> confirmedIn(NodeRecord record) {
        Map<Integer, Confirmation> ids = new TreeMap<>();
        record.getConfirmedList().forEach(each -> ids.put(each.getPartition(), each));
        return Collections.unmodifiableMap(ids);
    }

    /** Returns the partitions that the storage had at the start. */
    SortedSet<Integer> foundAtStart() {
        return found;
    }

    /** Returns whether the storage has a group with the name of the partitions, which the application has not started. */
    boolean hasUnusedGroup() {
        return hadGroup && access.isUnused(settings.names().set());
    }

    /** Returns why the storage may lack a copy. */
    Optional<String> loss() {
        if (!record.getFilled()) {
            return Optional.of("has a new disk");
        }
        return record.getLostList().stream().findFirst().map(lost -> "has lost its copy of " + settings.group(lost));
    }

    /** Stores which copies the next start must find. */
    void hold(Stream<Integer> partitions) throws IOException {
        save(record.toBuilder().clearHeld().addAllHeld(partitions.toList()).build());
    }

    void keep(List<Conflict> conflicts) throws IOException {
        save(record.toBuilder().clearConflicts().addAllConflicts(conflicts).build());
    }

    NodeRecord record() {
        return record;
    }

    /** Returns the group that may serve, by partition. */
    Map<Integer, Confirmation> confirmed() {
        return confirmed;
    }

    /** Returns whether the directory is that of this node, or has a history that could replace it. See also {@link SetIds}. */
    boolean isCurrentOrLater(Identity directory) {
        NodeRecord now = record;
        return !now.hasDirectory()
                || !Identities.differ(directory, now.getDirectory())
                || Identities.isNewHistory(directory, now.getFormerDirectoriesList());
    }

    /** Stores the id of the set, unless it is 0. */
    void join(long setId) throws IOException {
        if (setId != 0) {
            save(record.toBuilder().setSetId(setId).build());
        }
    }

    /** Binds this node to one set of founders of the directory, for good. */
    void promise(List<NodeEntry> founders) throws IOException {
        if (!founders.isEmpty() && record.getPromisedCount() == 0 && !record.hasDirectory()) {
            save(record.toBuilder().addAllPromised(founders).build());
        }
    }

    void onAssignment(Identity directory, boolean isFounded, boolean isFilled, Map<Integer, Confirmation> groups)
            throws IOException {
        NodeRecord.Builder next = record.toBuilder()
                .clearPromised()
                .clearConfirmed()
                .setFounded(record.getFounded() || isFounded)
                .setFilled(record.getFilled() || isFilled);
        if (record.hasDirectory() && Identities.differ(directory, record.getDirectory())) {
            next.clearFormerDirectories()
                    .addAllFormerDirectories(Identities.plus(record.getFormerDirectoriesList(), record.getDirectory()));
            next.setDirectory(directory);
        } else if (Identities.confirms(directory, record.getDirectory()) || !record.hasDirectory()) {
            next.setDirectory(directory);
        }
        if (isFilled) {
            next.clearLost();
        }
        save(next.addAllConfirmed(groups.values()).build());
    }

    private void save(NodeRecord next) throws IOException {
        if (!next.equals(record)) {
            access.writeRecord(settings.names().nodeRecord(), Bytes.wrap(next.toByteArray()));
            confirmed = confirmedIn(next);
            record = next;
        }
    }
}

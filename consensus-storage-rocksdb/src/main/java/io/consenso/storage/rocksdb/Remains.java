// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb;

import io.consenso.Bytes;
import io.consenso.Internal;
import io.consenso.PeerId;
import io.consenso.SnapshotMeta;
import io.consenso.spi.Entry;
import io.consenso.storage.rocksdb.internal.file.Refusals;
import io.consenso.storage.rocksdb.internal.log.directory.DirectoryLock;
import io.consenso.storage.rocksdb.internal.log.file.Resources;
import io.consenso.storage.rocksdb.internal.log.opening.RemainsReader;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * What a damaged directory still says about its groups and their members. A newer record may be lost, so this serves an
 * operator, never a replica.
 *
 * @param self the owner, unless the identity file is damaged
 * @param groups the groups that were found and were not removed
 * @param isComplete whether there are no other groups. False if none was found, or if the lost records could hold one
 * @hidden
 */
@Internal
@SuppressWarnings("InvalidBlockTag")
public record Remains(Optional<PeerId> self, List<Group> groups, boolean isComplete) {
    /** Copies the list. */
    public Remains {
        groups = List.copyOf(groups);
    }

    /**
     * What was found of one group.
     *
     * @param name its name
     * @param hardState the last hard state that can be read
     * @param isCompacted whether entries were replaced by a snapshot
     * @param snapshot the header of the newest snapshot, if it can be read
     * @param membershipEntries the entries that change the members and can be read, in order
     * @hidden
     */
    public record Group(
            String name,
            Optional<Bytes> hardState,
            boolean isCompacted,
            Optional<SnapshotMeta> snapshot,
            List<Entry> membershipEntries) {
        /** Copies the list. */
        public Group {
            membershipEntries = List.copyOf(membershipEntries);
        }
    }

    /**
     * Reads every record that is intact, and changes no file.
     *
     * @throws UnusableStorageException if something cannot be read for another reason than damage
     */
    public static Remains read(Path directory) throws IOException {
        try (Resources resources = new Resources()) {
            resources.add(DirectoryLock.acquireForReading(directory));
            RemainsReader.Result<Group> found = new RemainsReader(directory).run(resources, Group::new);
            List<Group> sorted = found.groups().stream()
                    .sorted(Comparator.comparing(Group::name))
                    .toList();
            return new Remains(found.self(), sorted, found.isComplete());
        } catch (IOException e) {
            throw Refusals.of(directory, e);
        }
    }
}

// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.partitions.internal.node;

import io.consenso.partitions.proto.Hello;
import io.consenso.partitions.proto.Identity;
import io.consenso.partitions.proto.NodeRecord;
import io.consenso.partitions.proto.SetIdentity;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;

/**
 * Rule 8: a node stays in its set of partitions. The id of the set is what etcd and Kafka call the cluster id. The nodes
 * store it, and not the directory, because a directory can be restored without a backup.
 */
final class SetIds {
    private SetIds() {}

    static SetIdentity.Builder of(NodeRecord record) {
        return SetIdentity.newBuilder()
                .setId(id(record.getSetId(), record.getDirectory()))
                .setDirectoryId(record.getDirectory().getGroupId())
                .addAllFormerIds(record.getFormerDirectoriesList().stream()
                        .map(Identity::getGroupId)
                        .toList());
    }

    private static long id(long stored, Identity directory) {
        return stored != 0 ? stored : directory.getGroupId();
    }

    private static long id(Hello hello) {
        return id(hello.getSetId(), hello.getState().getDirectory());
    }

    /** Returns whether the node may work with one of this identity. Before the founding, it has nothing to protect. */
    static boolean matches(NodeRecord own, SetIdentity other) {
        long id = id(own.getSetId(), own.getDirectory());
        return !own.getFounded()
                || id == 0
                || id == other.getId()
                // Nodes that come from 0.4 may have derived the id from different directories of one set.
                || (other.getDirectoryId() != 0
                        && other.getDirectoryId() == own.getDirectory().getGroupId())
                || (own.getSetId() == 0 && other.getFormerIdsList().contains(id));
    }

    /** Returns the id that most of these nodes have, or 0. Founded sets come first, and stored ids before derived ones. */
    static long prevailing(Collection<Hello> nodes) {
        List<Long> ids = nodes.stream().map(SetIds::id).toList();
        return nodes.stream()
                .filter(hello -> id(hello) != 0)
                .max(Comparator.comparing((Hello hello) -> hello.getState().getFounded())
                        .thenComparing(hello -> hello.getSetId() != 0)
                        .thenComparingInt(hello -> Collections.frequency(ids, id(hello))))
                .map(SetIds::id)
                .orElse(0L);
    }
}

// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.cli.internal;

import io.consenso.partitions.internal.base.Names;
import java.util.Collection;
import java.util.List;
import java.util.Optional;

/**
 * What the name of a group says, if partitions would give that name.
 *
 * @param set the name of the partitions
 * @param number {@link #DIRECTORY} for their directory
 * @param count 0 for their directory
 */
public record PartitionName(String set, int number, int count) {
    public static final int DIRECTORY = Names.DIRECTORY;

    public static Optional<PartitionName> parse(String group) {
        return Names.ownerOf(group)
                .flatMap(names -> group.equals(names.directory())
                        ? Optional.of(new PartitionName(names.set(), DIRECTORY, 0))
                        : names.parse(group)
                                .filter(stored -> stored.partition() < stored.count())
                                .map(stored -> new PartitionName(names.set(), stored.partition(), stored.count())));
    }

    /** Returns the name of the partitions to which the group would belong. */
    public static Optional<String> setOf(String group) {
        return parse(group).map(PartitionName::set);
    }

    /** Returns the name of the partitions, if all these groups would belong to the same. */
    public static Optional<String> onlySetOf(Collection<String> groups) {
        List<Optional<String>> sets =
                groups.stream().map(PartitionName::setOf).distinct().toList();
        return sets.size() == 1 ? sets.getFirst() : Optional.empty();
    }

    /** Returns whether partitions can have this name. */
    public static boolean isNameOfSet(String name) {
        return Names.isValid(name);
    }

    public boolean isDirectory() {
        return number == DIRECTORY;
    }

    public String group() {
        return new Names(set).group(number, count);
    }
}

// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.partitions.internal.directory;

import io.consenso.partitions.proto.NodeEntry;
import io.consenso.partitions.proto.Row;
import io.consenso.partitions.proto.TableChange;
import io.consenso.partitions.proto.TableHeader;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The content of the directory. Immutable.
 *
 * @param version the number of changes so far
 */
public record Table(long version, TableHeader header, SortedMap<Integer, Row> rows) {
    static final Table EMPTY = new Table(0, TableHeader.getDefaultInstance(), Collections.emptySortedMap());

    Table with(TableChange change, long nextVersion) {
        SortedMap<Integer, Row> next = new TreeMap<>(rows);
        change.getRowsList().forEach(row -> next.put(row.getPartition(), row));
        return new Table(
                nextVersion, change.hasHeader() ? change.getHeader() : header, Collections.unmodifiableSortedMap(next));
    }

    Row row(int partition) {
        Row row = rows.get(partition);
        return row != null ? row : Row.newBuilder().setPartition(partition).build();
    }

    /** Returns the nodes that hold the partition or should, with their addresses. */
    public List<NodeEntry> nodesOf(int partition) {
        Set<String> named = named(row(partition));
        return header.getNodesList().stream()
                .filter(node -> named.contains(node.getId()))
                .toList();
    }

    /** Returns the list of the row with the nodes of its lost copies, unless another node comes in their place. */
    static List<String> refilled(Row row) {
        Set<String> former = holdersAnd(row, row.getLostList());
        return row.getLostCount() > 0 && former.containsAll(row.getWantedList())
                ? List.copyOf(former)
                : row.getWantedList();
    }

    static Set<String> named(Row row) {
        return holdersAnd(row, row.getWantedList());
    }

    static Set<String> holdersAnd(Row row, List<String> others) {
        Set<String> nodes = new TreeSet<>(row.getHoldersList());
        nodes.addAll(others);
        return nodes;
    }

    static List<String> joining(Row row) {
        return without(row.getWantedList(), row.getHoldersList());
    }

    static List<String> without(Collection<String> nodes, Collection<String> others) {
        return nodes.stream().filter(node -> !others.contains(node)).toList();
    }
}

// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.cli.internal.log;

import io.consenso.cli.internal.PartitionName;
import io.consenso.runtime.internal.commandlog.CommandReader;

/**
 * The log of a group or of one partition.
 *
 * @param committedIndex the last entry that is known to be committed
 * @param isKv whether the group has the name of the key-value example
 */
public record GroupLog(String group, CommandReader reader, long committedIndex, boolean isKv) {
    public GroupLog(String group, CommandReader reader, long committedIndex) {
        this(
                group,
                reader,
                committedIndex,
                PartitionName.setOf(group).orElse(group).equals("kv"));
    }
}

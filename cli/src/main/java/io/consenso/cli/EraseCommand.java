// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.cli;

import io.consenso.cli.internal.RemotePartitions;
import io.consenso.client.Admin;
import java.util.Map;
import picocli.CommandLine.Command;

/** Erases deleted data on all members of a group, or of all partitions. */
@Command(
        name = "erase-deleted",
        description = "Removes earlier commands and deleted data from the files of all members.")
final class EraseCommand extends GroupCommand {
    @Override
    int run(Admin admin) {
        long index = admin.eraseDeleted().join();
        return print(
                "all members have erased the commands up to entry " + index + ", and the data that they deleted",
                Map.of("index", index));
    }

    /** Takes one partition at a time, because each needs free space for a copy of its state. */
    @Override
    int runOnAll(RemotePartitions partitions) {
        return printOutcomes(partitions, 1, admin -> {
            admin.eraseDeleted().join();
            return "all members have erased the deleted data";
        });
    }
}

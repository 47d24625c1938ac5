// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.cli;

import io.consenso.cli.internal.RemotePartitions;
import io.consenso.client.Admin;
import java.util.Map;
import picocli.CommandLine.Command;

/** Pauses or resumes the moves of all partitions of a name. */
abstract class MovesCommand extends GroupCommand {
    @Override
    int run(Admin admin) {
        throw new IllegalArgumentException("this command is for all partitions of a name, but --group names one group");
    }

    int set(RemotePartitions partitions, boolean isPaused, String line) {
        partitions.setMovesPaused(isPaused).join();
        return print(line, Map.of("movesPaused", isPaused));
    }

    @Command(name = "pause-moves", description = "Stops the rebalancing of partitions. Lost copies are still replaced.")
    static final class Pause extends MovesCommand {
        @Override
        int runOnAll(RemotePartitions partitions) {
            return set(
                    partitions,
                    true,
                    "moves are paused; those that have begun finish, and lost copies are still replaced");
        }
    }

    @Command(name = "resume-moves", description = "Lets partitions move again.")
    static final class Resume extends MovesCommand {
        @Override
        int runOnAll(RemotePartitions partitions) {
            return set(partitions, false, "moves are resumed");
        }
    }
}

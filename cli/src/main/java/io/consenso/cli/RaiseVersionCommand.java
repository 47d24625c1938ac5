// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.cli;

import io.consenso.Version;
import io.consenso.cli.internal.PartitionName;
import io.consenso.cli.internal.RemotePartitions;
import io.consenso.client.Admin;
import picocli.CommandLine.Command;

/** Raises the version of a group, or of all partitions and their directory. */
@Command(name = "raise-version", description = "Raises the version to that of the builds; ends the way back.")
final class RaiseVersionCommand extends GroupCommand {
    @Override
    int run(Admin admin) {
        Version raised = admin.raiseVersion().join();
        return print(sentence(raised), raised);
    }

    @Override
    int runOnAll(RemotePartitions partitions) {
        // The first partition decides for all, so a refusal changes nothing. The other calls only wait.
        partitions.admin(0).raiseVersion().join();
        int code =
                printOutcomes(partitions, admin -> sentence(admin.raiseVersion().join()));
        if (code == 0) {
            // The directory has only a version of the library.
            partitions.admin(PartitionName.DIRECTORY).raiseVersion().join();
        }
        return code;
    }

    private static String sentence(Version raised) {
        return "the version is raised to " + VersionText.of(raised);
    }
}

// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.cli;

import io.consenso.GroupIdentity;
import io.consenso.runtime.Backup;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import org.jspecify.annotations.NullUnmarked;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** Checks a backup without restoring it. */
@NullUnmarked // picocli fills the fields
@Command(name = "verify-backup", description = "Offline: checks a backup, and prints the name and id of its group.")
final class VerifyBackupCommand extends PrintingCommand {
    @Parameters(paramLabel = "FILE", description = "The backup.")
    private Path file;

    /** The ids are named as in the output of {@code identity}. What the backup does not contain is null. */
    record Result(long index, String name, String group, String history) {}

    @Override
    public Integer call() throws IOException {
        Backup.Description backup = new BackupFile(file).verify();
        Optional<String> id = backup.identity().map(GroupIdentity::groupId).map(Long::toHexString);
        Optional<String> history =
                backup.identity().map(GroupIdentity::historyId).map(Long::toHexString);
        return print(
                backup.group().orElse("a group of unknown name") + ": no damage; state up to entry " + backup.index()
                        + id.map(known -> "; group " + known + ", history " + history.orElseThrow())
                                .orElse(""),
                new Result(backup.index(), backup.group().orElse(null), id.orElse(null), history.orElse(null)));
    }
}

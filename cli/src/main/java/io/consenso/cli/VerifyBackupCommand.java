// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.cli;

import io.consenso.GroupIdentity;
import io.consenso.cli.internal.ArchiveDownload;
import io.consenso.cli.internal.ArchiveReport;
import io.consenso.cli.internal.PartitionsBackup;
import io.consenso.runtime.Backup;
import io.consenso.runtime.internal.history.store.Archive;
import io.consenso.spi.ArchiveStore;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.NullUnmarked;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** Checks a backup or an archive without restoring it. */
@NullUnmarked // picocli fills the fields
@Command(name = "verify-backup", description = "Offline: checks a backup or an archive, and prints what it contains.")
final class VerifyBackupCommand extends PrintingCommand {
    @Parameters(paramLabel = "FILE", description = "The backup, or the directory or URL of an archive.")
    private String location;

    /** The ids are named as in the output of {@code identity}. What the backup does not contain is null. */
    record Result(long index, String name, String group, String history) {
        static Result of(Backup.Description backup) {
            return new Result(
                    backup.index(),
                    backup.group().orElse(null),
                    backup.identity()
                            .map(GroupIdentity::groupId)
                            .map(Long::toHexString)
                            .orElse(null),
                    backup.identity()
                            .map(GroupIdentity::historyId)
                            .map(Long::toHexString)
                            .orElse(null));
        }

        String line() {
            return Objects.requireNonNullElse(name, "a group of unknown name") + ": no damage; state up to entry "
                    + index + (group == null ? "" : "; group " + group + ", history " + history);
        }
    }

    record PartitionsResult(String name, int count, List<Result> partitions) {}

    @Override
    public Integer call() throws IOException {
        // The name of a backup may look like a URL.
        boolean isArchive = (Archive.isArchive(location) && !new File(location).isFile())
                || Files.isDirectory(Arguments.path(location));
        return isArchive ? verifyArchive() : verifyFile(Arguments.path(location));
    }

    private int verifyArchive() throws IOException {
        ArchiveReport report;
        try (ArchiveStore store = ArchiveStore.open(location);
                ArchiveDownload download = new ArchiveDownload(store);
                Progress progress = new Progress("checking the archive")) {
            report = ArchiveReport.of(new Archive(download), progress.stepsWith(download::status));
        }
        print(report.lines(), report);
        return report.isIntact() ? 0 : Consenso.FAILED;
    }

    private int verifyFile(Path file) throws IOException {
        BackupFile.Content content = new BackupFile(file).verify();
        List<Result> results = content.groups().stream().map(Result::of).toList();
        if (content.partitions().isEmpty()) {
            return print(results.getFirst().line(), results.getFirst());
        }
        PartitionsBackup all = content.partitions().orElseThrow();
        return print(
                all.name() + ": no damage; all " + all.count() + " partitions",
                new PartitionsResult(all.name(), all.count(), results));
    }
}

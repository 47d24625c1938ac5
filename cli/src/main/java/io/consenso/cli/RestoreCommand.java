// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.cli;

import io.consenso.PeerId;
import io.consenso.runtime.Backup;
import io.consenso.spi.Storage;
import io.consenso.storage.rocksdb.RocksOptions;
import io.consenso.storage.rocksdb.RocksStorage;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.jspecify.annotations.NullUnmarked;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Restores a backup. A damaged one, or one of another group, is refused before the directory is touched. */
@NullUnmarked // picocli fills the fields
@Command(name = "restore", description = "Offline: restores a backup as the first member of a new history.")
final class RestoreCommand extends DirectoryCommand {
    @Parameters(paramLabel = "FILE", description = "The backup.")
    private Path file;

    @Option(names = "--id", required = true, paramLabel = "ID", description = "The name of the first member.")
    private PeerId id;

    @Option(
            names = "--cluster",
            defaultValue = "default",
            paramLabel = "NAME",
            description = "The cluster in the options of the node; 'default' unless set.")
    private String cluster;

    @Option(
            names = "--group",
            paramLabel = "NAME",
            description = "The name of the group; by default, that in the backup.")
    private String group;

    @Override
    public Integer call() throws IOException {
        BackupFile source = new BackupFile(file);
        String name = checkedName(source);
        Backup backup = source.read("restoring", in -> restore(in, name));
        return print(
                "Restored up to entry " + backup.index() + ". Start " + id + " as the only voter, then add the others.",
                backup);
    }

    private String checkedName(BackupFile source) throws IOException {
        Optional<String> name = Optional.ofNullable(group);
        // A pipe can be read only once. It is checked while it is restored.
        if (Files.isRegularFile(file) || !Files.exists(file)) {
            Backup.Description backup = source.verify();
            name.ifPresent(backup::requireGroup);
            name = name.or(backup::group);
        }
        return name.orElseThrow(
                () -> new IllegalArgumentException("the group of " + file + " is unknown; name it with --group"));
    }

    @SuppressWarnings("try") // the ownership is only held
    private Backup restore(InputStream in, String name) throws IOException {
        if (Files.exists(data.resolve("STORAGE"))) {
            RocksStorage.requireClosed(data);
        }
        try (Closeable ownership = FileOwnership.keep(data);
                Storage storage = RocksStorage.at(
                                data, RocksOptions.builder().cluster(cluster).build())
                        .open(id)) {
            return Backup.restore(in, storage, name, id);
        }
    }
}

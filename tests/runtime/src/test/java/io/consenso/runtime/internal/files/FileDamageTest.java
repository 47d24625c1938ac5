// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.files;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Membership;
import io.consenso.PeerId;
import io.consenso.SnapshotMeta;
import io.consenso.spi.SnapshotStore.Stored;
import io.consenso.spi.StateDisk;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A sync may hang. Other threads must get on meanwhile, and must not delete the mark that is being synced. */
class FileDamageTest {
    private static final SnapshotMeta META = new SnapshotMeta(1, 1, Membership.of(List.of(PeerId.of("a"))));
    private static final ListedFile FILE = new ListedFile("table", ListedFile.Kind.IMMUTABLE, 1, 1, 1);

    @TempDir
    Path root;

    private FileDamage damage;
    private int syncs;

    private StateFiles create() {
        var snapshot = new DirectorySnapshot(new Stored(META, 1, 1), new FileList(List.of(FILE)));
        StateDisk disk = new StateDisk() {
            @Override
            public void sync(Path path) {
                FutureTask<Boolean> tidying = new FutureTask<>(() -> {
                    damage.unmarkIfRepaired();
                    return true;
                });
                new Thread(tidying).start();
                assertThat(tidying).succeedsWithin(Duration.ofSeconds(30));
                syncs++;
            }
        };
        var files = new StateFiles(root, disk, new SplittableRandom(1));
        damage = new FileDamage(files, () -> Optional.of(snapshot));
        return files;
    }

    @Test
    void aHaltIsMarkedWithoutTheLock() {
        StateFiles files = create();

        damage.halted();

        assertThat(syncs).isOne();
        assertThat(files.checkMark()).exists();
    }

    @Test
    void damageIsMarkedWithoutTheLock() {
        StateFiles files = create();

        damage.report(FILE, DamagedFileException.changed(FILE));

        assertThat(syncs).isOne();
        assertThat(files.checkMark()).exists();
    }
}

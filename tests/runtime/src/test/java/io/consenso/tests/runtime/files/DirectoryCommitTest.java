// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.files;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.consenso.Bytes;
import io.consenso.PeerId;
import io.consenso.SnapshotMeta;
import io.consenso.forwarding.ForwardingStorage;
import io.consenso.spi.SnapshotStore;
import io.consenso.spi.Storage;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** The commit of a head fails like a rename whose sync fails: the head is hidden, until the storage opens again. */
class DirectoryCommitTest extends DirectoryTest {
    private final ByteArrayOutputStream hidden = new ByteArrayOutputStream();
    private SnapshotMeta hiddenMeta;
    private boolean isFailing;
    private boolean isOpenedAgain;

    @Override
    Storage recorded(PeerId peer, Storage storage) {
        if (isOpenedAgain) {
            try (SnapshotStore.Writing writing = storage.snapshots(GROUP).create(hiddenMeta)) {
                hidden.writeTo(writing.out());
                writing.commit();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
        return new ForwardingStorage(super.recorded(peer, storage)) {
            @Override
            public SnapshotStore snapshots(String group) {
                return new FailingStore(super.snapshots(group));
            }
        };
    }

    /** Takes a snapshot of three files, and fails to take two further ones. */
    private PeerId startAndFail() {
        isOpenedAgain = false;
        PeerId only = start(1);
        append(only, 9, 10);
        compact(only);
        isFailing = true;
        for (int i = 0; i < 2; i++) {
            append(only, 4, 10);
            assertThatThrownBy(() -> checkpoint(only)).hasStackTraceContaining("cannot be synced");
        }
        isFailing = false;
        return only;
    }

    @Test
    void aStartOfTheReplicaKeepsTheFilesOfAHeadThatMayAppear() throws IOException {
        PeerId only = startAndFail();
        restart(only);
        assertIntact();

        isOpenedAgain = true;
        restart(only);

        assertIntact();
        assertThat(cluster.status(only).snapshotIndex()).isEqualTo(hiddenMeta.index());
    }

    @Test
    void theNextSnapshotDeletesTheFilesOfFailedCommits() throws IOException {
        PeerId only = startAndFail();
        assertThat(stored(only)).hasSizeGreaterThan(5);

        compact(only);

        assertIntact();
        assertThat(stored(only)).hasSize(5);
        assertThat(parts(only)).containsExactly("files", "live");
    }

    private final class FailingStore implements SnapshotStore {
        private final SnapshotStore store;

        FailingStore(SnapshotStore store) {
            this.store = store;
        }

        @Override
        public Optional<Stored> latest() {
            return store.latest();
        }

        @Override
        public InputStream open(Stored snapshot) throws IOException {
            return store.open(snapshot);
        }

        @Override
        public Bytes read(Stored snapshot, long offset, int bytesMax) throws IOException {
            return store.read(snapshot, offset, bytesMax);
        }

        @Override
        public Writing fetch(Stored expected) throws IOException {
            return store.fetch(expected);
        }

        @Override
        public Writing create(SnapshotMeta meta) throws IOException {
            if (!isFailing) {
                return store.create(meta);
            }
            hiddenMeta = meta;
            hidden.reset();
            return new FailingWriting();
        }
    }

    private final class FailingWriting implements SnapshotStore.Writing {
        @Override
        public long position() {
            return hidden.size();
        }

        @Override
        public OutputStream out() {
            return hidden;
        }

        @Override
        public SnapshotStore.Stored commit() throws IOException {
            throw new IOException("the directory cannot be synced");
        }

        @Override
        public void close() {}
    }
}

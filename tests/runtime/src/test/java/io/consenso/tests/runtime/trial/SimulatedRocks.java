// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.trial;

import io.consenso.forwarding.ForwardingStorage;
import io.consenso.spi.Storage;
import io.consenso.storage.rocksdb.RocksOptions;
import io.consenso.storage.rocksdb.RocksStorage;
import io.consenso.testkit.simulation.SimulatedNode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/**
 * The RocksDB storage in a simulated process. A write takes one millisecond of virtual time. When the process ends, the
 * files stay as they are, as after a kill.
 */
final class SimulatedRocks extends ForwardingStorage {
    private static final Duration WRITE = Duration.ofMillis(1);

    private final SimulatedNode node;

    SimulatedRocks(SimulatedNode node, Path directory) {
        super(open(node, directory));
        this.node = node;
        node.onDeath(_ -> closeAsKilled());
    }

    private static Storage open(SimulatedNode node, Path directory) {
        try {
            return RocksStorage.open(
                    directory, node.peer(), RocksOptions.builder().fsync(false).build());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void closeAsKilled() {
        try {
            close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void write(List<GroupBatch> batches) throws IOException {
        node.takes(WRITE);
        super.write(batches);
    }
}

// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.cli;

import io.consenso.PeerId;
import io.consenso.cli.internal.RecoveryPlan;
import io.consenso.cli.internal.SurvivingCopy;
import io.consenso.runtime.Node;
import io.consenso.runtime.StoredGroup;
import io.consenso.runtime.SurvivingReplica;
import io.consenso.spi.Storage;
import io.consenso.spi.Transport;
import io.consenso.storage.rocksdb.RocksOptions;
import io.consenso.storage.rocksdb.RocksStorage;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** Carries out the part of one node in the plans of a recovery or a take-over. */
record RecoverySteps(Path data, Network network, Progress progress, Removal removal) {
    /** Moves groups aside, and returns their folder. */
    interface Removal {
        Path moveAside(Path data, List<String> groups, Consumer<String> progress) throws IOException;
    }

    /** Listens at the address of a node. */
    interface Network {
        Transport bind(PeerId self, String cluster) throws IOException;
    }

    /** Begins a new history on a replica. */
    interface Continuing {
        void with(SurvivingReplica replica) throws IOException;
    }

    /** Changes the copies of this node. Returns where it has moved those that must not start, if there are any. */
    @SuppressWarnings("try") // the ownership is only held
    Optional<Path> carryOut(List<RecoveryPlan> plans, PeerId self, String cluster, Continuing continuing)
            throws IOException {
        List<String> chosen = plans.stream()
                .filter(plan -> self.value().equals(plan.recoveredOn()))
                .map(RecoveryPlan::group)
                .toList();
        List<String> outdated = plans.stream()
                .filter(plan -> plan.movedAsideOn().contains(self.value()))
                .map(RecoveryPlan::group)
                .toList();
        try (Closeable _ = FileOwnership.keep(data)) {
            if (!chosen.isEmpty()) {
                continueAlone(chosen, self, cluster, continuing);
            }
            return outdated.isEmpty()
                    ? Optional.empty()
                    : Optional.of(removal.moveAside(data, outdated, progress::step));
        } catch (IOException e) {
            throw new IOException(
                    e.getMessage() + ". The change is incomplete. Repeat the command on all nodes before you start any",
                    e);
        }
    }

    private void continueAlone(List<String> groups, PeerId self, String cluster, Continuing continuing)
            throws IOException {
        RocksOptions options = RocksOptions.builder().cluster(cluster).build();
        try (Storage storage = RocksStorage.at(data, options).open(self);
                Node node = Node.start(network.bind(self, cluster), _ -> storage)) {
            for (String group : groups) {
                progress.step("beginning a new history of group " + group);
                continuing.with(SurvivingCopy.survivor(node, new StoredGroup(storage, group)));
            }
        }
    }
}

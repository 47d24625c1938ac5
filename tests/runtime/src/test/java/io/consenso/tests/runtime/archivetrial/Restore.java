// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.archivetrial;

import static io.consenso.tests.runtime.archivetrial.Setting.SOON;
import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Bytes;
import io.consenso.PeerId;
import io.consenso.WaitingTimer;
import io.consenso.runtime.Backup;
import io.consenso.runtime.ReplicaOptions;
import io.consenso.runtime.internal.history.store.Moment;
import io.consenso.spi.ArchiveStore;
import io.consenso.spi.Storage;
import io.consenso.testkit.simulation.SimulatedCluster;
import io.consenso.testkit.simulation.Simulation;
import io.consenso.tests.runtime.archivetrial.Chronicle.State;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;

/**
 * Restores one moment on an empty node, and compares the rows, timers and events with those that the group had then.
 *
 * @param choice the id of the history, or empty if the restore must find it
 */
record Restore(Setting setting, ArchiveStore archive, PastHistory past, Moment moment, String choice) {
    /** Restores in a simulation of its own, with any engine. */
    void check() {
        try (var simulation = new Simulation(setting.random().nextLong())) {
            var cluster = setting.cluster(simulation, setting.anyProtocol(), 1)
                    .options(ReplicaOptions.builder()
                            .version(3)
                            .snapshotEvery(200, 1 << 20, Duration.ofHours(1))
                            .build());
            start(cluster);
            PeerId only = cluster.peer(1);
            await(cluster, () -> cluster.status(only).version().application() == 3);
            compareEffects(cluster, only);
        }
        setting.count(
                moment.isIndex() ? "restore by index" : moment.isTime() ? "restore by time" : "restore of the end");
        setting.count(setting.isOnDisk() ? "restore on disk" : "restore in the heap");
    }

    /** Restores the first member of a new cluster, starts it, and compares the rows with which its history begins. */
    void start(SimulatedCluster<?> cluster) {
        PeerId first = cluster.peer(1);
        List<Backup.Description> done = new ArrayList<>();
        cluster.nodes()
                .forEach(node -> node.clock()
                        .stepWall(Duration.ofMillis(
                                past.endMillis() + 10_000 - node.host().wallMillis())));
        setting.chronicle().takeRestored();
        cluster.storage((node, storage) -> {
            if (node.peer().equals(first) && done.isEmpty()) {
                done.add(restoreInto(storage, first));
            }
            return storage;
        });
        cluster.voters(_ -> List.of(first))
                .joining(cluster.peers().subList(1, cluster.peers().size()))
                .start();
        await(cluster, () -> cluster.replica(first).isPresent());
        if (setting.random().nextInt(3) == 0) {
            cluster.simulation().run(Duration.ofNanos(1L << setting.random().nextInt(16, 29)));
            cluster.crash(first);
            cluster.restart(first);
            setting.count("crash at the first start");
        }
        await(cluster, () -> cluster.leader().isPresent());
        cluster.await(cluster.propose(first, Bytes.ofUtf8("restored")), SOON);
        assertThat(done.getFirst().identity()).as("the history of %s", this).contains(past.identity());
        compareRows(done.getFirst().index());
    }

    private Backup.Description restoreInto(Storage storage, PeerId self) {
        String until = moment.isIndex()
                ? Long.toString(moment.index())
                : moment.isTime() ? Instant.ofEpochMilli(moment.timeMillis()).toString() : "latest";
        try {
            return Backup.restoreArchive(archive, until, choice, storage, Setting.GROUP, self);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void compareRows(long restoredIndex) {
        Moment reached = Moment.ofIndex(restoredIndex);
        State expected = past.at(reached);
        if (moment.isIndex()) {
            assertThat(reached).isEqualTo(moment);
        } else if (moment.isTime()) {
            assertThat(expected).as("the last command of %s", this).isEqualTo(past.at(moment));
        } else {
            assertThat(restoredIndex).as("the last entry of %s", this).isGreaterThanOrEqualTo(past.lastIndex());
        }
        State found = setting.chronicle().takeRestored().orElseThrow(() -> new AssertionError("no history has begun"));
        assertThat(found.rows()).as("the rows of %s", this).isEqualTo(expected.rows());
        assertThat(found.version()).as("the version of %s", this).isGreaterThanOrEqualTo(expected.version());
        setting.countIf(!expected.timers().isEmpty(), "restore with timers");
    }

    /** Restored timers fire meanwhile. Each must have its row, so the rows still tell which timers must be left. */
    private void compareEffects(SimulatedCluster<?> cluster, PeerId peer) {
        State now;
        List<WaitingTimer> timers;
        do {
            now = setting.query(cluster, peer);
            timers = cluster.await(cluster.call(peer, replica -> replica.timers("", null)), SOON);
        } while (!now.equals(setting.query(cluster, peer)));
        assertThat(timers)
                .as("the timers of %s", this)
                .map(timer -> Chronicle.text(timer.name(), timer.isLease(), timer.millis()))
                .isEqualTo(now.timers());
        assertThat(timers).map(timer -> timer.command().toUtf8()).isEqualTo(now.timers());

        List<String> expected =
                setting.chronicle().pathTo(now.hash()).stream().map(State::hash).toList();
        List<String> events = new ArrayList<>();
        cluster.node(peer)
                .run(() -> cluster.replica(peer)
                        .orElseThrow()
                        .consume("trial", event -> events.add(event.value().toUtf8())));
        cluster.simulation().runUntil(() -> events.size() >= expected.size(), SOON);
        assertThat(events.stream().limit(expected.size()).toList())
                .as("the events of %s", this)
                .isEqualTo(expected);
        assertThat(setting.chronicle().mistakes()).as("mistakes after %s", this).isEmpty();
    }

    private void await(SimulatedCluster<?> cluster, BooleanSupplier condition) {
        boolean isReached =
                cluster.simulation().runUntil(() -> !cluster.halted().isEmpty() || condition.getAsBoolean(), SOON);
        cluster.halted().values().forEach(cause -> {
            throw new AssertionError(this + " fails: " + cause, cause);
        });
        assertThat(isReached).as(() -> this + " hangs: " + cluster.describe()).isTrue();
    }

    @Override
    public String toString() {
        return "the restore of " + past.identity() + " to " + moment;
    }
}

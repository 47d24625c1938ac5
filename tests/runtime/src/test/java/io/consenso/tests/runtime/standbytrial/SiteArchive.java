// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.standbytrial;

import io.consenso.Bytes;
import io.consenso.GroupIdentity;
import io.consenso.PeerId;
import io.consenso.runtime.internal.history.store.Archive;
import io.consenso.spi.ArchiveStore;
import io.consenso.testkit.simulation.SimulatedNode;
import io.consenso.testkit.simulation.Simulation;
import io.consenso.tests.fixtures.MemoryArchiveStore;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.random.RandomGenerator;

/** An archive that both sites share. It can be slow, fail, or be out of reach for some nodes. */
final class SiteArchive {
    final Set<PeerId> cutOff = new HashSet<>();
    boolean isFailing;
    private final MemoryArchiveStore store = new MemoryArchiveStore();
    private final Simulation simulation;
    private final RandomGenerator random;
    private long stallEndNanos;

    SiteArchive(Simulation simulation) {
        this.simulation = simulation;
        random = simulation.random("archive");
    }

    /** Answers no call for this time. */
    void stall(Duration length) {
        stallEndNanos = simulation.now() + length.toNanos();
    }

    /** Returns how many histories are recorded as ended. */
    int endedHistories() {
        return store.keys("/ended").size();
    }

    /** Returns the store without faults. */
    ArchiveStore direct() {
        return store;
    }

    long lastIndex(String group, GroupIdentity history) {
        try {
            return new Archive(store).history(group, history).end().index();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Removes the records of take-overs, as an operator does who deletes the folders of earlier histories. */
    void forgetEnds() {
        try {
            for (String key : store.keys("/ended")) {
                store.delete(key);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    ArchiveStore seenBy(SimulatedNode node) {
        return new ArchiveStore() {
            @Override
            public void put(String key, Bytes content) throws IOException {
                reach();
                store.put(key, content);
                reach();
            }

            @Override
            public void delete(String key) throws IOException {
                reach();
                store.delete(key);
            }

            @Override
            public Optional<Bytes> get(String key) throws IOException {
                reach();
                return store.get(key);
            }

            @Override
            public List<String> list(String prefix, String after, int countMax) throws IOException {
                reach();
                return store.list(prefix, after, countMax);
            }

            private void reach() throws IOException {
                node.takes(Duration.ofMillis(1L << random.nextInt(isFailing ? 11 : 4))
                        .plusNanos(Math.max(0, stallEndNanos - simulation.now())));
                if (cutOff.contains(node.peer()) || (isFailing && random.nextBoolean())) {
                    throw new IOException("the archive is unreachable");
                }
            }
        };
    }
}

// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.archivetrial;

import io.consenso.Bytes;
import io.consenso.spi.ArchiveStore;
import io.consenso.testkit.simulation.SimulatedNode;
import io.consenso.testkit.simulation.Simulation;
import io.consenso.tests.fixtures.MemoryArchiveStore;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;

/** A store that fails and delays calls in virtual time. It keeps copies of itself, as a loss of all nodes would leave it. */
final class UnreliableArchive {
    private static final int COPIES = 4;

    private final Setting setting;
    private final Simulation simulation;
    private final RandomGenerator random;
    private final MemoryArchiveStore store;
    private final List<MemoryArchiveStore> copies = new ArrayList<>();
    private Condition condition = Condition.HEALTHY;
    private int changes;

    enum Condition {
        HEALTHY,
        FLAKY,
        SLOW,
        DOWN
    }

    UnreliableArchive(Setting setting, Simulation simulation, MemoryArchiveStore store) {
        this.setting = setting;
        this.simulation = simulation;
        this.store = store;
        random = simulation.random("archive");
    }

    void set(Condition next) {
        condition = next;
    }

    MemoryArchiveStore copy() {
        var copy = new MemoryArchiveStore();
        copy.objects().putAll(store.objects());
        return copy;
    }

    /** Returns copies from a uniform sample of the changes. */
    List<MemoryArchiveStore> earlierCopies() {
        return List.copyOf(copies);
    }

    ArchiveStore seenBy(SimulatedNode node) {
        return new ArchiveStore() {
            @Override
            public void put(String key, Bytes content) throws IOException {
                change(node, "put", () -> store.objects().put(key, content));
            }

            @Override
            public void delete(String key) throws IOException {
                change(node, "delete", () -> store.objects().remove(key));
            }

            @Override
            public Optional<Bytes> get(String key) throws IOException {
                reach(node);
                return store.get(key);
            }

            @Override
            public List<String> list(String prefix, String after, int countMax) throws IOException {
                reach(node);
                return store.list(prefix, after, countMax);
            }
        };
    }

    private void reach(SimulatedNode node) throws IOException {
        boolean isSlow = condition == Condition.SLOW;
        setting.countIf(isSlow, "slow call");
        node.takes(Duration.ofMillis(1L << random.nextInt(isSlow ? 14 : 4)));
        if (condition == Condition.DOWN || (condition == Condition.FLAKY && random.nextInt(10) == 0)) {
            setting.count("failed call");
            throw new IOException("the archive is unreachable");
        }
    }

    private void change(SimulatedNode node, String call, Runnable effect) throws IOException {
        reach(node);
        if (condition == Condition.FLAKY && random.nextInt(3) == 0) {
            simulation.after(
                    Duration.ofMillis(1L << random.nextInt(15)), () -> land("failed " + call + " that lands", effect));
            throw new IOException("the archive does not answer");
        }
        land(call, effect);
    }

    private void land(String what, Runnable effect) {
        setting.count(what);
        effect.run();
        int place = random.nextInt(++changes);
        if (copies.size() < COPIES) {
            copies.add(copy());
        } else if (place < COPIES) {
            copies.set(place, copy());
        }
    }
}

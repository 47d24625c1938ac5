// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.consenso.Bytes;
import io.consenso.spi.Entry;
import io.consenso.spi.Host;
import io.consenso.spi.Log;
import io.consenso.spi.SnapshotStore;
import io.consenso.spi.Storage;
import io.consenso.spi.StorageFullException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Test;

/** An {@code OutOfMemoryError} occurs when a task is submitted or while it runs. */
final class OutOfMemoryTest {
    private final Queue<Runnable> tasks = new ArrayDeque<>();
    private final List<Throwable> halted = new ArrayList<>();
    private final ScarceHost scarce = new ScarceHost();
    private final ReplicaHost host = new ReplicaHost(scarce);
    private boolean hasMemory = true;

    private void runTasks() {
        for (Runnable task = tasks.poll(); task != null; task = tasks.poll()) {
            task.run();
        }
    }

    @Test
    void throwingTaskHaltsItsReplica() {
        host.started(halted::add);
        OutOfMemoryError thrown = new OutOfMemoryError("thrown by the test");
        host.lane("test").execute(() -> {
            throw thrown;
        });
        runTasks();
        assertThat(halted).containsExactly(thrown);
    }

    @Test
    void taskThatCannotBeSubmittedHaltsItsReplica() {
        host.started(halted::add);
        Host.Lane lane = host.lightLane("test");
        hasMemory = false;
        lane.execute(() -> {});
        lane.defer(() -> {});
        lane.after(1, () -> {});
        assertThat(halted).hasSize(3).allMatch(OutOfMemoryError.class::isInstance);
    }

    @Test
    void writeThatCannotBeSubmittedDoesNotDelayOtherGroups() {
        LogLane lane = new LogLane(new NoStorage(), scarce);
        List<String> durable = new ArrayList<>();
        hasMemory = false;
        assertThatThrownBy(() -> lane.write("a", Log.Batch.EMPTY, true, () -> durable.add("a"), halted::add))
                .isInstanceOf(OutOfMemoryError.class);
        hasMemory = true;
        lane.write("b", Log.Batch.EMPTY, true, () -> durable.add("b"), halted::add);
        runTasks();
        assertThat(durable).containsExactly("b");
        assertThat(halted).isEmpty();
    }

    @Test
    void throwingWriteHaltsItsGroups() {
        LogLane lane = new LogLane(new NoStorage(), scarce);
        Log.Batch batch = new Log.Batch(Optional.of(Bytes.EMPTY), OptionalLong.empty(), List.of(), Optional.empty());
        lane.write("a", batch, true, () -> {}, halted::add);
        lane.write("b", batch, true, () -> {}, halted::add);
        runTasks();
        assertThat(halted).hasSize(2).allMatch(OutOfMemoryError.class::isInstance);
    }

    @Test
    void errorOutsideTheStorageHaltsTheGroupsOfTheWrite() {
        Storage full = new NoStorage() {
            @Override
            public void write(List<GroupBatch> batches) throws StorageFullException {
                hasMemory = false;
                throw new StorageFullException("thrown by the test");
            }
        };
        LogLane lane = new LogLane(full, scarce);
        Log.Batch batch = new Log.Batch(Optional.of(Bytes.EMPTY), OptionalLong.empty(), List.of(), Optional.empty());
        lane.write("a", batch, true, () -> {}, halted::add);
        runTasks();
        assertThat(halted).singleElement().isInstanceOf(OutOfMemoryError.class);
    }

    /** A storage needs memory for a whole write, and after a slow write many groups may wait. */
    @Test
    void largeBatchesOfManyGroupsAreNotWrittenTogether() {
        List<Integer> written = new ArrayList<>();
        LogLane lane = new LogLane(
                new NoStorage() {
                    @Override
                    public void write(List<GroupBatch> batches) {
                        written.add(batches.size());
                    }
                },
                scarce);
        Entry large = new Entry(1, 1, Entry.Kind.COMMANDS, Bytes.wrap(new byte[40 << 20]));
        Log.Batch batch = new Log.Batch(Optional.empty(), OptionalLong.empty(), List.of(large), Optional.empty());
        List<String> durable = new ArrayList<>();
        for (String group : List.of("a", "b", "c", "d", "e")) {
            lane.write(group, batch, true, () -> durable.add(group), halted::add);
        }
        runTasks();
        assertThat(written).containsExactly(2, 2, 1);
        assertThat(durable).containsExactly("a", "b", "c", "d", "e");
    }

    private final class ScarceHost implements Host {
        @Override
        public long nanoTime() {
            return 0;
        }

        @Override
        public long wallMillis() {
            return 0;
        }

        @Override
        public RandomGenerator random() {
            throw new UnsupportedOperationException();
        }

        @Override
        public void await(CompletableFuture<?> future, long nanosMax) {
            throw new UnsupportedOperationException();
        }

        @Override
        public Lane lane(String name) {
            return new Lane() {
                @Override
                public void execute(Runnable task) {
                    if (!hasMemory) {
                        throw new OutOfMemoryError("thrown by the test");
                    }
                    tasks.add(task);
                }

                @Override
                public void after(long delayNanos, Runnable task) {
                    execute(task);
                }

                @Override
                public void close() {}
            };
        }
    }

    private static class NoStorage implements Storage {
        @Override
        public long storageId() {
            throw new UnsupportedOperationException();
        }

        @Override
        public Log log(String group) {
            throw new UnsupportedOperationException();
        }

        @Override
        public SnapshotStore snapshots(String group) {
            throw new UnsupportedOperationException();
        }

        @Override
        public void write(List<GroupBatch> batches) throws StorageFullException {
            throw new OutOfMemoryError("thrown by the test");
        }

        @Override
        public void removeGroup(String group) {
            throw new UnsupportedOperationException();
        }

        @Override
        public void close() {}
    }
}

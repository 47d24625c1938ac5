// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;
import static org.junit.jupiter.api.Assumptions.assumeTrue;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import io.consenso.Bytes;
import io.consenso.DiskState;
import io.consenso.EffectSource;
import io.consenso.ReplicatedState;
import io.consenso.StateMachine;
import io.consenso.ViewableState;
import io.consenso.testkit.machine.Standalone;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicReference;
import java.util.random.RandomGenerator;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;

/**
 * Tests that a {@link StateMachine} fulfils its contract: it is deterministic, snapshots contain the whole state of
 * one point in time, and queries change nothing. Extend this class and return a state machine, commands and queries;
 * JUnit runs the tests:
 *
 * <pre>{@code
 * class CounterContractTest extends StateMachineContract {
 *     @Override protected StateMachine stateMachine() { return new Counter(); }
 *     @Override protected Bytes command(RandomGenerator random) { return Bytes.ofLong(random.nextInt(10)); }
 *     @Override protected Bytes query(RandomGenerator random) { return Bytes.EMPTY; }
 * }
 * }</pre>
 *
 * <p>Commands belong to several sessions, and some sessions expire. A {@link DiskState} is opened in a temporary directory,
 * and its snapshots are the captured files. Queries of a {@link ViewableState} use views. Events and timers of an {@link
 * EffectSource} are compared like replies, and timers fire. State machines that can be closed are closed.
 *
 * <p>The tests compare the answers of state machines. Use few different keys, so that commands affect each other, and
 * queries that show the whole state. The class needs a constructor without parameters and must be top-level or static,
 * because one test runs it in another Java process without JUnit and its {@code @BeforeEach} methods.
 *
 * <p>Each test uses the seeds from {@code -Dconsenso.seed} (default 1) on, {@code -Dconsenso.seeds} (default 3) of
 * them. A failure names its seed.
 */
public abstract class StateMachineContract {
    private static final int COMMANDS = 200;
    private static final int OTHER_JVMS = 3;
    private static final int OTHER_WORKLOADS = 20;

    /** Each step of the longest test opens a directory. */
    private static final int COMMANDS_ON_DISK = 40;

    /** The state machines that the running test must close. */
    private static final ScopedValue<List<HostedMachine>> HOSTED = ScopedValue.newInstance();

    /** For subclasses. */
    protected StateMachineContract() {}

    /** Returns a new, empty state machine. */
    protected abstract StateMachine stateMachine();

    /** Returns a random command. Must depend on this generator only. */
    protected abstract Bytes command(RandomGenerator random);

    /** Returns a random query. Must depend on this generator only. */
    protected abstract Bytes query(RandomGenerator random);

    /** Returns whether equal states write equal snapshots, which is then tested. Default: false. */
    protected boolean hasCanonicalSnapshot() {
        return false;
    }

    /**
     * Returns whether {@link StateMachine#restore} throws {@link IOException} for truncated snapshots. Default: true.
     */
    protected boolean refusesTruncatedSnapshots() {
        return true;
    }

    Workload workload(long seed, int size) {
        return Workload.of(seed, size, this::command, this::query);
    }

    private StateMachine newMachine() {
        StateMachine machine = stateMachine();
        if (!HostedMachine.isNeededFor(machine)) {
            return machine;
        }
        HostedMachine host = new HostedMachine(machine);
        HOSTED.get().add(host);
        return host;
    }

    private Class<?> machineClass() {
        StateMachine machine = stateMachine();
        Standalone.close(machine);
        return machine.getClass();
    }

    private boolean hasFiles() {
        StateMachine machine = stateMachine();
        Standalone.close(machine);
        return machine.feature(DiskState.class).isPresent();
    }

    private void close(StateMachine machine) throws IOException {
        if (machine instanceof HostedMachine host && HOSTED.get().remove(host)) {
            host.close();
        }
    }

    /** Closes all state machines, also if one of them throws. */
    private void closeAll() throws IOException {
        if (!HOSTED.get().isEmpty()) {
            try {
                close(HOSTED.get().getFirst());
            } finally {
                closeAll();
            }
        }
    }

    private interface Case {
        void run(Workload workload, RandomGenerator random) throws Exception;
    }

    private void runAndClose(Case test, long seed) throws Exception {
        var _ = ScopedValue.where(HOSTED, new ArrayList<>()).call(() -> {
            try {
                test.run(workload(seed, COMMANDS), new SplittableRandom(seed));
                return true;
            } finally {
                closeAll();
            }
        });
    }

    private Stream<DynamicTest> eachSeed(Case test) {
        long first = Long.getLong("consenso.seed", 1);
        long count = Long.getLong("consenso.seeds", 3);
        return LongStream.range(first, first + count)
                .mapToObj(seed -> dynamicTest("seed " + seed, () -> {
                    try {
                        runAndClose(test, seed);
                    } catch (AssertionError e) {
                        throw new AssertionError(e.getMessage() + "\n  replay with -Dconsenso.seed=" + seed, e);
                    }
                }));
    }

    /** Applies the same commands to two instances. Detects clocks, random numbers, identity hashes, static state. */
    @TestFactory
    Stream<DynamicTest> theSameCommandsGiveTheSameRepliesInAnyInstance() {
        return eachSeed((workload, _) -> {
            List<Answer> first = workload.answersFrom(0, newMachine());
            List<Answer> second = workload.answersFrom(0, newMachine());
            requireSame("two instances given the same commands differ", first, second);
        });
    }

    /** Applies the same commands in other processes. Detects iteration orders and default locales. */
    @TestFactory
    Stream<DynamicTest> theSameCommandsGiveTheSameRepliesInAnyProcess() {
        return eachSeed((workload, _) -> {
            assertThat(workload(workload.seed(), COMMANDS).digest())
                    .as("command(random) and query(random) must depend on the generator alone")
                    .isEqualTo(workload.digest());
            List<OtherJvm> others = new ArrayList<>();
            try {
                for (int i = 0; i < OTHER_JVMS; i++) {
                    others.add(OtherJvm.start(i, getClass(), machineClass(), workload.seed(), COMMANDS));
                }
                List<Answer> here = workload.answersFrom(0, newMachine());
                for (OtherJvm other : others) {
                    compare(workload, here, other);
                }
            } finally {
                for (OtherJvm other : others) {
                    other.close();
                }
            }
        });
    }

    private static void compare(Workload workload, List<Answer> here, OtherJvm other) throws Exception {
        List<String> lines = other.lines();
        assertThat(lines.getFirst())
                .as("command(random) and query(random) must give the same in any process")
                .isEqualTo(Long.toString(workload.digest()));
        List<Answer> there =
                lines.stream().skip(1).map(line -> new Answer("", line, false)).toList();
        requireSame("the same commands give other replies in " + other.name(), here, there);
    }

    /** Applies the same commands with and without queries between them. */
    @TestFactory
    Stream<DynamicTest> queriesChangeNothing() {
        return eachSeed((workload, _) -> {
            StateMachine asked = newMachine();
            StateMachine left = newMachine();
            int end = workload.size() / 2;
            for (int i = 0; i < end; i++) {
                Answer withQueries = workload.apply(i, asked);
                Answer without = workload.apply(i, left);
                requireSame("queries changed the state", List.of(without), List.of(withQueries));
                for (Bytes query : workload.queries().get(i)) {
                    Answer once = Answer.toQuery(asked, query, i + 1);
                    Answer again = Answer.toQuery(asked, query, i + 1);
                    requireSame("the same query asked twice differs", List.of(once), List.of(again));
                }
            }
            requireSame("queries changed the state", workload.answersFrom(end, left), workload.answersFrom(end, asked));
        });
    }

    /** Leaves out the commands for which {@link StateMachine#apply} throws. They must not have changed anything. */
    @TestFactory
    Stream<DynamicTest> aCommandThatThrowsChangesNothing() {
        return eachSeed((workload, _) -> {
            StateMachine all = newMachine();
            StateMachine accepted = newMachine();
            for (int i = 0; i < workload.size(); i++) {
                Answer answer = workload.apply(i, all);
                workload.expireBefore(i, accepted);
                if (!answer.isRejection()) {
                    Answer without = Answer.toCommand(
                            accepted::apply, workload.commands().get(i), i + 1);
                    requireSame("a command that threw before has changed the state", List.of(without), List.of(answer));
                }
                for (Bytes query : workload.queries().get(i)) {
                    requireSame(
                            "a command that threw has changed the state",
                            List.of(Answer.toQuery(accepted, query, i + 1)),
                            List.of(Answer.toQuery(all, query, i + 1)));
                }
            }
        });
    }

    /** Restores a snapshot and applies the remaining commands. */
    @TestFactory
    Stream<DynamicTest> aSnapshotAndTheRestEqualsAll() {
        return eachSeed((workload, random) -> {
            int position = random.nextInt(workload.size());
            StateMachine live = applied(workload, position);
            StateMachine restored = restored(newMachine(), written(live.snapshot()));
            requireRestored(workload, position, restored);
            requireSame(
                    "taking a snapshot at " + position + " changed the state",
                    expected(workload, position),
                    workload.answersFrom(position, live));
        });
    }

    /** Takes a snapshot of a restored state machine. */
    @TestFactory
    Stream<DynamicTest> aRestoredStateMachineGivesSnapshotsToo() {
        return eachSeed((workload, random) -> {
            int first = random.nextInt(workload.size());
            int second = first + random.nextInt(workload.size() - first);
            StateMachine restored =
                    restored(newMachine(), written(applied(workload, first).snapshot()));
            workload.applyTo(restored, first, second);
            requireRestored(workload, second, restored(newMachine(), written(restored.snapshot())));
        });
    }

    /**
     * Replaces one state machine by its own snapshot before each command and each expiry of a session. Detects behavior
     * that depends on something outside the snapshot, such as the iteration order of a map.
     */
    @TestFactory
    Stream<DynamicTest> snapshotsBetweenAnyTwoCommandsChangeNothing() {
        return eachSeed((workload, random) -> {
            if (hasFiles()) {
                requireSameWithSnapshots(workload(workload.seed(), COMMANDS_ON_DISK));
                return;
            }
            requireSameWithSnapshots(workload);
            for (int i = 0; i < OTHER_WORKLOADS; i++) {
                requireSameWithSnapshots(workload(random.nextLong(), COMMANDS));
            }
        });
    }

    private void requireSameWithSnapshots(Workload workload) throws IOException {
        boolean isCanonical = hasCanonicalSnapshot() && !hasFiles();
        StateMachine live = newMachine();
        StateMachine restored = newMachine();
        for (int i = 0; i < workload.size(); i++) {
            byte[] snapshot = written(restored.snapshot());
            close(restored);
            restored = restored(newMachine(), snapshot);
            Answer expected = workload.apply(i, live);
            Answer actual = workload.apply(i, restored);
            requireSame("snapshots between the commands changed a reply", List.of(expected), List.of(actual));
            for (Bytes query : workload.queries().get(i)) {
                requireSame(
                        "snapshots between the commands changed the state",
                        List.of(Answer.toQuery(live, query, i + 1)),
                        List.of(Answer.toQuery(restored, query, i + 1)));
            }
            if (isCanonical && !Arrays.equals(written(live.snapshot()), written(restored.snapshot()))) {
                fail("snapshots between the commands changed the state, as a snapshot after " + expected.asked()
                        + " shows");
            }
        }
    }

    /** Takes a snapshot of a new state machine. */
    @TestFactory
    Stream<DynamicTest> anEmptyStateIsAStateToo() {
        return eachSeed((workload, _) -> {
            byte[] empty = written(newMachine().snapshot());
            requireRestored(workload, 0, restored(applied(workload, workload.size() / 2), empty));
        });
    }

    /** Restores a snapshot over the state of other commands. */
    @TestFactory
    Stream<DynamicTest> restoreReplacesTheWholeState() {
        return eachSeed((workload, random) -> {
            int position = random.nextInt(workload.size());
            byte[] snapshot = written(applied(workload, position).snapshot());
            Workload others = workload(random.nextLong(), COMMANDS);
            StateMachine used = applied(others, others.size());
            requireRestored(workload, position, restored(used, snapshot));
            requireRestored(workload, position, restored(applied(workload, workload.size()), snapshot));
        });
    }

    /** Captures a snapshot and writes it after more commands were applied. */
    @TestFactory
    Stream<DynamicTest> laterCommandsDoNotReachASnapshot() {
        return eachSeed((workload, random) -> {
            int position = random.nextInt(workload.size());
            StateMachine live = applied(workload, position);
            ReplicatedState.Snapshot snapshot = live.snapshot();
            workload.applyTo(live, position, workload.size());
            requireRestored(workload, position, restored(newMachine(), written(snapshot)));
        });
    }

    /** Writes a snapshot on another thread, and applies a command after each piece. */
    @TestFactory
    Stream<DynamicTest> aSnapshotIsWrittenWhileCommandsAreApplied() {
        return eachSeed((workload, random) -> {
            int position = random.nextInt(workload.size() / 2);
            StateMachine live = applied(workload, position);
            byte[] snapshot = writtenBeside(live.snapshot(), live, workload, position);
            requireRestored(workload, position, restored(newMachine(), snapshot));
        });
    }

    /** Restores from a stream that returns a few bytes at a time, as files and networks do. */
    @TestFactory
    Stream<DynamicTest> restoreReadsFromAStreamThatGivesFewBytesAtATime() {
        return eachSeed((workload, random) -> {
            int position = random.nextInt(workload.size());
            StateMachine restored = newMachine();
            byte[] snapshot = written(applied(workload, position).snapshot());
            restored.restore(new InputStream() {
                private final InputStream all = new ByteArrayInputStream(snapshot);

                @Override
                public int read() throws IOException {
                    return all.read();
                }

                @Override
                public int read(byte[] target, int offset, int length) throws IOException {
                    return all.read(target, offset, Math.min(length, 1 + random.nextInt(3)));
                }
            });
            requireRestored(workload, position, restored);
        });
    }

    /** Restores a truncated snapshot. */
    @TestFactory
    Stream<DynamicTest> restoreRefusesASnapshotThatWasCutShort() {
        assumeTrue(
                refusesTruncatedSnapshots() && !hasFiles(), "this state machine does not detect truncated snapshots");
        return eachSeed((workload, random) -> {
            byte[] whole = written(applied(workload, workload.size()).snapshot());
            for (int i = 0; i < 20 && whole.length > 0; i++) {
                byte[] cut = Arrays.copyOf(whole, i == 0 ? 0 : random.nextInt(whole.length));
                try {
                    newMachine().restore(new ByteArrayInputStream(cut));
                } catch (IOException _) {
                    continue;
                }
                fail("restore accepted " + cut.length + " of a snapshot's " + whole.length
                        + " bytes; it must throw IOException (or override refusesTruncatedSnapshots)");
            }
        });
    }

    /** Compares the snapshots of a state that was reached by commands and of the same state after a restore. */
    @TestFactory
    Stream<DynamicTest> equalStatesWriteEqualSnapshots() {
        assumeTrue(hasCanonicalSnapshot() && !hasFiles(), "this state machine does not promise it");
        return eachSeed((workload, random) -> {
            int position = random.nextInt(workload.size());
            byte[] snapshot = written(applied(workload, position).snapshot());
            assertThat(written(applied(workload, position).snapshot())).isEqualTo(snapshot);
            assertThat(written(restored(newMachine(), snapshot).snapshot())).isEqualTo(snapshot);
        });
    }

    private StateMachine applied(Workload workload, int count) {
        StateMachine machine = newMachine();
        workload.applyTo(machine, 0, count);
        return machine;
    }

    private static StateMachine restored(StateMachine machine, byte[] snapshot) throws IOException {
        machine.restore(new ByteArrayInputStream(snapshot));
        return machine;
    }

    private static byte[] written(ReplicatedState.Snapshot snapshot) throws IOException {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        snapshot.writeTo(out);
        snapshot.release();
        return out.toByteArray();
    }

    private static byte[] writtenBeside(
            ReplicatedState.Snapshot snapshot, StateMachine live, Workload workload, int position) throws Exception {
        SteppedStream out = new SteppedStream();
        AtomicReference<Throwable> failure = new AtomicReference<>();
        Thread writer = new Thread(() -> write(snapshot, out, failure), "snapshot-writer");
        writer.start();
        out.awaitWriter();
        for (int i = position; i < workload.size(); i++) {
            workload.applyTo(live, i, i + 1);
            out.step();
        }
        out.finish();
        writer.join();
        snapshot.release();
        if (failure.get() != null) {
            throw new AssertionError(
                    "writing a snapshot of position " + position + " while commands were applied failed: "
                            + failure.get(),
                    failure.get());
        }
        return out.toByteArray();
    }

    private static void write(
            ReplicatedState.Snapshot snapshot, SteppedStream out, AtomicReference<Throwable> failure) {
        try {
            snapshot.writeTo(out);
        } catch (Throwable e) {
            failure.set(e);
        } finally {
            out.ended();
        }
    }

    /** Returns the answers of a state machine that was never restored, from this position on. */
    private List<Answer> expected(Workload workload, int position) {
        return workload.answersFrom(position, applied(workload, position));
    }

    private void requireRestored(Workload workload, int position, StateMachine restored) {
        requireSame(
                "restored from a snapshot taken after " + position
                        + " commands, the state machine differs from one that applied them",
                expected(workload, position),
                workload.answersFrom(position, restored));
    }

    private static void requireSame(String what, List<Answer> expected, List<Answer> actual) {
        Answer.firstDifference(expected, actual).ifPresent(difference -> fail(what + "; " + difference));
    }
}

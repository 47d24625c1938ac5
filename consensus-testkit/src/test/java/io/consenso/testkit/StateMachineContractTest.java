// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.testkit;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Bytes;
import io.consenso.Command;
import io.consenso.StateMachine;
import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;

/** State machines with one fault each, and the cases of the contract that must find it. */
@Tag("long")
class StateMachineContractTest {
    private static final String INSTANCES = "theSameCommandsGiveTheSameRepliesInAnyInstance";
    private static final String PROCESSES = "theSameCommandsGiveTheSameRepliesInAnyProcess";

    @Test
    void aCorrectStateMachinePasses() throws Exception {
        assertThat(failuresHere(new Correct())).isEmpty();
        assertThat(failure(new Correct(), PROCESSES)).isEmpty();
    }

    @Test
    void whatTheOtherJvmItselfPrintsIsNoReply() throws Exception {
        assertThat(failure(new Noisy(), PROCESSES)).isEmpty();
    }

    @Test
    void aReplyInTheOrderOfAnImmutableSetIsFound() throws Exception {
        assertThat(failuresHere(new SetOrder())).isEmpty();
        assertThat(failure(new SetOrder(), PROCESSES))
                .get()
                .asString()
                .contains("first at ", "-Dconsenso.seed=" + Long.getLong("consenso.seed", 1));
    }

    @Test
    void aReplyInTheOrderOfIdentityHashCodesIsFound() throws Exception {
        assertThat(failuresHere(new IdentityOrder())).containsKey(INSTANCES);
        assertThat(failure(new IdentityOrder(), PROCESSES)).isPresent();
    }

    @Test
    void aReplyThatDependsOnTheDefaultLocaleIsFound() throws Exception {
        assertThat(failuresHere(new DefaultLocale())).isEmpty();
        assertThat(failure(new DefaultLocale(), PROCESSES)).get().asString().contains("another locale");
    }

    @Test
    void aClockInTheReplyIsFound() throws Exception {
        assertThat(failuresHere(Clock::new)).containsKey(INSTANCES);
    }

    @Test
    void aClockInTheStateIsFound() throws Exception {
        assertThat(failure(new ClockInState(), PROCESSES)).isPresent();
    }

    @Test
    void aRandomNumberIsFound() throws Exception {
        assertThat(failuresHere(Dice::new)).containsKey(INSTANCES);
    }

    @Test
    void stateOutsideTheInstanceIsFound() throws Exception {
        assertThat(failuresHere(StaticState::new)).containsKey(INSTANCES);
    }

    @Test
    void aSnapshotThatSharesTheLiveStateIsFound() throws Exception {
        assertThat(failuresHere(SharedSnapshot::new))
                .containsOnlyKeys("laterCommandsDoNotReachASnapshot", "aSnapshotIsWrittenWhileCommandsAreApplied");
    }

    @Test
    void aRestoreThatForgetsToClearIsFound() throws Exception {
        assertThat(failuresHere(NoClear::new))
                .containsOnlyKeys("anEmptyStateIsAStateToo", "restoreReplacesTheWholeState");
    }

    @Test
    void aFieldMissingInTheSnapshotIsFound() throws Exception {
        assertThat(failuresHere(LostField::new)).containsKey("aSnapshotAndTheRestEqualsAll");
    }

    /**
     * What a session held is given away in the order of a linked map, and a snapshot keeps the entries in another
     * order.
     */
    @Test
    void anOrderOfExpiryThatASnapshotDoesNotKeepIsFound() throws Exception {
        assertThat(failuresHere(ExpiryOrder::new)).containsKey("snapshotsBetweenAnyTwoCommandsChangeNothing");
    }

    @Test
    void aQueryThatWritesIsFound() throws Exception {
        assertThat(failuresHere(WritingQuery::new)).containsKey("queriesChangeNothing");
    }

    @Test
    void aRestoreThatTakesOneReadForAllIsFound() throws Exception {
        assertThat(failuresHere(OneRead::new)).containsKey("restoreReadsFromAStreamThatGivesFewBytesAtATime");
    }

    @Test
    void aRestoreThatAcceptsAnythingIsFound() throws Exception {
        assertThat(failuresHere(AcceptsAnything::new)).containsOnlyKeys("restoreRefusesASnapshotThatWasCutShort");
    }

    @Test
    void aCommandThatThrowsAfterItChangedTheStateIsFound() throws Exception {
        assertThat(failuresHere(() -> new Throwing(false))).isEmpty();
        assertThat(failuresHere(() -> new Throwing(true))).containsOnlyKeys("aCommandThatThrowsChangesNothing");
    }

    @Test
    void commandsThatDependOnMoreThanTheGeneratorAreNamed() throws Exception {
        assertThat(failure(new CountingContract(), PROCESSES))
                .get()
                .asString()
                .contains("depend on the generator alone");
    }

    /** Returns the failed cases for these state machines. */
    private static Map<String, String> failuresHere(Supplier<StateMachine> machines) throws Exception {
        return failuresHere(new Correct() {
            @Override
            protected StateMachine stateMachine() {
                return machines.get();
            }
        });
    }

    /** The failed cases by name, each with its first message; without the case that starts other processes. */
    private static Map<String, String> failuresHere(StateMachineContract contract) throws Exception {
        Map<String, String> failures = new TreeMap<>();
        for (Method method : StateMachineContract.class.getDeclaredMethods()) {
            String name = method.getName();
            if (method.isAnnotationPresent(TestFactory.class) && !name.equals(PROCESSES)) {
                failure(contract, name).ifPresent(message -> failures.put(name, message));
            }
        }
        return failures;
    }

    private static Optional<String> failure(StateMachineContract contract, String name) throws Exception {
        Method method = StateMachineContract.class.getDeclaredMethod(name);
        method.setAccessible(true);
        try (Stream<?> tests = (Stream<?>) method.invoke(contract)) {
            for (Object test : tests.toList()) {
                ((DynamicTest) test).getExecutable().execute();
            }
            return Optional.empty();
        } catch (Throwable e) {
            return Optional.of(String.valueOf(e.getMessage()));
        }
    }

    /** Adds one to the named number and replies what it is now. */
    private static class Tally implements StateMachine {
        final TreeMap<String, Long> counts = new TreeMap<>();

        @Override
        public Bytes apply(Command command) {
            return Bytes.ofLong(counts.merge(command.payload().toUtf8(), 1L, Long::sum));
        }

        @Override
        public Bytes query(Bytes query) {
            return Bytes.ofUtf8(counts.toString());
        }

        @Override
        public Snapshot snapshot() {
            TreeMap<String, Long> captured = new TreeMap<>(counts);
            return out -> write(captured, new DataOutputStream(out));
        }

        static void write(Map<String, Long> counts, DataOutputStream out) throws IOException {
            out.writeInt(counts.size());
            for (Map.Entry<String, Long> count : counts.entrySet()) {
                out.writeUTF(count.getKey());
                out.writeLong(count.getValue());
            }
        }

        @Override
        public void restore(InputStream in) throws IOException {
            counts.clear();
            read(in);
        }

        void read(InputStream in) throws IOException {
            DataInputStream data = new DataInputStream(in);
            for (int left = data.readInt(); left > 0; left--) {
                counts.put(data.readUTF(), data.readLong());
            }
        }
    }

    /** Writes to the standard output past {@code System.out}, as the warnings of a JVM do. */
    private static final class Noisy extends Correct {
        @Override
        protected StateMachine stateMachine() {
            if (System.getProperty("sun.java.command", "").startsWith(StateMachineProbe.class.getName())) {
                new PrintStream(new FileOutputStream(FileDescriptor.out), true, UTF_8).println("[warning]");
            }
            return super.stateMachine();
        }
    }

    private static class Correct extends StateMachineContract {
        @Override
        protected StateMachine stateMachine() {
            return new Tally();
        }

        @Override
        protected Bytes command(RandomGenerator random) {
            return Bytes.ofUtf8("title " + random.nextInt(12));
        }

        @Override
        protected Bytes query(RandomGenerator random) {
            return Bytes.EMPTY;
        }

        @Override
        protected boolean hasCanonicalSnapshot() {
            return true;
        }
    }

    private static final class SetOrder extends Correct {
        @Override
        protected StateMachine stateMachine() {
            return new Tally() {
                @Override
                public Bytes apply(Command command) {
                    super.apply(command);
                    return Bytes.ofUtf8(Set.copyOf(counts.keySet()).toString());
                }
            };
        }
    }

    private static final class IdentityOrder extends Correct {
        @Override
        protected StateMachine stateMachine() {
            return new Tally() {
                private final Set<Object> seen = new HashSet<>();

                @Override
                public Bytes apply(Command command) {
                    seen.add(new Object());
                    return Bytes.ofUtf8(seen.toString());
                }
            };
        }
    }

    private static final class DefaultLocale extends Correct {
        @Override
        protected StateMachine stateMachine() {
            return new Tally() {
                @Override
                @SuppressWarnings("StringCaseLocaleUsage") // the planted fault
                public Bytes apply(Command command) {
                    super.apply(command);
                    return Bytes.ofUtf8(command.payload().toUtf8().toUpperCase(Locale.getDefault()));
                }
            };
        }
    }

    private static final class Clock extends Tally {
        @Override
        public Bytes apply(Command command) {
            super.apply(command);
            return Bytes.ofLong(System.nanoTime());
        }
    }

    private static final class ClockInState extends Correct {
        @Override
        protected StateMachine stateMachine() {
            return new Tally() {
                @Override
                public Bytes apply(Command command) {
                    counts.put(command.payload().toUtf8(), System.currentTimeMillis());
                    return Bytes.EMPTY;
                }
            };
        }
    }

    private static final class Dice extends Tally {
        @Override
        public Bytes apply(Command command) {
            return Math.random() < 0.1 ? Bytes.EMPTY : super.apply(command);
        }
    }

    private static final class StaticState extends Tally {
        private static final List<String> ALL = new ArrayList<>();

        @Override
        public Bytes apply(Command command) {
            super.apply(command);
            ALL.add(command.payload().toUtf8());
            return Bytes.ofLong(ALL.size());
        }
    }

    private static final class SharedSnapshot extends Tally {
        @Override
        public Snapshot snapshot() {
            return out -> write(counts, new DataOutputStream(out));
        }
    }

    private static final class NoClear extends Tally {
        @Override
        public void restore(InputStream in) throws IOException {
            read(in);
        }
    }

    private static final class LostField extends Tally {
        private long total;

        @Override
        public Bytes apply(Command command) {
            super.apply(command);
            return Bytes.ofLong(++total);
        }
    }

    /** Each title belongs to the session that named it last. The titles of an expired session are numbered. */
    private static final class ExpiryOrder extends Tally {
        private final Map<String, Long> owners = new LinkedHashMap<>();

        @Override
        public Bytes apply(Command command) {
            String title = command.payload().toUtf8();
            owners.remove(title);
            owners.put(title, command.session());
            return Bytes.ofLong(counts.getOrDefault(title, 0L));
        }

        @Override
        public void sessionExpired(long session, long timeMillis) {
            List<String> orphans = owners.entrySet().stream()
                    .filter(owner -> owner.getValue() == session)
                    .map(Map.Entry::getKey)
                    .toList();
            orphans.forEach(title -> counts.put(title, counts.merge("last", 1L, Long::sum)));
            owners.keySet().removeAll(orphans);
        }

        @Override
        public Snapshot snapshot() {
            Map<String, Long> numbers = new TreeMap<>(counts);
            Map<String, Long> sorted = new TreeMap<>(owners);
            return out -> {
                write(numbers, new DataOutputStream(out));
                write(sorted, new DataOutputStream(out));
            };
        }

        @Override
        void read(InputStream in) throws IOException {
            super.read(in);
            Map<String, Long> numbers = new TreeMap<>(counts);
            counts.clear();
            super.read(in);
            owners.clear();
            owners.putAll(counts);
            counts.clear();
            counts.putAll(numbers);
        }
    }

    private static final class WritingQuery extends Tally {
        @Override
        public Bytes query(Bytes query) {
            counts.merge("queries", 1L, Long::sum);
            return super.query(query);
        }
    }

    private static final class OneRead extends Tally {
        @Override
        public void restore(InputStream in) throws IOException {
            byte[] bytes = new byte[1 << 16];
            int length = in.read(bytes);
            super.restore(new ByteArrayInputStream(bytes, 0, Math.max(0, length)));
        }
    }

    private static final class AcceptsAnything extends Tally {
        @Override
        public void restore(InputStream in) {
            try {
                super.restore(in);
            } catch (IOException _) {
                counts.clear();
            }
        }
    }

    private static final class Throwing extends Tally {
        private final boolean isLate;

        Throwing(boolean isLate) {
            this.isLate = isLate;
        }

        @Override
        public Bytes apply(Command command) {
            boolean isRefused = command.payload().crc32c() % 2 == 0;
            if (isRefused && !isLate) {
                throw new IllegalStateException("insufficient funds");
            }
            Bytes reply = super.apply(command);
            if (isRefused) {
                throw new IllegalStateException("insufficient funds");
            }
            return reply;
        }
    }

    private static final class CountingContract extends Correct {
        private long next;

        @Override
        protected Bytes command(RandomGenerator random) {
            return Bytes.ofUtf8("tag " + next++);
        }
    }
}

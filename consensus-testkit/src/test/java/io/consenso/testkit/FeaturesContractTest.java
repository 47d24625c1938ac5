// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.testkit;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.consenso.Bytes;
import io.consenso.Command;
import io.consenso.DiskStateMachine;
import io.consenso.StateMachine;
import io.consenso.testkit.machine.FeaturedRegisters;
import io.consenso.testkit.machine.RegisterMachine;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The contract with a state machine that has files, views and effects, and with mistakes in them. */
@Tag("long")
class FeaturesContractTest {
    @Test
    void aCorrectStateMachinePasses() throws Throwable {
        Featured contract = new Featured();
        run(contract.theSameCommandsGiveTheSameRepliesInAnyInstance());
        run(contract.theSameCommandsGiveTheSameRepliesInAnyProcess().limit(1));
        run(contract.queriesChangeNothing());
        run(contract.aCommandThatThrowsChangesNothing());
        run(contract.aSnapshotAndTheRestEqualsAll());
        run(contract.aRestoredStateMachineGivesSnapshotsToo());
        run(contract.snapshotsBetweenAnyTwoCommandsChangeNothing());
        run(contract.anEmptyStateIsAStateToo());
        run(contract.restoreReplacesTheWholeState());
        run(contract.laterCommandsDoNotReachASnapshot());
        run(contract.aSnapshotIsWrittenWhileCommandsAreApplied());
        run(contract.restoreReadsFromAStreamThatGivesFewBytesAtATime());
    }

    @Test
    void aLinkToAFileThatChangesIsFound() {
        assertThatThrownBy(() -> run(contract(() -> new Tally(true, false)).laterCommandsDoNotReachASnapshot()))
                .hasMessageContaining("restored from a snapshot");
    }

    @Test
    void aChangeOfAnImmutableFileIsFound() {
        assertThatThrownBy(() -> run(contract(() -> new Tally(false, true)).aSnapshotAndTheRestEqualsAll()))
                .hasMessageContaining("isImmutable");
    }

    private static void run(Stream<DynamicTest> cases) throws Throwable {
        for (DynamicTest each : cases.toList()) {
            each.getExecutable().execute();
        }
    }

    private static Featured contract(Supplier<StateMachine> machines) {
        return new Featured() {
            @Override
            protected StateMachine stateMachine() {
                return machines.get();
            }
        };
    }

    private static class Featured extends StateMachineContract {
        @Override
        protected StateMachine stateMachine() {
            return (StateMachine) FeaturedRegisters.of(new RegisterMachine(), FeaturedRegisters.Features.ALL);
        }

        @Override
        protected Bytes command(RandomGenerator random) {
            String key = "k" + random.nextInt(3);
            return random.nextInt(10) == 0 ? RegisterMachine.fail(key) : RegisterMachine.add(key, random.nextInt(9));
        }

        @Override
        protected Bytes query(RandomGenerator random) {
            return RegisterMachine.get("k" + random.nextInt(3));
        }
    }

    /** Appends a byte to a file for each command. */
    private static final class Tally implements DiskStateMachine {
        private final boolean links;
        private final boolean claimsImmutable;
        private Path file;

        Tally(boolean links, boolean claimsImmutable) {
            this.links = links;
            this.claimsImmutable = claimsImmutable;
        }

        @Override
        public void open(Path live) throws IOException {
            file = Files.write(
                    live.resolve("tally"), new byte[0], StandardOpenOption.CREATE, StandardOpenOption.APPEND);
        }

        @Override
        public Bytes apply(Command command) {
            try {
                return Bytes.ofLong(Files.size(Files.write(file, new byte[1], StandardOpenOption.APPEND)));
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        @Override
        public Bytes query(Bytes query) {
            return Bytes.EMPTY;
        }

        @Override
        public void capture(Path target) throws IOException {
            Path captured = Files.createDirectory(target).resolve("tally");
            if (links) {
                Files.createLink(captured, file);
            } else {
                Files.copy(file, captured);
            }
        }

        @Override
        public boolean isImmutable(String name) {
            return claimsImmutable;
        }

        @Override
        public void close() {}
    }
}

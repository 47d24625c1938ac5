// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.files;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.consenso.Bytes;
import io.consenso.Command;
import io.consenso.ConsensusException;
import io.consenso.DiskStateMachine;
import io.consenso.PeerId;
import io.consenso.ReadMode;
import io.consenso.testkit.trial.Trial;
import io.consenso.testkit.trial.Workload;
import io.consenso.tests.runtime.fixture.ClusterTest;
import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests a state on disk that does not override {@code diskError}, and only throws the errors of its disk. */
class UnreportedDiskErrorTest extends ClusterTest<UnreportedDiskErrorTest.Counter> {
    private final Set<PeerId> full = new HashSet<>();
    private boolean reportsErrors;

    /** Counts the commands in a file. Its parser fails at the input {@code bad}. */
    static class Counter implements DiskStateMachine {
        private final BooleanSupplier isFull;
        private Path file = Path.of("");

        Counter(BooleanSupplier isFull) {
            this.isFull = isFull;
        }

        @Override
        public void open(Path live) throws IOException {
            file = live.resolve("count");
            if (!Files.exists(file)) {
                Files.writeString(file, "0");
            }
        }

        @Override
        public Bytes apply(Command command) {
            long count = query(command.payload()).toLong() + 1;
            try {
                if (isFull.getAsBoolean()) {
                    throw new IOException("No space left on device");
                }
                Files.writeString(file, Long.toString(count));
                return Bytes.ofLong(count);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        @Override
        public Bytes query(Bytes query) {
            try {
                if (query.toUtf8().equals("bad")) {
                    throw new IOException("malformed");
                } else if (query.toUtf8().equals("short")) {
                    return Bytes.ofLong(new DataInputStream(new ByteArrayInputStream(query.toArray())).readLong());
                }
                if (Files.size(file) == 0) {
                    throw new EOFException();
                }
                return Bytes.ofLong(Long.parseLong(Files.readString(file)));
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        @Override
        public void capture(Path target) throws IOException {
            Files.copy(file, Files.createDirectories(target).resolve("count"));
        }

        @Override
        public void close() {}
    }

    @Override
    public Counter machine(PeerId peer) {
        if (!reportsErrors) {
            return new Counter(() -> full.contains(peer));
        }
        return new Counter(() -> false) {
            @Override
            public Optional<IOException> diskError() {
                return Optional.empty();
            }
        };
    }

    @Override
    public void forget() {}

    private long add(PeerId peer) {
        return cluster.await(send(peer, "add"), SOON).toLong();
    }

    private void restartAll() {
        run(1_000);
        cluster.peers().forEach(cluster::crash);
        cluster.peers().forEach(cluster::restart);
    }

    @Test
    void theLeaderHaltsAndGivesNoRejection() {
        PeerId leader = start(3, 1);
        add(leader);
        full.add(leader);

        assertThatThrownBy(() -> add(leader)).isInstanceOf(ConsensusException.OutcomeUnknown.class);
        assertThat(add(others(leader).getFirst())).isEqualTo(3);
        assertThat(cluster.halted().get(leader)).hasMessageContaining("No space left");
    }

    @Test
    void anErrorInAReplayHaltsBeforeAQuerySeesIt() {
        PeerId only = start(1, 1);
        add(only);
        full.add(only);
        restartAll();
        run(1);
        CompletableFuture<Bytes> answer = cluster.query(only, Bytes.EMPTY, ReadMode.LINEARIZABLE);
        run(5_000);

        assertThat(answer).isCompletedExceptionally();
        assertThat(cluster.halted().get(only)).hasMessageContaining("No space left");
        full.clear();
        restartAll();
        run(1);
        assertThat(add(only)).isEqualTo(2);
    }

    @Test
    void aCommandThatHasNoSealHaltsAgainWhileTheDiskFails() {
        PeerId only = start(1, 1);
        add(only);
        checkpoint(only);
        full.add(only);
        assertThatThrownBy(() -> add(only)).isInstanceOf(ConsensusException.OutcomeUnknown.class);
        restartAll();
        run(5_000);

        assertThat(cluster.halted().get(only)).hasMessageContaining("No space left");
        full.clear();
        restartAll();
        run(1);
        assertThat(add(only)).isEqualTo(3);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void aLogOpensInWhichSuchAnExceptionIsASealedRejection(int size) {
        reportsErrors = true;
        PeerId leader = start(size, 1);
        add(leader);
        assertThatThrownBy(() -> cluster.await(send(leader, "bad"), SOON))
                .isInstanceOf(ConsensusException.Rejected.class);
        reportsErrors = false;
        restartAll();
        run(5_000);

        assertThat(cluster.halted()).isEmpty();
        assertThat(add(leader)).isEqualTo(2);
    }

    @Test
    void theExceptionOfAParserIsARejectionAlsoAfterARestart() {
        PeerId leader = start(3, 1);
        assertThatThrownBy(() -> cluster.await(send(leader, "short"), SOON))
                .isInstanceOf(ConsensusException.Rejected.class);
        restartAll();
        run(5_000);

        assertThat(cluster.halted()).isEmpty();
        assertThat(add(leader)).isEqualTo(1);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void onlyARejectionThatOthersConfirmReachesTheCaller(boolean isOnLeader) throws IOException {
        PeerId leader = start(3, 1);
        PeerId damaged = isOnLeader ? leader : others(leader).getFirst();
        add(damaged);
        CompletableFuture<Bytes> malformed = send(damaged, "short");
        CompletableFuture<Bytes> next = send(damaged, "add");
        // That is less than the wait for the seal of an idle leader.
        run(40);
        assertThatThrownBy(() -> malformed.getNow(null)).hasCauseInstanceOf(ConsensusException.Rejected.class);
        assertThat(next).isCompletedWithValue(Bytes.ofLong(2));

        Files.writeString(cluster.machine(damaged).file, "");

        assertThatThrownBy(() -> add(damaged)).isInstanceOf(ConsensusException.OutcomeUnknown.class);
        assertThat(add(others(damaged).getFirst())).isEqualTo(4);
        assertThat(cluster.halted()).containsOnlyKeys(damaged);
    }

    @Test
    void aQueryHaltsNothing() {
        PeerId only = start(1, 1);
        CompletableFuture<Bytes> answer = cluster.query(only, Bytes.ofUtf8("bad"), ReadMode.LINEARIZABLE);
        runUntil(answer::isCompletedExceptionally);

        assertThat(add(only)).isEqualTo(1);
    }

    @Tag("long")
    @Test
    void aTrialWithAFailedDiskPasses() {
        Trial<?> trial = Trial.of(engine(), () -> new Counter(() -> false))
                .replicas(3)
                .clients(2)
                .faultyFor(Duration.ofSeconds(5))
                .workload(Workload.commands(_ -> Bytes.ofUtf8("add")));

        assertThat(LongStream.rangeClosed(1, 40)
                        .anyMatch(seed ->
                                trial.runOnce(seed).effects().getOrDefault("failed disks of state machines", 0L) > 0))
                .isTrue();
    }
}

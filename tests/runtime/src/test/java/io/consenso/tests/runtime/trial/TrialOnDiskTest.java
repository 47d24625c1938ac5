// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.trial;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Bytes;
import io.consenso.Codec;
import io.consenso.CommandContext;
import io.consenso.ConsensusException;
import io.consenso.DiskStateMachine;
import io.consenso.Schema;
import io.consenso.TypedStateMachine;
import io.consenso.raft.Raft;
import io.consenso.testkit.trial.Trial;
import io.consenso.testkit.trial.Workload;
import java.io.Closeable;
import java.io.IOError;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A counter in a file, with the mistakes that a trial must explain, and without them. */
@Tag("slow")
class TrialOnDiskTest {
    private static final Schema<Long, Bytes, Long, Bytes> SCHEMA = Schema.of(Codec.LONG, Codec.LONG);

    /** Far more than any of the tests needs. */
    private static final int SEEDS_MAX = 40;

    private final AtomicInteger opened = new AtomicInteger();
    private final AtomicInteger closed = new AtomicInteger();

    @AfterEach
    void everyFileIsClosed() {
        assertThat(closed.get()).isEqualTo(opened.get()).isPositive();
    }

    @Test
    void keepingTheDataAcrossARestartFails() {
        assertThat(firstFailure(
                        Trial.inDirectory(Raft.engine(), directory -> new OwnFile(directory, Mistake.KEEPS_DATA))))
                .contains("restarted with the files of an earlier process", "commands are applied twice");
    }

    @Test
    @Tag("long")
    void anUncheckedExceptionForAFailedWriteFails() {
        assertThat(firstFailure(Trial.inDirectory(Raft.engine(), directory -> new OwnFile(directory, Mistake.GOES_ON))))
                .contains("threw UncheckedIOException, which counts as the reply", "must halt");
    }

    @Test
    void skippingCommandsByAStoredIndexFails() {
        assertThat(firstFailure(Trial.inDirectory(Raft.engine(), directory -> new OwnFile(directory, Mistake.SKIPS))))
                .contains("replicas differ", "stores the applied index and skips commands, their replies are lost");
    }

    @Tag("long")
    @Test
    void aDiskStateThatRepliesWithItsDiskErrorFails() {
        assertThat(firstFailure(Trial.of(Raft.engine(), () -> new OnDisk(Mistake.GOES_ON))))
                .contains("replicas differ", "and the state machine still replied");
    }

    @Tag("long")
    @Test
    void aDiskStateThatOnlyThrowsAnExceptionForItsDiskErrorFails() {
        assertThat(firstFailure(Trial.of(Raft.engine(), () -> new OnDisk(Mistake.ONLY_THROWS))))
                .contains("threw UncheckedIOException, which counts as the reply", "DiskState.diskError");
    }

    @Test
    void aDiskStatePasses() {
        passesWithAFailedDisk(Trial.of(Raft.engine(), () -> new OnDisk(Mistake.NONE)));
    }

    @Tag("long")
    @Test
    void aStateMachineThatStartsEmptyAndHaltsForErrorsPasses() {
        AtomicInteger told = new AtomicInteger();
        passesWithAFailedDisk(Trial.inDirectory(Raft.engine(), directory -> new OwnFile(directory, Mistake.NONE))
                .onDiskFailure(_ -> told.incrementAndGet()));
        assertThat(told).hasPositiveValue();
    }

    private static Trial<?> small(Trial<?> trial) {
        return trial.replicas(3)
                .clients(2)
                .faultyFor(Duration.ofSeconds(5))
                .workload((random, client) -> random.nextInt(10) == 0
                        ? Workload.Request.query("", SCHEMA, Bytes.EMPTY)
                        : Workload.commands(SCHEMA, drawn -> drawn.nextLong(1, 10))
                                .next(random, client));
    }

    private static void passesWithAFailedDisk(Trial<?> trial) {
        assertThat(LongStream.rangeClosed(1, SEEDS_MAX)
                        .anyMatch(seed ->
                                small(trial).runOnce(seed).effects().getOrDefault("failed disks of state machines", 0L)
                                        > 0))
                .isTrue();
    }

    private static String firstFailure(Trial<?> trial) {
        for (long seed = 1; seed <= SEEDS_MAX; seed++) {
            try {
                small(trial).runOnce(seed);
            } catch (AssertionError e) {
                return e.getMessage();
            }
        }
        return "all seeds pass";
    }

    private enum Mistake {
        NONE,
        KEEPS_DATA,
        GOES_ON,
        ONLY_THROWS,
        SKIPS
    }

    /** A file with the sum and the position of the last command. */
    private abstract class Counter extends TypedStateMachine<Long, Bytes, Long, Bytes> {
        static final String FILE = "sum";

        final Mistake mistake;
        private FileChannel file;

        Counter(Mistake mistake) {
            super(SCHEMA);
            this.mistake = mistake;
        }

        final void openFile(Path directory) throws IOException {
            file = FileChannel.open(
                    directory.resolve(FILE),
                    StandardOpenOption.CREATE,
                    StandardOpenOption.READ,
                    StandardOpenOption.WRITE);
            opened.incrementAndGet();
        }

        final ByteBuffer read() throws IOException {
            ByteBuffer content = ByteBuffer.allocate(2 * Long.BYTES);
            file.read(content, 0);
            return content.clear();
        }

        final void write(ByteBuffer content) throws IOException {
            file.write(content, 0);
        }

        @Override
        protected Long apply(Long amount, CommandContext<Long, Bytes> context) {
            long position =
                    (context.command().index() << 20) + context.command().ordinal();
            try {
                ByteBuffer content = read();
                if (mistake == Mistake.SKIPS && position <= content.getLong(Long.BYTES)) {
                    return -1L;
                }
                long sum = content.getLong(0) + amount;
                write(content.putLong(0, sum).putLong(Long.BYTES, position));
                return sum;
            } catch (IOException e) {
                return failed(e);
            }
        }

        @Override
        protected Long answer(Bytes query) {
            throw new ConsensusException.Rejected("there is nothing to ask");
        }

        abstract long failed(IOException e);

        void closeFile() throws IOException {
            file.close();
            closed.incrementAndGet();
        }
    }

    private final class OwnFile extends Counter implements Closeable {
        OwnFile(Path directory, Mistake mistake) {
            super(mistake);
            try {
                if (mistake != Mistake.KEEPS_DATA && mistake != Mistake.SKIPS) {
                    Files.deleteIfExists(directory.resolve(FILE));
                }
                openFile(directory);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        @Override
        long failed(IOException e) {
            if (mistake == Mistake.GOES_ON) {
                throw new UncheckedIOException(e);
            }
            throw new IOError(e);
        }

        @Override
        public Snapshot snapshot() {
            try {
                return Bytes.of(read())::writeTo;
            } catch (IOException e) {
                throw new IOError(e);
            }
        }

        @Override
        public void restore(InputStream in) throws IOException {
            write(ByteBuffer.wrap(in.readAllBytes()));
        }

        @Override
        public void close() throws IOException {
            closeFile();
        }
    }

    private final class OnDisk extends Counter implements DiskStateMachine {
        private Path live;
        private Optional<IOException> error = Optional.empty();

        OnDisk(Mistake mistake) {
            super(mistake);
        }

        @Override
        public void open(Path directory) throws IOException {
            live = directory;
            openFile(directory);
        }

        @Override
        public void capture(Path target) throws IOException {
            Files.copy(live.resolve(FILE), Files.createDirectory(target).resolve(FILE));
        }

        @Override
        long failed(IOException e) {
            if (mistake == Mistake.GOES_ON) {
                return -1;
            } else if (mistake != Mistake.ONLY_THROWS) {
                error = Optional.of(e);
            }
            throw new UncheckedIOException(e);
        }

        @Override
        public Optional<IOException> diskError() {
            return error;
        }

        @Override
        public void close() throws IOException {
            closeFile();
        }
    }
}

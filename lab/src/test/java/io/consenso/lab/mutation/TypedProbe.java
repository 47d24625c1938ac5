// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab.mutation;

import io.consenso.Bytes;
import io.consenso.Codec;
import io.consenso.CommandContext;
import io.consenso.DiskStateMachine;
import io.consenso.Schema;
import io.consenso.TypedStateMachine;
import io.consenso.testkit.engine.TestedEngine;
import io.consenso.testkit.trial.Trial;
import io.consenso.testkit.trial.Workload;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Runs one trial of a typed sum in a file. Its codecs fail for some commands and replies. */
final class TypedProbe extends SeedProbe {
    private static final int MALFORMED = 0;
    private static final int TOO_DEEP = 1;
    private static final int NULL = 2;
    private static final int COMMANDS = 12;
    private static final int SUMS_PER_FAILURE = 7;

    @Override
    <M> void run(TestedEngine<M> engine, long seed) {
        Trial.of(engine.factory(), () -> new Sum(seed % 2 == 0))
                .replicas(3)
                .clients(8)
                .faultyFor(Duration.ofSeconds(5))
                .workload(Workload.commands(random -> Bytes.ofLong(random.nextInt(COMMANDS))))
                .electionTimeout(engine.timeout())
                .runOnce(seed);
    }

    /** Like a parser, it has a state that differs between replicas, and shows it in its messages. */
    private static final class Decoder implements Codec.Conversion<byte[], Long> {
        private int calls;

        @Override
        public @Nullable Long apply(byte[] bytes) throws IOException {
            calls++;
            long command = Bytes.wrap(bytes).toLong();
            if (command == MALFORMED) {
                throw new IOException("malformed input in call " + calls);
            }
            return command == NULL ? null : command;
        }
    }

    /** Overflows the stack outside {@link Codec#of}, which would turn that into an exception. */
    private static final class Commands implements Codec<Long> {
        private final Codec<Long> codec = Codec.of(TypedProbe::encode, new Decoder());

        @Override
        public Bytes encode(Long value) {
            return codec.encode(value);
        }

        @Override
        public Long decode(Bytes bytes) {
            if (bytes.toLong() == TOO_DEEP) {
                throw new StackOverflowError();
            }
            return codec.decode(bytes);
        }
    }

    private static byte[] encode(Long sum) throws IOException {
        if (sum % SUMS_PER_FAILURE == 0) {
            throw new IOException("cannot encode " + sum);
        }
        return Bytes.ofLong(sum).toArray();
    }

    private static final class Sum extends TypedStateMachine<Long, Bytes, Long, Bytes> implements DiskStateMachine {
        private static final String FILE = "sum";

        private final boolean logsAll;
        private Path file;
        private Optional<IOException> error = Optional.empty();

        /** @param logsAll whether commands that cannot be decoded reach {@code apply}, as those of an old log do */
        Sum(boolean logsAll) {
            super(Schema.of(new Commands(), Codec.of(TypedProbe::encode, new Decoder())));
            this.logsAll = logsAll;
        }

        @Override
        public Optional<Codec<?>> admissionCodec() {
            return logsAll ? Optional.empty() : super.admissionCodec();
        }

        @Override
        public void open(Path live) throws IOException {
            file = live.resolve(FILE);
            if (!Files.exists(file)) {
                Files.write(file, Bytes.ofLong(0).toArray());
            }
        }

        @Override
        protected Long apply(Long amount, CommandContext<Long, Bytes> context) {
            if (amount == null) {
                throw new AssertionError("the command is null");
            }
            try {
                long sum = Bytes.wrap(Files.readAllBytes(file)).toLong() + amount;
                Files.write(file, Bytes.ofLong(sum).toArray());
                return sum;
            } catch (IOException e) {
                error = Optional.of(e);
                throw new UncheckedIOException(e);
            }
        }

        @Override
        public Optional<IOException> diskError() {
            return error;
        }

        @Override
        public void capture(Path target) throws IOException {
            Files.copy(file, Files.createDirectory(target).resolve(FILE));
        }

        @Override
        public void close() {}
    }
}

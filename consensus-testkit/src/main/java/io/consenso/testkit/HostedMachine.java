// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.testkit;

import io.consenso.Bytes;
import io.consenso.Command;
import io.consenso.DiskState;
import io.consenso.EffectSource;
import io.consenso.Effects;
import io.consenso.StateMachine;
import io.consenso.ViewableState;
import io.consenso.testkit.machine.Standalone;
import io.consenso.testkit.simulation.TemporaryFiles;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Turns a state machine with files, views or effects into a plain one, so that {@link StateMachineContract} can test it.
 * Each command is an entry of its own. A reply is followed by the effects of its command, and by those of the timers that
 * then fire. A snapshot contains the timers and the captured files. Like a replica, it reads the files only later.
 */
final class HostedMachine implements StateMachine, AutoCloseable {
    private static final int TIMERS_PER_COMMAND_MAX = 100;

    private final StateMachine machine;
    private final Optional<DiskState> disk;
    private final Standalone driver;
    private final TemporaryFiles files = new TemporaryFiles();
    private final List<Bytes> effects = new ArrayList<>();

    /** The restored files that the state machine says never change, with their content. */
    private final Map<Path, Bytes> immutable = new TreeMap<>();

    /** In the order of the calls. */
    private List<Timer> timers = new ArrayList<>();

    private long index;
    private long nowMillis;

    private record Timer(String name, long atMillis, Bytes command) {}

    HostedMachine(StateMachine machine) {
        this.machine = machine;
        disk = machine.feature(DiskState.class);
        driver = new Standalone(machine, new RecordingEffects());
        driver.open(files::newPath);
    }

    static boolean isNeededFor(StateMachine machine) {
        return Stream.of(DiskState.class, ViewableState.class, EffectSource.class, AutoCloseable.class)
                .anyMatch(type -> machine.feature(type).isPresent());
    }

    @Override
    public Bytes apply(Command command) {
        index = command.index();
        nowMillis = command.timeMillis();
        List<Bytes> results = new ArrayList<>(List.of(step(() -> machine.apply(command))));
        for (int fired = 0; fired < TIMERS_PER_COMMAND_MAX; fired++) {
            Optional<Timer> due = timers.stream()
                    .filter(timer -> timer.atMillis() <= command.timeMillis())
                    .min(Comparator.comparingLong(Timer::atMillis));
            if (due.isEmpty()) {
                break;
            }
            timers.remove(due.get());
            Command later = new Command(
                    index,
                    command.ordinal() + 1 + fired,
                    command.timeMillis(),
                    command.seed(),
                    due.get().command());
            results.add(
                    Bytes.ofUtf8(Answer.toCommand(this::applyTimer, later, 0).text()));
        }
        return Bytes.concat(results);
    }

    private Bytes applyTimer(Command command) {
        return step(() -> machine.apply(command));
    }

    @Override
    public void sessionExpired(long session, long timeMillis) {
        nowMillis = timeMillis;
        step(() -> {
            machine.sessionExpired(session, timeMillis);
            return Bytes.EMPTY;
        });
    }

    /** Returns the reply with the effects. Discards them if the call throws. */
    private Bytes step(Supplier<Bytes> call) {
        List<Timer> before = new ArrayList<>(timers);
        effects.clear();
        try {
            effects.add(0, call.get());
            return Bytes.concat(effects);
        } catch (Exception e) {
            timers = before;
            throw e;
        } finally {
            driver.entryApplied();
        }
    }

    @Override
    public Bytes query(Bytes query) {
        return driver.query(query, index);
    }

    @Override
    public Snapshot snapshot() {
        List<Timer> captured = List.copyOf(timers);
        Snapshot state = disk.map(this::capture).orElseGet(machine::snapshot);
        return new Snapshot() {
            @Override
            public void writeTo(OutputStream out) throws IOException {
                DataOutputStream data = new DataOutputStream(out);
                data.writeInt(captured.size());
                for (Timer timer : captured) {
                    write(Bytes.ofUtf8(timer.name()), data);
                    data.writeLong(timer.atMillis());
                    write(timer.command(), data);
                }
                state.writeTo(out);
            }

            @Override
            public void release() {
                state.release();
            }
        };
    }

    private Snapshot capture(DiskState state) {
        Path target = files.newPath();
        try {
            state.capture(target);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return out -> {
            DataOutputStream data = new DataOutputStream(out);
            try (Stream<Path> all = Files.walk(target)) {
                List<Path> captured = all.filter(Files::isRegularFile).sorted().toList();
                data.writeInt(captured.size());
                for (Path file : captured) {
                    write(Bytes.ofUtf8(target.relativize(file).toString().replace(File.separatorChar, '/')), data);
                    write(Bytes.wrap(Files.readAllBytes(file)), data);
                }
            }
        };
    }

    @Override
    public void restore(InputStream in) throws IOException {
        DataInputStream data = new DataInputStream(in);
        timers.clear();
        for (int left = data.readInt(); left > 0; left--) {
            timers.add(new Timer(read(data).toUtf8(), data.readLong(), read(data)));
        }
        if (disk.isEmpty()) {
            machine.restore(in);
            return;
        }
        Path live = files.newPath();
        for (int left = data.readInt(); left > 0; left--) {
            String name = read(data).toUtf8();
            Bytes content = read(data);
            Path file = live.resolve(name);
            Files.createDirectories(file.getParent());
            Files.write(file, content.toArray());
            if (disk.get().isImmutable(name)) {
                immutable.put(Files.createLink(files.newPath(), file), content);
            }
        }
        driver.open(() -> live);
    }

    private static void write(Bytes bytes, DataOutputStream data) throws IOException {
        data.writeInt(bytes.length());
        bytes.writeTo(data);
    }

    private static Bytes read(DataInputStream data) throws IOException {
        byte[] bytes = new byte[data.readInt()];
        data.readFully(bytes);
        return Bytes.wrap(bytes);
    }

    /** Closes the state machine. Throws {@link AssertionError} if it has changed a file that it calls immutable. */
    @Override
    public void close() throws IOException {
        try (files) {
            driver.close();
            for (Map.Entry<Path, Bytes> file : immutable.entrySet()) {
                if (!file.getValue().equals(Bytes.wrap(Files.readAllBytes(file.getKey())))) {
                    throw new AssertionError(
                            "the state machine has changed a file for which isImmutable returns true; that damages the snapshot");
                }
            }
        }
    }

    private final class RecordingEffects implements Effects {
        @Override
        public void emit(Bytes event) {
            effects.add(Bytes.concat(List.of(Bytes.ofUtf8(" event "), event)));
        }

        @Override
        public void schedule(String name, long atMillis, Bytes command) {
            cancel(name);
            timers.add(new Timer(name, atMillis, command));
            effects.add(Bytes.concat(List.of(Bytes.ofUtf8(" timer " + name + " " + atMillis + " "), command)));
        }

        @Override
        public void scheduleLease(String name, long leaseMillis, Bytes command) {
            effects.add(Bytes.ofUtf8(" lease"));
            schedule(name, nowMillis + Math.min(Math.max(0, leaseMillis), Long.MAX_VALUE - nowMillis), command);
        }

        @Override
        public boolean cancel(String name) {
            return timers.removeIf(timer -> timer.name().equals(name));
        }

        @Override
        public void digest(Bytes change) {
            effects.add(Bytes.ofUtf8(" digest " + Integer.toHexString(change.crc32c())));
        }
    }
}

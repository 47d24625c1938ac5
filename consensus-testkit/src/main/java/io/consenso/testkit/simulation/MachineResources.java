// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.testkit.simulation;

import io.consenso.Bytes;
import io.consenso.DiskState;
import io.consenso.ReplicatedState;
import io.consenso.StateView;
import io.consenso.ViewableState;
import io.consenso.internal.disk.PresumedDiskError;
import java.io.IOError;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * What the state machine of one process holds open: files, views and snapshots. Fails the simulation if the replica
 * breaks the order in which they must be freed. Frees them when the process dies, as the operating system would.
 */
final class MachineResources {
    private final SimulatedProcess process;
    private final ReplicatedState machine;
    private final Set<Held> held = new LinkedHashSet<>();
    private final Optional<AutoCloseable> closeable;
    private boolean isOpen;
    private boolean isFreed;

    /** @param closes whether to close a state machine that is {@link AutoCloseable} */
    MachineResources(SimulatedProcess process, ReplicatedState machine, boolean closes) {
        this.process = process;
        this.machine = machine;
        closeable = closes && machine.feature(DiskState.class).isEmpty()
                ? machine.feature(AutoCloseable.class)
                : Optional.empty();
        process.onDeath(this, this::free);
    }

    /** Ends a task of a dead process before it touches what was freed. With native memory, that would end the JVM. */
    void requireAlive() {
        if (isFreed) {
            throw new ProcessDied();
        }
    }

    <T> Optional<T> feature(Class<T> type) {
        return machine.feature(type).map(found -> {
            if (type == DiskState.class) {
                DiskState files = (DiskState) found;
                return type.cast(
                        PresumedDiskError.isReportedBy(files) ? new ReportingFiles(files) : new WatchedFiles(files));
            }
            return type == ViewableState.class ? type.cast(watched((ViewableState) found)) : found;
        });
    }

    /** Returns what releases a snapshot, unless the death of the process has done that. */
    Runnable hold(ReplicatedState.Snapshot snapshot) {
        return new Held("snapshot", snapshot::release)::release;
    }

    void requireNoView(String when) {
        requireAlive();
        require(held.stream().noneMatch(Held::isView), "a view is open when the state is " + when);
    }

    private ViewableState watched(ViewableState state) {
        return index -> {
            requireAlive();
            return new WatchedView(state.view(index));
        };
    }

    private void require(boolean condition, String otherwise) {
        if (!condition) {
            AssertionError broken = new AssertionError(process.node.peer() + ": " + otherwise);
            process.simulation.fail(process, broken);
            throw broken;
        }
    }

    private void free() {
        isFreed = closeable.isPresent()
                || machine.feature(DiskState.class).isPresent()
                || machine.feature(ViewableState.class).isPresent();
        if (!isFreed) {
            return;
        }
        try {
            List.copyOf(held).forEach(Held::release);
            if (isOpen) {
                isOpen = false;
                machine.feature(DiskState.class).orElseThrow().close();
            }
            if (closeable.isPresent()) {
                closeable.get().close();
            }
        } catch (IOException | UncheckedIOException | IOError _) {
            // The disk may have failed before, and the process is dead anyway.
            process.simulation.note("the state machine of " + process + " fails to close");
        } catch (Exception e) {
            process.simulation.fail(null, e);
        }
    }

    private final class Held {
        private static final String VIEW = "view";

        private final String kind;
        private final Runnable release;

        Held(String kind, Runnable release) {
            this.kind = kind;
            this.release = release;
            held.add(this);
        }

        boolean isView() {
            return kind.equals(VIEW);
        }

        void release() {
            if (held.remove(this)) {
                release.run();
            } else {
                require(isFreed, "a " + kind + " is released twice");
            }
        }
    }

    private final class WatchedView implements StateView {
        private final StateView view;
        private final Held open;
        private int users;

        WatchedView(StateView view) {
            this.view = view;
            open = new Held(Held.VIEW, view::release);
        }

        @Override
        public Bytes query(Bytes query) {
            enter();
            try {
                process.node.work(Work.APPLY);
                requireAlive();
                return view.query(query);
            } finally {
                users--;
            }
        }

        @Override
        public boolean writeTo(OutputStream out) throws IOException {
            enter();
            try {
                return view.writeTo(out);
            } finally {
                users--;
            }
        }

        private void enter() {
            requireAlive();
            require(held.contains(open), "a view is used after its release");
            users++;
        }

        @Override
        public void release() {
            require(users == 0 || isFreed, "a view is released while a query uses it");
            open.release();
        }

        @Override
        public <T> Optional<T> feature(Class<T> type) {
            requireAlive();
            require(held.contains(open), "a view is used after its release");
            return view.feature(type);
        }
    }

    private final class ReportingFiles extends WatchedFiles {
        ReportingFiles(DiskState files) {
            super(files);
        }

        @Override
        public Optional<IOException> diskError() {
            return files.diskError();
        }
    }

    private class WatchedFiles implements DiskState {
        final DiskState files;

        WatchedFiles(DiskState files) {
            this.files = files;
        }

        @Override
        public void open(Path live) throws IOException {
            requireAlive();
            require(!isOpen, "the state is opened twice");
            files.open(live);
            isOpen = true;
        }

        @Override
        public void capture(Path target) throws IOException {
            requireOpen();
            files.capture(target);
        }

        @Override
        public boolean isImmutable(String name) {
            return files.isImmutable(name);
        }

        @Override
        public boolean isIntact(String name, Path file) throws IOException {
            return files.isIntact(name, file);
        }

        @Override
        public boolean prepareCapture() throws IOException {
            return files.prepareCapture();
        }

        @Override
        public void entryApplied() throws IOException {
            requireOpen();
            files.entryApplied();
        }

        @Override
        public int directoriesFrom() {
            return files.directoriesFrom();
        }

        @Override
        public void close() throws IOException {
            if (!isFreed) {
                requireOpen();
                requireNoView("closed");
                isOpen = false;
                files.close();
            }
        }

        private void requireOpen() {
            requireAlive();
            require(isOpen, "the state is used while it is not open");
        }
    }
}

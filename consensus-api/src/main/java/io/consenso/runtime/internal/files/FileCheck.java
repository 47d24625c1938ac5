// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.files;

import io.consenso.ForeignText;
import io.consenso.spi.Host;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.OutputStream;
import java.lang.ref.WeakReference;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongUnaryOperator;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Looks after the files of the newest snapshot, in short steps on one lane. Reads them to find damage. All groups
 * of a node together read for a hundredth of the time. Asks for a new snapshot if the files are damaged, or if they keep
 * much space that the state has given up.
 *
 * <p>The runtime also checks the files before it sends them. A start checks all lengths, the files that it copies, and
 * 4 MiB of the others. It reads everything only after a halt, after damage was found, or if {@code open} throws.
 *
 * <p>Files that RocksDB has replaced in a {@code RocksStateMachine} take space until the next snapshot. So the replica
 * takes a snapshot when they reach a sixteenth of the last one or half of the free space, and at least 16 MiB, or less
 * if the volume has under 4 GiB free.
 */
public final class FileCheck {
    private static final Logger LOG = ForeignText.logger(FileCheck.class);
    private static final long STEP_BYTES = 1 << 20;
    private static final int PAUSE_PER_READ = 99;
    private static final long PAUSE_NANOS_MIN = Duration.ofMillis(10).toNanos();
    private static final long INSPECTION_NANOS = Duration.ofSeconds(5).toNanos();
    private static final long LARGE_INSPECTION_NANOS = Duration.ofSeconds(1).toNanos();
    private static final long INSPECTION_NANOS_MAX = Duration.ofMinutes(10).toNanos();
    private static final long UNUSED_BYTES_MIN = 16 << 20;
    private static final long SCARCE_UNUSED_BYTES_MIN = 256 << 10;

    /** The free space must suffice if so many groups keep unused files. */
    private static final int GROUPS = 256;

    private final DirectoryStore store;
    private final Host host;
    private final Host.Lane lane;
    private final LongUnaryOperator reservePause;
    private final Supplier<Future<?>> takeSnapshot;
    private final Consumer<String> onStateDamaged;
    private final long intervalNanos;
    private Future<?> replacing = CompletableFuture.completedFuture(null);
    private long inspectionNanos = INSPECTION_NANOS;

    /** The files that kept unused space at the last inspection. */
    private List<ListedFile> wasteful = List.of();

    /** The files of this pass that are still to be read. */
    private final ArrayDeque<ListedFile> unread = new ArrayDeque<>();

    private @Nullable FileReading reading;

    /**
     * Creates the check. It is idle until {@link #start}.
     *
     * @param reservePause appends a pause to those of the other groups, and returns the nanoseconds until it begins
     * @param onStateDamaged learns that the state shares a damaged file, so the snapshot of a peer must replace it
     */
    public FileCheck(
            DirectoryStore store,
            Host host,
            Host.Lane lane,
            LongUnaryOperator reservePause,
            Supplier<Future<?>> takeSnapshot,
            Consumer<String> onStateDamaged) {
        this.store = store;
        this.host = host;
        this.lane = lane;
        this.reservePause = reservePause;
        this.takeSnapshot = takeSnapshot;
        this.onStateDamaged = onStateDamaged;
        intervalNanos = TimeUnit.NANOSECONDS.convert(store.files().disk().checkInterval());
    }

    public void start() {
        store.damage().onFound(() -> lane.execute(this::repair));
        after(INSPECTION_NANOS, FileCheck::inspect);
        if (intervalNanos > 0) {
            after(intervalNanos, FileCheck::beginPass);
        }
    }

    /** The timer holds only a weak reference, so that it does not keep a closed replica in memory. */
    private void after(long nanos, Consumer<FileCheck> task) {
        WeakReference<FileCheck> self = new WeakReference<>(this);
        lane.after(nanos, () -> Optional.ofNullable(self.get()).ifPresent(task));
    }

    /** Runs less often while the snapshot stays the same although it wastes space, for example if new ones fail. */
    private void inspect() {
        long start = host.nanoTime();
        List<ListedFile> files = listed();
        boolean isDamaged = store.damage().cause().isPresent();
        long bytes =
                isDamaged ? 0 : files.stream().mapToLong(ListedFile::length).sum();
        boolean isLarge = bytes >= UNUSED_BYTES_MIN;
        boolean isWasteful = bytes >= SCARCE_UNUSED_BYTES_MIN && bytes >= unusedBytesMin() && keepsUnusedSpace(files);
        if (isWasteful && files.equals(wasteful)) {
            inspectionNanos = replacing.isDone() ? 2 * inspectionNanos : inspectionNanos;
        } else {
            inspectionNanos = isLarge
                    ? Math.max(LARGE_INSPECTION_NANOS, PAUSE_PER_READ * (host.nanoTime() - start))
                    : INSPECTION_NANOS;
        }
        inspectionNanos = Math.min(INSPECTION_NANOS_MAX, inspectionNanos);
        wasteful = isWasteful ? files : List.of();
        if (isDamaged) {
            repair();
        } else if (isWasteful) {
            replace();
        }
        after(inspectionNanos, FileCheck::inspect);
    }

    private void repair() {
        Optional<String> inState = store.damage().inState();
        if (inState.isPresent()) {
            onStateDamaged.accept(inState.get());
        } else if (store.damage().inSnapshot().isPresent()) {
            replace();
        }
    }

    private void replace() {
        if (replacing.isDone()) {
            replacing = takeSnapshot.get();
        }
    }

    /** Returns whether the state has deleted so many of the snapshot's files that a new snapshot pays. */
    private boolean keepsUnusedSpace(List<ListedFile> files) {
        LiveLinks live = store.damage().live().orElse(null);
        if (live == null) {
            return false;
        }
        long shared = 0;
        long unused = 0;
        for (ListedFile file : files) {
            if (live.contains(file)) {
                shared += file.length();
                unused += Files.notExists(live.directory().resolve(file.name())) ? file.length() : 0;
            }
        }
        long tolerated = Math.min(shared / 16, store.files().disk().availableBytes() / 2);
        return unused >= Math.max(unusedBytesMin(), tolerated);
    }

    private long unusedBytesMin() {
        long share = store.files().disk().availableBytes() / GROUPS;
        return Math.max(SCARCE_UNUSED_BYTES_MIN, Math.min(UNUSED_BYTES_MIN, share));
    }

    private List<ListedFile> listed() {
        return store.current().map(snapshot -> snapshot.list().stored()).orElse(List.of());
    }

    private void beginPass() {
        unread.addAll(listed());
        step();
    }

    private void step() {
        ListedFile file = unread.peek();
        if (file == null || store.damage().inState().isPresent()) {
            unread.clear();
            reading = null;
            after(intervalNanos, FileCheck::beginPass);
            return;
        }
        long start = host.nanoTime();
        if (!readMore(file)) {
            unread.remove();
            reading = null;
        }
        long pause = Math.max(PAUSE_NANOS_MIN, PAUSE_PER_READ * (host.nanoTime() - start));
        after(reservePause.applyAsLong(pause) + pause, FileCheck::step);
    }

    /** Returns whether a part of the file is left. */
    private boolean readMore(ListedFile file) {
        Path path = store.files().stored(file);
        FileReading read = reading == null ? new FileReading(path) : reading;
        reading = read;
        try {
            try {
                FileReading.requireLength(path, file);
                read.read(Math.min(STEP_BYTES, file.length() - read.position()), OutputStream.nullOutputStream());
                if (read.position() < file.length() || read.matches(file)) {
                    return read.position() < file.length();
                }
            } catch (DamagedFileException | FileNotFoundException e) {
                LOG.debug("{} is damaged, or a newer snapshot has deleted it", path, e);
            }
            // A fetch may have replaced the file between two steps.
            store.damage().verify(file);
        } catch (DamagedFileException e) {
            LOG.debug("the damage to {} is recorded if the file is still needed", path, e);
        } catch (IOException e) {
            LOG.warn("{} could not be checked: {}", path, e.toString());
        }
        return false;
    }
}

// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.files;

import io.consenso.ForeignText;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import org.slf4j.Logger;

/** Knows the damage to the files of the newest snapshot, and to the state that shares them. Thread-safe. */
public final class FileDamage {
    private static final Logger LOG = ForeignText.logger(FileDamage.class);

    private final StateFiles files;
    private final Supplier<Optional<DirectorySnapshot>> current;
    private volatile Optional<LiveLinks> live = Optional.empty();
    private volatile Runnable listener = () -> {};
    private boolean hasHalted;

    FileDamage(StateFiles files, Supplier<Optional<DirectorySnapshot>> current) {
        this.files = files;
        this.current = current;
    }

    /** Sets what runs when damage is found. */
    void onFound(Runnable found) {
        listener = found;
    }

    Optional<LiveLinks> live() {
        return live;
    }

    void opened(LiveLinks links) {
        live = Optional.of(links);
    }

    public Optional<String> inSnapshot() {
        return current.get().flatMap(DirectorySnapshot::damage);
    }

    public Optional<String> inState() {
        return live.flatMap(LiveLinks::damage);
    }

    public Optional<String> cause() {
        return inState().or(this::inSnapshot);
    }

    /** Reads a stored file. If it is damaged, records that and throws {@link DamagedFileException}. */
    void verify(ListedFile file) throws IOException {
        try {
            FileReading.verify(files.stored(file), file, OutputStream.nullOutputStream());
        } catch (DamagedFileException e) {
            report(file, e);
            throw e;
        }
    }

    /** Reads the files of the newest snapshot until one is damaged. Returns that damage. */
    Optional<DamagedFileException> verifyAll() throws IOException {
        try {
            for (ListedFile file :
                    current.get().map(found -> found.list().stored()).orElse(List.of())) {
                verify(file);
            }
            return Optional.empty();
        } catch (DamagedFileException e) {
            return Optional.of(e);
        }
    }

    void verifyIfMarked() throws IOException {
        if (Files.exists(files.checkMark())) {
            LOG.info("verifying the files in {}, because of damage or a halt", files.storedFiles());
            var _ = verifyAll();
        }
    }

    /** Records damage, unless the newest snapshot no longer has the file. */
    void report(ListedFile file, DamagedFileException found) {
        if (record(file, found)) {
            mark();
            listener.run();
        }
    }

    /** Records damage to a file that no snapshot has. A start needs no mark, because it does not use that file. */
    void reportInState(LiveLinks links, String description) {
        links.damaged(description);
        listener.run();
    }

    private synchronized boolean record(ListedFile file, DamagedFileException found) {
        Optional<DirectorySnapshot> snapshot =
                current.get().filter(newest -> newest.list().files().contains(file));
        if (snapshot.isEmpty()) {
            return false;
        }
        String cause = String.valueOf(found.getMessage());
        LOG.warn("{}: {}", files.storedFiles(), cause);
        // A fetch may have linked it.
        StateFiles.deleteQuietly(files.fetch().resolve(file.key()));
        live.filter(links -> !found.isMissing && links.contains(file)).ifPresent(links -> links.damaged(cause));
        snapshot.get().damaged(cause);
        return true;
    }

    /** Lets the next start verify all files, because damage may be the reason for the halt. */
    public void halted() {
        synchronized (this) {
            hasHalted = true;
        }
        mark();
    }

    /** Call it without the lock, because the disk may hang, and after the state that keeps the mark is set. */
    private void mark() {
        try {
            new FileOutputStream(files.checkMark().toFile()).close();
            files.disk().sync(Objects.requireNonNull(files.checkMark().getParent()));
        } catch (IOException e) {
            LOG.warn("{} could not be written: {}", files.checkMark(), e.toString());
        }
    }

    synchronized void unmarkIfRepaired() throws IOException {
        if (!hasHalted && cause().isEmpty()) {
            Files.deleteIfExists(files.checkMark());
        }
    }
}

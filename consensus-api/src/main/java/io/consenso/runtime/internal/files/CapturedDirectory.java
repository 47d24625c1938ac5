// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.files;

import io.consenso.DiskState;
import io.consenso.ReplicatedState;
import io.consenso.SnapshotMeta;
import io.consenso.runtime.internal.files.ListedFile.Kind;
import io.consenso.runtime.proto.SnapshotHeader;
import io.consenso.spi.Surroundings;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** A directory that a state has captured. Created on the apply lane, and stored on the lane that writes snapshots. */
public final class CapturedDirectory implements ReplicatedState.Snapshot {
    private final DirectoryStore store;
    private final StateFiles files;
    private final LiveLinks live;
    private final Path directory;
    private final TreeMap<String, Kind> kinds = new TreeMap<>();
    private FileList list = new FileList(List.of());
    private @Nullable DiskState source;

    /** Writes a delimited header. */
    public interface HeaderWriter extends AutoCloseable {
        void writeHeader(SnapshotHeader header, OutputStream out) throws IOException;

        /** Releases what this writer adds to the header. */
        @Override
        default void close() {}
    }

    CapturedDirectory(DirectoryStore store, LiveLinks live) {
        this.store = store;
        this.live = live;
        files = store.files();
        directory = files.newCapture();
    }

    /** Lets the state capture itself. Returns the files that it has linked although they may change; they are copied. */
    List<String> capture(DiskState state) throws IOException {
        source = state;
        state.capture(directory);
        if (!Files.isDirectory(directory, LinkOption.NOFOLLOW_LINKS)) {
            throw new IOException("capture() has not created the directory " + directory);
        }
        find(directory, "", state);
        List<String> copied = new ArrayList<>();
        for (Map.Entry<String, Kind> file : kinds.entrySet()) {
            Path captured = directory.resolve(file.getKey());
            Path original = live.directory().resolve(file.getKey());
            if (file.getValue() == Kind.MUTABLE && StateFiles.isSameFile(captured, original)) {
                Files.delete(captured);
                Files.copy(original, captured);
                copied.add(file.getKey());
            }
        }
        return copied;
    }

    private void find(Path parent, String prefix, DiskState state) throws IOException {
        for (Path path : StateFiles.children(parent)) {
            String name = prefix + path.getFileName();
            if (!ListedFile.isValid(name)) {
                throw new IOException("the name of the captured file " + path + " must have at most "
                        + ListedFile.NAME_BYTES_MAX + " printable ASCII characters, and no backslash");
            }
            int before = kinds.size();
            if (Files.isRegularFile(path, LinkOption.NOFOLLOW_LINKS)) {
                kinds.put(name, state.isImmutable(name) ? Kind.IMMUTABLE : Kind.MUTABLE);
            } else if (Files.isDirectory(path, LinkOption.NOFOLLOW_LINKS)) {
                find(path, name + "/", state);
            } else {
                throw new IOException("the captured file " + path + " is a symbolic link or a special file");
            }
            if (kinds.size() == before) {
                kinds.put(name, Kind.EMPTY_DIRECTORY);
            }
        }
    }

    /**
     * Stores the files, and makes them the newest snapshot.
     *
     * @param beforeFile throws to end the work
     */
    public void commit(
            SnapshotMeta meta, SnapshotHeader header, HeaderWriter writer, Surroundings.Action<IOException> beforeFile)
            throws IOException {
        Map<String, ListedFile> before = new HashMap<>();
        store.current().ifPresent(last -> last.list().stored().forEach(file -> before.put(file.name(), file)));
        List<ListedFile> listed = new ArrayList<>();
        for (Map.Entry<String, Kind> file : kinds.entrySet()) {
            beforeFile.run();
            listed.add(store(file.getKey(), file.getValue(), before.get(file.getKey())));
        }
        list = FileList.checked(listed);
        store.commit(meta, list, out -> {
            writer.writeHeader(DirectoryHeader.marked(header), out);
            writeTo(out);
            live.requireIntact();
        });
        live.captured(list);
    }

    /** A name proves nothing, so a file keeps its id and checksum only if it is a link to the stored one. */
    private ListedFile store(String name, Kind kind, @Nullable ListedFile before) throws IOException {
        Path path = directory.resolve(name);
        if (before != null && StateFiles.isSameFile(path, files.stored(before))) {
            if (Files.size(path) != before.length()) {
                store.damage().report(before, DamagedFileException.changed(before));
                throw DamagedFileException.changed(before);
            }
            return new ListedFile(name, kind, before.id(), before.length(), before.checksum());
        }
        long length = kind == Kind.EMPTY_DIRECTORY ? 0 : Files.size(path);
        if (length == 0) {
            return new ListedFile(name, kind, 0, 0, 0);
        }
        FileReading reading = new FileReading(path);
        reading.read(length, OutputStream.nullOutputStream());
        // After the checksum, so that one of the two finds damage of any time.
        requireIntact(name, path);
        files.disk().sync(path);
        ListedFile file = new ListedFile(name, kind, files.newId(), length, reading.checksum());
        Files.move(path, files.stored(file), StandardCopyOption.ATOMIC_MOVE);
        return file;
    }

    private void requireIntact(String name, Path path) throws IOException {
        if (!Objects.requireNonNull(source).isIntact(name, path)) {
            String cause = "the file " + name + " of the state is damaged";
            store.damage().reportInState(live, cause);
            throw new IOException(cause);
        }
    }

    /** Writes the list, which takes the place of the state after the header. */
    @Override
    public void writeTo(OutputStream out) throws IOException {
        list.writeTo(out);
    }

    @Override
    public void release() {
        StateFiles.deleteQuietly(directory);
    }
}

// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.files;

import io.consenso.spi.SnapshotStore.Stored;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * A snapshot that is a directory. The storage's snapshot is only its <i>head</i>: the header and the list of files. Peers
 * and backups get the <i>whole</i>: the head, followed by the contents of the files. Thread-safe.
 */
public final class DirectorySnapshot {
    private final Stored head;
    private final FileList list;
    private final long length;
    private final int checksum;
    private final TreeMap<Long, ListedFile> byOffset = new TreeMap<>();
    private final Set<ListedFile> verified = ConcurrentHashMap.newKeySet();
    private final Set<ListedFile> sent = ConcurrentHashMap.newKeySet();
    private volatile @Nullable String damage;

    DirectorySnapshot(Stored head, FileList list) {
        this.head = head;
        this.list = list;
        long offset = head.length();
        for (ListedFile file : list.stored()) {
            byOffset.put(offset, file);
            offset += file.length();
        }
        length = offset;
        checksum = list.checksumAfter(head.checksum());
    }

    boolean hasHead(Stored stored) {
        return stored.meta().index() == head.meta().index()
                && stored.length() == head.length()
                && stored.checksum() == head.checksum();
    }

    public Stored head() {
        return head;
    }

    Stored whole() {
        return new Stored(head.meta(), length, checksum);
    }

    public FileList list() {
        return list;
    }

    /** Returns the file that contains this byte of the whole, and the offset at which it begins. */
    Map.Entry<Long, ListedFile> fileAt(long offset) {
        return Objects.requireNonNull(byOffset.floorEntry(offset));
    }

    /**
     * Returns whether a file must be verified before this part of it is sent. A peer that asks again for a file that it
     * has received may have found a wrong checksum.
     */
    boolean mustVerify(ListedFile file, long offset, int bytes) {
        if (offset == 0 && sent.remove(file)) {
            verified.remove(file);
        }
        if (offset + bytes == file.length()) {
            sent.add(file);
        }
        return !verified.contains(file);
    }

    void verified(ListedFile file) {
        verified.add(file);
    }

    public Optional<String> damage() {
        return Optional.ofNullable(damage);
    }

    void damaged(String cause) {
        damage = cause;
    }
}

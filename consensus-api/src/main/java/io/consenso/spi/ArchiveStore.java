// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.spi;

import io.consenso.Bytes;
import java.io.Closeable;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/**
 * Stores the objects of an archive. Keys are relative paths of printable ASCII, separated by {@code /}. An object has a few
 * MiB at most, unless a single log entry is larger.
 *
 * <p>All methods are thread-safe and may block. Several processes may use the same objects at once. Once a call has
 * returned, all of them see its effect. A call that has thrown may still take effect.
 */
public interface ArchiveStore extends Closeable {
    /**
     * Returns the store at a location: the path of a directory, a {@code file:} URL, or a URL of a {@link Provider}, such as
     * {@code s3://bucket/prefix}. Does not use the store yet. The first write creates a directory, but not its parent.
     *
     * @throws IllegalArgumentException if the location is invalid, or its provider is missing
     */
    static ArchiveStore open(String location) {
        return ArchiveLocations.open(location);
    }

    /** Creates or replaces an object, atomically and durably. */
    void put(String key, Bytes content) throws IOException;

    /** Returns the content of an object, or empty if it does not exist. */
    Optional<Bytes> get(String key) throws IOException;

    /**
     * Returns the keys that begin with the prefix and sort after {@code after}, in order. Returns fewer than {@code countMax}
     * only at the end.
     */
    List<String> list(String prefix, String after, int countMax) throws IOException;

    /** Deletes an object, if it exists. */
    void delete(String key) throws IOException;

    @Override
    default void close() throws IOException {}

    /** Opens the stores of one scheme, such as {@code s3}. It is found with {@link java.util.ServiceLoader}. */
    interface Provider {
        /** Returns the scheme, without the colon. */
        String scheme();

        /** Returns the store without using the network. Throws {@link IllegalArgumentException} for an invalid location. */
        ArchiveStore open(String location);
    }
}

// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.internal.state.manifest;

import io.consenso.ForeignText;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/** Recognizes that a codec has failed because the JVM lacks memory, stack or a class. No migration corrects that. */
public final class MissingResource {
    private static final int CAUSES_MAX = 16;

    private MissingResource() {}

    /** Returns the cause and the remedy, if a missing resource has caused this failure on a row of the table. */
    public static Optional<String> explain(String table, Throwable failure) {
        return Stream.iterate(failure, Objects::nonNull, Throwable::getCause)
                .limit(CAUSES_MAX)
                .flatMap(cause -> remedy(cause).stream()
                        .map(remedy -> "the JVM lacks a resource for a codec of " + table + " ("
                                + ForeignText.quoted(cause.toString()) + "); " + remedy))
                .findFirst()
                // A codec that misreads a length, for example, also runs out of memory.
                .map(text -> text + ". If this build has changed that codec, start the former build instead");
    }

    private static Optional<String> remedy(Throwable cause) {
        if (cause instanceof OutOfMemoryError) {
            return Optional.of("give it more memory");
        } else if (cause instanceof StackOverflowError) {
            return Optional.of("give its threads a larger stack with -Xss");
        }
        return cause instanceof LinkageError
                ? Optional.of("check the class path, the modules of the JDK and the native libraries")
                : Optional.empty();
    }
}

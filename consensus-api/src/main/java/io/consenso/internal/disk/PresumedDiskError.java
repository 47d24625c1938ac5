// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.internal.disk;

import io.consenso.CodecException;
import io.consenso.ConsensusException;
import io.consenso.DiskState;
import java.io.FileNotFoundException;
import java.io.IOError;
import java.io.IOException;
import java.io.SyncFailedException;
import java.nio.file.FileSystemException;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Takes the place of an exception that an {@link IOException} has caused, if the state has no other way to report the errors
 * of its disk. The replica halts.
 */
public final class PresumedDiskError extends IOError {
    private static final long serialVersionUID = 1L;

    /** Causes may form a cycle. */
    private static final int CAUSES_MAX = 32;

    /** What parsers throw at bad input. These are names, because the libraries are optional. */
    private static final Set<String> OF_PARSERS = Set.of(
            "java.io.CharConversionException",
            "java.io.EOFException",
            "java.io.ObjectStreamException",
            "java.io.UnsupportedEncodingException",
            "java.io.UTFDataFormatException",
            "java.net.MalformedURLException",
            "java.nio.charset.CharacterCodingException",
            "java.util.InvalidPropertiesFormatException",
            "java.util.zip.ZipException",
            "com.fasterxml.jackson.core.JsonProcessingException",
            "com.google.gson.stream.MalformedJsonException",
            "com.google.protobuf.InvalidProtocolBufferException",
            "com.google.protobuf.TextFormat$ParseException",
            "com.squareup.moshi.JsonEncodingException");

    private final Exception thrown;

    public PresumedDiskError(Exception thrown) {
        super(thrown);
        this.thrown = thrown;
    }

    /** Returns whether the state overrides {@link DiskState#diskError}. A wrapper must give the same result. */
    public static boolean isReportedBy(DiskState files) {
        try {
            return files.getClass().getMethod("diskError").getDeclaringClass() != DiskState.class;
        } catch (NoSuchMethodException | NoClassDefFoundError _) {
            // Another method of the class may name a class of an optional library.
            return false;
        }
    }

    /**
     * Returns whether the disk may have caused the exception. An unknown kind of {@link IOException} may come from a
     * database, so it counts unless the application blames the input. A needless halt loses nothing, whereas a wrong
     * rejection makes the caller repeat a command that the other replicas have applied.
     */
    public static boolean isBehind(Throwable thrown) {
        Throwable cause = thrown;
        boolean blamesInput = false;
        for (int i = 0; i < CAUSES_MAX && cause != null; i++, cause = cause.getCause()) {
            if (cause instanceof ConsensusException.Rejected || cause instanceof CodecException) {
                return false;
            } else if (isOfFiles(cause) || (cause instanceof IOException && !blamesInput && !isOfParser(cause))) {
                return true;
            }
            blamesInput |= cause instanceof IllegalArgumentException;
        }
        return false;
    }

    /** Returns whether an {@link IOException} has caused the exception. A parser also throws one at a damaged file. */
    public static boolean mayBeBehind(Throwable thrown) {
        return Stream.iterate(thrown, Objects::nonNull, Throwable::getCause)
                .limit(CAUSES_MAX)
                .anyMatch(IOException.class::isInstance);
    }

    /** The JDK reports a full or broken disk with a plain {@link IOException}. */
    private static boolean isOfFiles(Throwable cause) {
        return cause.getClass() == IOException.class
                || cause instanceof FileSystemException
                || cause instanceof FileNotFoundException
                || cause instanceof SyncFailedException
                || cause instanceof IOError;
    }

    private static boolean isOfParser(Throwable cause) {
        for (Class<?> type = cause.getClass(); type != null; type = type.getSuperclass()) {
            if (OF_PARSERS.contains(type.getName())) {
                return true;
            }
        }
        return false;
    }

    public Exception thrown() {
        return thrown;
    }

    @Override
    public String getMessage() {
        return thrown + "; if its cause is bad input and not the disk, override DiskState.diskError()";
    }
}

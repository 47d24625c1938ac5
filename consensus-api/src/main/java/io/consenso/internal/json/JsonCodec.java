// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.internal.json;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.consenso.Bytes;
import io.consenso.Codec;
import io.consenso.CodecException;
import io.consenso.ForeignText;
import io.consenso.internal.codec.DescribedCodec;
import io.consenso.internal.codec.LegacyEncoding;
import io.consenso.internal.codec.StoredType;
import io.consenso.internal.json.EmptyFields.Field;
import java.io.IOException;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.PriorityBlockingQueue;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Converts between values and canonical JSON, with the writer and the reader of a library. An empty field is omitted
 * unless the value needs it to come back unchanged.
 */
public final class JsonCodec<T> implements Codec<T>, DescribedCodec {
    /** How deep objects and arrays may be nested. The limit keeps the result independent of the size of the stack. */
    public static final int DEPTH_MAX = 100;

    /** The writer begins a set with this character instead of a bracket. */
    public static final char SET_START = '<';

    /** How many values a codec decodes only to warn of a lossy constructor or serializer. */
    private static final int SAMPLES_MAX = 100;

    private static final Logger LOG = ForeignText.logger(Codec.class);

    private final Class<?> type;
    private final List<StoredType> types;
    private final Set<Class<?>> plainRecords;
    private final Writer<T> writer;
    private final Conversion<String, T> reader;
    private final AtomicInteger samples = new AtomicInteger();
    private final Set<String> warnings = ConcurrentHashMap.newKeySet();

    /** Writes a value as the only element of a list, because Jackson ignores the type arguments of a root. */
    @FunctionalInterface
    public interface Writer<T> {
        String write(List<T> value, EmptyFields empty) throws IOException;
    }

    /** Takes the result of {@link TypeCheck#check} as {@code plainRecords}. */
    public JsonCodec(
            Class<?> type,
            List<StoredType> types,
            Set<Class<?>> plainRecords,
            Writer<T> writer,
            Conversion<String, T> reader) {
        this.type = type;
        this.types = types;
        this.plainRecords = plainRecords;
        this.writer = writer;
        this.reader = reader;
    }

    @Override
    public String kind() {
        return "json";
    }

    @Override
    public List<StoredType> types() {
        return types;
    }

    @Override
    public Bytes encode(T value) {
        if (!type.isPrimitive() && !type.isInstance(value)) {
            throw new CodecException("the value is no " + type.getName());
        }
        try {
            var empty = new EmptyFields(plainRecords, Set.of());
            String text = write(value, empty);
            // Jackson writes these for a @JsonValue, but may not read them there.
            if (text.equals("null") || text.contains("\"NaN\"") || text.contains("Infinity\"")) {
                read(text);
            }
            List<Field> omitted = empty.found();
            boolean isChecked = (!omitted.isEmpty() || takeSample()) && !LegacyEncoding.isLookup();
            return Bytes.ofUtf8(isChecked && !comesBack(text, text) ? withNeededFields(value, text, omitted) : text);
        } catch (Exception | AssertionError e) {
            throw failure(e);
        }
    }

    private boolean takeSample() {
        return samples.get() < SAMPLES_MAX && samples.getAndIncrement() < SAMPLES_MAX;
    }

    /** Adds as few fields as possible, so that a field of a later build changes no bytes while it is empty. */
    private String withNeededFields(T value, String shortest, List<Field> omitted) throws IOException {
        Set<Field> kept = new HashSet<>(omitted);
        if (omitted.isEmpty() || !comesBack(write(value, kept), shortest)) {
            // A refusal would change the outcomes of an application that has always run this way.
            warn(
                    "a constructor, a getter or a serializer changes or refuses it. Let them keep the stored fields as they are");
            return shortest;
        } else if (LegacyEncoding.isActive()) {
            warn("a default replaces an empty field. This ends when the group has version 5 of the library");
            return shortest;
        }
        for (Field field : omitted) {
            kept.remove(field);
            if (kept.isEmpty() || !comesBack(write(value, kept), shortest)) {
                kept.add(field);
            }
        }
        LegacyEncoding.markDifference();
        return write(value, kept);
    }

    /** Compares the texts without empty fields, because a class may lack {@code equals}, or compare only an id. */
    private boolean comesBack(String text, String shortest) {
        try {
            return write(read(text), Set.of()).equals(shortest);
        } catch (Throwable thrown) {
            // A deserializer may be a stub that throws an Error. But the bytes must not depend on the resources of this
            // JVM.
            Throwable cause = thrown instanceof Error ? thrown : thrown.getCause();
            if (cause instanceof Error error
                    && (error instanceof VirtualMachineError || error instanceof LinkageError)) {
                throw error;
            }
            return false;
        }
    }

    private String write(T value, Set<Field> kept) throws IOException {
        return write(value, new EmptyFields(plainRecords, kept));
    }

    private String write(T value, EmptyFields empty) throws IOException {
        return CanonicalJson.ofOnlyElement(writer.write(List.of(value), empty));
    }

    private void warn(String reason) {
        if (warnings.add(reason)) {
            LOG.warn("A value of {} does not come back from JSON as it was, because {}", type.getName(), reason);
        }
    }

    @Override
    public T decode(Bytes bytes) {
        try {
            return read(UTF_8.newDecoder().decode(bytes.asByteBuffer()).toString());
        } catch (Exception | AssertionError e) {
            throw failure(e);
        }
    }

    private T read(String text) throws Exception {
        T value = reader.apply(text);
        if (value == null) {
            throw new CodecException("the value is null");
        }
        return value;
    }

    /** The writer calls this for each object and array. Refuses a container with an order that decoding cannot restore. */
    public static void requireStorableOrder(@Nullable Object container) {
        if ((container instanceof SortedSet<?> set && !isNatural(set.comparator()))
                || (container instanceof SortedMap<?, ?> map && !isNatural(map.comparator()))
                || container instanceof PriorityQueue
                || container instanceof PriorityBlockingQueue) {
            throw new CodecException("a priority queue, or a set or map with a comparator, would lose its order;"
                    + " use a List, or a plain copy if the order does not matter");
        }
    }

    private static boolean isNatural(@Nullable Comparator<?> order) {
        return order == null || order.equals(Comparator.naturalOrder());
    }

    /** Jackson wraps what a constructor throws. A lack of memory or of a class says nothing about the input. */
    private static CodecException failure(Throwable thrown) {
        Throwable cause = thrown.getCause();
        Throwable inner = (cause == null || thrown instanceof CodecException) ? thrown : cause;
        if (inner instanceof OutOfMemoryError || inner instanceof LinkageError) {
            throw (Error) inner;
        } else if (inner instanceof CodecException own) {
            return own;
        }
        return new CodecException(
                thrown instanceof Exception exception ? exception : new IllegalArgumentException(thrown));
    }
}

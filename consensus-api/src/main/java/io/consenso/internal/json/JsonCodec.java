// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.internal.json;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.consenso.Bytes;
import io.consenso.Codec;
import io.consenso.CodecException;
import io.consenso.internal.codec.DescribedCodec;
import io.consenso.internal.codec.StoredType;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.concurrent.PriorityBlockingQueue;
import org.jspecify.annotations.Nullable;

/** Converts between values and canonical JSON, with the writer and the reader of a library. */
public final class JsonCodec<T> implements Codec<T>, DescribedCodec {
    /** How deep objects and arrays may be nested. The limit keeps the result independent of the size of the stack. */
    public static final int DEPTH_MAX = 100;

    /** The writer begins a set with this character instead of a bracket. */
    public static final char SET_START = '<';

    private final Class<?> type;
    private final List<StoredType> types;
    private final Conversion<List<T>, String> writer;
    private final Conversion<String, T> reader;

    /** The writer gets the value as the only element of a list, because Jackson ignores the type arguments of a root. */
    public JsonCodec(
            Class<?> type, List<StoredType> types, Conversion<List<T>, String> writer, Conversion<String, T> reader) {
        this.type = type;
        this.types = types;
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
            String text = CanonicalJson.ofOnlyElement(writer.apply(List.of(value)));
            // Jackson writes these for a @JsonValue, but may not read them there.
            if (text.equals("null") || text.contains("\"NaN\"") || text.contains("Infinity\"")) {
                read(text);
            }
            return Bytes.ofUtf8(text);
        } catch (Exception | AssertionError e) {
            throw failure(e);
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

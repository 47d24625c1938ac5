// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.internal.json;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.consenso.Bytes;
import io.consenso.Codec;
import io.consenso.CodecException;
import java.util.List;

/** Converts between values and canonical JSON, with the writer and the reader of a library. */
public final class JsonCodec<T> implements Codec<T> {
    /** How deep objects and arrays may be nested. The limit keeps the result independent of the size of the stack. */
    public static final int DEPTH_MAX = 100;

    /** The writer begins a set with this character instead of a bracket. */
    public static final char SET_START = '<';

    private final Class<?> type;
    private final Conversion<List<T>, String> writer;
    private final Conversion<String, T> reader;

    /** The writer gets the value as the only element of a list, because Jackson ignores the type arguments of a root. */
    public JsonCodec(Class<?> type, Conversion<List<T>, String> writer, Conversion<String, T> reader) {
        this.type = type;
        this.writer = writer;
        this.reader = reader;
    }

    @Override
    public Bytes encode(T value) {
        if (!type.isPrimitive() && !type.isInstance(value)) {
            throw new CodecException("the value is no " + type.getName());
        }
        try {
            return Bytes.ofUtf8(CanonicalJson.ofOnlyElement(writer.apply(List.of(value))));
        } catch (Exception e) {
            throw failure(e);
        }
    }

    @Override
    public T decode(Bytes bytes) {
        try {
            T value =
                    reader.apply(UTF_8.newDecoder().decode(bytes.asByteBuffer()).toString());
            if (value == null) {
                throw new CodecException("the value is null");
            }
            return value;
        } catch (Exception e) {
            throw failure(e);
        }
    }

    private static CodecException failure(Exception thrown) {
        return thrown instanceof CodecException own ? own : new CodecException(thrown);
    }
}

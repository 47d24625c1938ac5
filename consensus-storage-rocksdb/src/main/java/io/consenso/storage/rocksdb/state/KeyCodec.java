// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.state;

import io.consenso.Bytes;
import io.consenso.Codec;
import io.consenso.storage.rocksdb.internal.state.rows.FieldEncoding;
import java.io.ByteArrayOutputStream;
import java.lang.invoke.MethodType;
import java.lang.reflect.AccessibleObject;
import java.lang.reflect.Constructor;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.RecordComponent;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.time.DateTimeException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Encodes a record or a single value as its {@linkplain FieldEncoding fields} in a row. No key is a prefix of another. */
final class KeyCodec<K> implements Codec<K> {
    private final Class<K> type;
    private final List<FieldEncoding> fields = new ArrayList<>();

    // Only of a record.
    private final List<Method> accessors = new ArrayList<>();
    private final @Nullable Constructor<K> constructor;

    /** @param outer the records that contain this type */
    private KeyCodec(Class<K> type, List<Class<?>> outer) {
        this.type = type;
        if (!type.isRecord()) {
            fields.add(fieldOf(type, outer));
            constructor = null;
            return;
        }
        List<Class<?>> path = new ArrayList<>(outer);
        path.add(type);
        for (RecordComponent component : type.getRecordComponents()) {
            fields.add(fieldOf(boxed(component.getType()), path));
            accessors.add(accessible(component.getAccessor()));
        }
        try {
            constructor = accessible(type.getDeclaredConstructor(
                    accessors.stream().map(Method::getReturnType).toArray(Class<?>[]::new)));
        } catch (NoSuchMethodException e) {
            throw new IllegalArgumentException(type.getName() + " has no canonical constructor", e);
        }
    }

    /** Throws {@link IllegalArgumentException} if the type cannot be a key. */
    static <K> KeyCodec<K> of(Class<K> type) {
        return new KeyCodec<>(boxed(type), List.of());
    }

    @SuppressWarnings("unchecked") // long.class is a Class<Long>
    private static <T> Class<T> boxed(Class<T> type) {
        return (Class<T>) MethodType.methodType(type).wrap().returnType();
    }

    private <T extends AccessibleObject> T accessible(T member) {
        if (!member.trySetAccessible()) {
            throw new IllegalArgumentException("the module of " + type.getName() + " must open its package");
        }
        return member;
    }

    private static FieldEncoding fieldOf(Class<?> type, List<Class<?>> outer) {
        if (type.isRecord() && !outer.contains(type)) {
            KeyCodec<?> inner = new KeyCodec<>(type, outer);
            return new FieldEncoding(type, "(" + inner.shape() + ")", inner::write, inner::read);
        }
        FieldEncoding field = KeyField.find(type);
        if (field == null) {
            throw new IllegalArgumentException(type.getName() + " cannot be part of a key; use boolean, byte, short,"
                    + " int, long, double, String, Bytes, UUID, Instant, LocalDate, an enum, or a record of these");
        }
        return field;
    }

    /** Names the encodings of the fields. It does not depend on the names in the application. */
    String shape() {
        return fields.stream().map(FieldEncoding::shape).collect(Collectors.joining(","));
    }

    /**
     * Lists the fields, and those of inner records in their place: {@code String queue, Enum state=READY=DONE}. The only
     * field of a key that is no record has the name {@code key}.
     */
    String layout() {
        return layout(type, "");
    }

    private static String layout(Class<?> type, String path) {
        if (type.isRecord()) {
            return Stream.of(type.getRecordComponents())
                    .map(field -> layout(boxed(field.getType()), (path.isEmpty() ? "" : path + ".") + field.getName()))
                    .filter(inner -> !inner.isEmpty())
                    .collect(Collectors.joining(", "));
        }
        String constants = type.isEnum()
                ? Stream.of(type.getEnumConstants())
                        .map(constant -> "=" + KeyField.storedName((Enum<?>) constant))
                        .collect(Collectors.joining())
                : "";
        return fieldOf(type, List.of()).shape() + " " + (path.isEmpty() ? "key" : path) + constants;
    }

    int fieldCount() {
        return fields.size();
    }

    @Override
    public Bytes encode(K key) {
        var out = new ByteArrayOutputStream();
        write(key, out);
        return Bytes.wrap(out.toByteArray());
    }

    private void write(Object key, ByteArrayOutputStream out) {
        for (int i = 0; i < fields.size(); i++) {
            writeField(i, valueOf(key, i), out);
        }
    }

    private @Nullable Object valueOf(Object key, int position) {
        try {
            return constructor == null ? key : accessors.get(position).invoke(key);
        } catch (ReflectiveOperationException e) {
            throw failure(e);
        }
    }

    /** Returns the values of all fields if the only value is a whole key, and otherwise the values themselves. */
    List<Object> spread(Object first, Object[] more) {
        List<Object> values = new ArrayList<>();
        if (more.length == 0 && type.isInstance(first)) {
            for (int i = 0; i < fields.size(); i++) {
                values.add(Objects.requireNonNull(valueOf(first, i), "a field of the key is null"));
            }
        } else {
            values.add(first);
            values.addAll(Arrays.asList(more));
        }
        return values;
    }

    /** Writes the field with this position. Throws {@link IllegalArgumentException} if the value does not fit it. */
    void writeField(int position, @Nullable Object value, ByteArrayOutputStream out) {
        if (position >= fields.size()) {
            throw new IllegalArgumentException(
                    "a key of the type " + type.getSimpleName() + " has no field number " + (position + 1));
        }
        FieldEncoding field = fields.get(position);
        if (field.type() == Long.class && value instanceof Integer number) {
            field.writer().accept(number.longValue(), out);
        } else if (value != null && field.type().isInstance(value)) {
            field.writer().accept(value, out);
        } else {
            String name = constructor == null
                    ? "the key"
                    : type.getSimpleName() + "." + accessors.get(position).getName();
            throw new IllegalArgumentException(name + " needs a value of the type "
                    + field.type().getSimpleName() + ", not "
                    + (value == null ? "null" : value.getClass().getSimpleName()));
        }
    }

    /** Returns whether the field with this position is a text or bytes. */
    boolean hasEnd(int position) {
        return position >= 0 && fields.get(position).hasEnd();
    }

    @Override
    public K decode(Bytes bytes) {
        ByteBuffer in = bytes.asByteBuffer();
        try {
            K key = read(in);
            if (in.hasRemaining()) {
                throw new IllegalArgumentException("the key is too long for the type " + type.getSimpleName());
            }
            return key;
        } catch (BufferUnderflowException | DateTimeException | ArithmeticException e) {
            throw new IllegalArgumentException("the key is not of the type " + type.getSimpleName(), e);
        }
    }

    private K read(ByteBuffer in) {
        Object[] values = new Object[fields.size()];
        for (int i = 0; i < values.length; i++) {
            values[i] = fields.get(i).reader().apply(in);
        }
        try {
            return constructor == null ? type.cast(values[0]) : constructor.newInstance(values);
        } catch (ReflectiveOperationException e) {
            throw failure(e);
        }
    }

    /** An error such as a lack of memory must stay one, because it would not occur on all replicas. */
    private IllegalArgumentException failure(ReflectiveOperationException e) {
        Throwable cause = e instanceof InvocationTargetException ? e.getCause() : e;
        if (cause instanceof Error error) {
            throw error;
        }
        return new IllegalArgumentException("the key " + type.getSimpleName() + " threw " + cause, cause);
    }
}

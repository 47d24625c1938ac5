// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.coordination.wire;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import io.consenso.Bytes;
import io.consenso.ForeignText;
import io.consenso.engine.EngineFactory;
import io.consenso.spi.Frame;
import io.consenso.spi.MalformedFrameException;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Encodes the messages of one algorithm, which are records.
 *
 * <p>A frame is the number of the record, counted from 0 in the order in which the codec was given them, followed by
 * the record's components. Values are encoded as in Protocol Buffers, but without field numbers. Enum constants are
 * encoded as their ordinals; a list or a map begins with its size. A frame is malformed if the constructor of a record
 * throws {@link IllegalArgumentException}, so the constructors check the values.
 *
 * <p>To change a message, write a new record, add it at the end of the list, and keep the old one. A peer that does not
 * know the new record drops its frames.
 *
 * @param <M> the type of all these messages
 */
public final class RecordCodec<M extends Message> implements EngineFactory.Codec<M> {
    private final List<Class<? extends M>> records;

    /** Creates a codec for these records. */
    public RecordCodec(List<Class<? extends M>> records) {
        this.records = List.copyOf(records);
    }

    /** Returns the records in the order of their numbers. */
    List<Class<? extends M>> records() {
        return records;
    }

    @Override
    public Frame encode(M message) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        CodedOutputStream out = CodedOutputStream.newInstance(bytes);
        try {
            out.writeUInt32NoTag(records.indexOf(message.getClass()));
            write(out, message);
            out.flush();
        } catch (IOException e) {
            throw new UncheckedIOException("writing to memory failed", e);
        }
        return Frame.of(Bytes.wrap(bytes.toByteArray()));
    }

    @Override
    public M decode(Bytes frame) throws MalformedFrameException {
        CodedInputStream in = CodedInputStream.newInstance(frame.asByteBuffer());
        try {
            Class<? extends M> record = oneOf(records, in.readUInt32());
            M message = record.cast(read(in, record));
            if (!in.isAtEnd()) {
                throw new IllegalArgumentException("there are bytes after the message");
            }
            return message;
        } catch (IOException | IllegalArgumentException e) {
            throw new MalformedFrameException("not a message of this algorithm: " + ForeignText.reason(e), e);
        }
    }

    /** Returns {@link Message#describe} of the message in the frame, or {@code "Malformed"}. */
    public String describe(Bytes frame) {
        try {
            return decode(frame).describe();
        } catch (MalformedFrameException _) {
            return "Malformed";
        }
    }

    private static void write(CodedOutputStream out, Object value) throws IOException {
        switch (value) {
            case Long number -> out.writeUInt64NoTag(number);
            case Integer number -> out.writeUInt32NoTag(number);
            case Boolean flag -> out.writeBoolNoTag(flag);
            case Enum<?> constant ->
                out.writeUInt32NoTag(constants(constant.getDeclaringClass()).indexOf(constant));
            case String text -> out.writeStringNoTag(text);
            case Bytes bytes -> out.writeByteArrayNoTag(bytes.toArray());
            case Optional<?> optional -> writeAll(out, optional.stream().toList());
            case List<?> list -> writeAll(out, list);
            case Map<?, ?> map -> {
                writeAll(out, List.copyOf(map.keySet()));
                for (Object each : map.values()) {
                    write(out, each);
                }
            }
            default -> {
                for (Object component : RecordType.of(value.getClass()).values(value)) {
                    write(out, component);
                }
            }
        }
    }

    private static void writeAll(CodedOutputStream out, List<?> values) throws IOException {
        out.writeUInt32NoTag(values.size());
        for (Object value : values) {
            write(out, value);
        }
    }

    private static Object read(CodedInputStream in, Type type) throws IOException {
        if (type == long.class) {
            return in.readUInt64();
        } else if (type == int.class) {
            return in.readUInt32();
        } else if (type == boolean.class) {
            return in.readBool();
        } else if (type == String.class) {
            return in.readStringRequireUtf8();
        } else if (type == Bytes.class) {
            return Bytes.wrap(in.readByteArray());
        } else if (type instanceof ParameterizedType generic) {
            return readGeneric(in, (Class<?>) generic.getRawType(), generic.getActualTypeArguments());
        }
        Class<?> simple = (Class<?>) type;
        if (simple.isEnum()) {
            return oneOf(constants(simple), in.readUInt32());
        }
        RecordType record = RecordType.of(simple);
        List<Object> components = new ArrayList<>();
        for (Type component : record.componentTypes()) {
            components.add(read(in, component));
        }
        return record.create(components);
    }

    private static Object readGeneric(CodedInputStream in, Class<?> type, Type[] arguments) throws IOException {
        List<Object> values = new ArrayList<>();
        for (int left = in.readUInt32(); left != 0; left--) {
            values.add(read(in, arguments[0]));
        }
        if (type == List.class) {
            return values;
        } else if (type == Optional.class && values.size() <= 1) {
            return values.stream().findFirst();
        } else if (type == Map.class && Set.copyOf(values).size() == values.size()) {
            Map<Object, Object> map = new LinkedHashMap<>();
            for (Object key : values) {
                map.put(key, read(in, arguments[1]));
            }
            return map;
        }
        throw new IllegalArgumentException(values + " cannot be read as " + type.getSimpleName());
    }

    private static List<Object> constants(Class<?> type) {
        return List.of(type.getEnumConstants());
    }

    private static <T> T oneOf(List<T> choices, int number) {
        if (number < 0 || number >= choices.size()) {
            throw new IllegalArgumentException("no choice has the number " + number);
        }
        return choices.get(number);
    }
}

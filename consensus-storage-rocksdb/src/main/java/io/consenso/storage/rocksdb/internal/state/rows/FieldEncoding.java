// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.internal.state.rows;

import io.consenso.Bytes;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.LocalDate;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.LongFunction;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Encodes one field of a key. The unsigned order of the encodings is that of the values, and none is a prefix of another.
 * Users store these bytes, so they never change.
 *
 * @param type a wrapper in place of a primitive type
 * @param shape names the encoding
 */
public record FieldEncoding(
        Class<?> type, String shape, BiConsumer<Object, ByteArrayOutputStream> writer, Function<ByteBuffer, ?> reader) {
    /** A text or bytes end with 0 and 1. A 0 within them is followed by 255. */
    public static final int END_BYTES = 2;

    public static final int ENUM_BYTES = 4;

    private static final Map<Class<?>, FieldEncoding> BY_TYPE = Map.ofEntries(
            entry(number(Boolean.class, 1, value -> value ? 1 : 0, stored -> stored != 0)),
            entry(number(Byte.class, 1, Byte::longValue, stored -> (byte) stored)),
            entry(number(Short.class, 2, Short::longValue, stored -> (short) stored)),
            entry(number(Integer.class, 4, Integer::longValue, stored -> (int) stored)),
            entry(number(Long.class, 8, Long::longValue, stored -> stored)),
            entry(number(
                    Double.class,
                    8,
                    value -> reverseIfNegative(Double.doubleToLongBits(value)),
                    stored -> Double.longBitsToDouble(reverseIfNegative(stored)))),
            entry(number(LocalDate.class, 8, LocalDate::toEpochDay, LocalDate::ofEpochDay)),
            entry(of(
                    Instant.class,
                    (value, out) -> {
                        writeSigned(value.getEpochSecond(), 8, out);
                        writeSigned(value.getNano(), 4, out);
                    },
                    in -> Instant.ofEpochSecond(readSigned(in, 8), readSigned(in, 4)))),
            entry(of(
                    UUID.class,
                    (value, out) -> {
                        out.writeBytes(
                                Bytes.ofLong(value.getMostSignificantBits()).toArray());
                        out.writeBytes(
                                Bytes.ofLong(value.getLeastSignificantBits()).toArray());
                    },
                    in -> new UUID(in.getLong(), in.getLong()))),
            entry(of(String.class, FieldEncoding::writeText, FieldEncoding::readText)),
            entry(of(Bytes.class, FieldEncoding::writeBytes, FieldEncoding::readBytes)));

    /** Returns null if the type is a record or an enum, or cannot be a field. */
    public static @Nullable FieldEncoding find(Class<?> type) {
        return BY_TYPE.get(type);
    }

    /** Returns the encoding with this shape, unless it is that of an enum. */
    public static Optional<FieldEncoding> withShape(String shape) {
        return BY_TYPE.values().stream()
                .filter(field -> field.shape.equals(shape))
                .findFirst();
    }

    /** Returns whether the values have any length, and so end with {@link #END_BYTES}. */
    public boolean hasEnd() {
        return type == String.class || type == Bytes.class;
    }

    private static Map.Entry<Class<?>, FieldEncoding> entry(FieldEncoding field) {
        return Map.entry(field.type, field);
    }

    private static <T> FieldEncoding of(
            Class<T> type, BiConsumer<T, ByteArrayOutputStream> writer, Function<ByteBuffer, T> reader) {
        return new FieldEncoding(
                type, type.getSimpleName(), (value, out) -> writer.accept(type.cast(value), out), reader);
    }

    private static <T> FieldEncoding number(
            Class<T> type, int bytes, ToLongFunction<T> toLong, LongFunction<T> fromLong) {
        return of(
                type,
                (value, out) -> writeSigned(toLong.applyAsLong(value), bytes, out),
                in -> fromLong.apply(readSigned(in, bytes)));
    }

    /** Writes the position and a hash of the name, so that a key is never read as another constant. */
    public static void writeConstant(int position, List<String> names, ByteArrayOutputStream out) {
        writeSigned(position, 2, out);
        writeSigned((short) names.get(position).hashCode(), 2, out);
    }

    /** Returns the encoding of an enum whose constants are stored with these names. */
    @SuppressWarnings("EnumOrdinal") // it is the order of the constants
    public static FieldEncoding ofEnum(Class<?> type, List<String> names) {
        Object[] constants = type.getEnumConstants();
        return new FieldEncoding(
                type, "Enum", (value, out) -> writeConstant(((Enum<?>) value).ordinal(), names, out), in -> {
                    int position = (int) readSigned(in, 2);
                    long hash = readSigned(in, 2);
                    if (position < 0
                            || position >= constants.length
                            || hash != (short) names.get(position).hashCode()) {
                        throw new IllegalArgumentException(
                                "a key has another constant at position " + position + " of " + type.getName()
                                        + "; add constants only at the end, and give a renamed one a @KeyName");
                    }
                    return constants[position];
                });
    }

    private static long reverseIfNegative(long bits) {
        return bits < 0 ? bits ^ Long.MAX_VALUE : bits;
    }

    private static void writeSigned(long number, int bytes, ByteArrayOutputStream out) {
        for (int i = bytes - 1; i >= 0; i--) {
            out.write((int) (number >> (i * Byte.SIZE)) ^ (i == bytes - 1 ? 0x80 : 0));
        }
    }

    private static long readSigned(ByteBuffer in, int bytes) {
        long number = (byte) (in.get() ^ 0x80);
        for (int i = 1; i < bytes; i++) {
            number = (number << Byte.SIZE) | Byte.toUnsignedInt(in.get());
        }
        return number;
    }

    /** Encodes each char alone (CESU-8). UTF-8 would lose single surrogates, and sort pairs unlike {@link String}. */
    private static void writeText(String text, ByteArrayOutputStream out) {
        // Each call of the stream takes a lock, so write the ASCII characters at the start in one piece.
        int plain = 0;
        while (plain < text.length() && text.charAt(plain) > 0 && text.charAt(plain) < 0x80) {
            plain++;
        }
        out.write(text.getBytes(StandardCharsets.ISO_8859_1), 0, plain);
        for (int i = plain; i < text.length(); i++) {
            char next = text.charAt(i);
            if (next < 0x80) {
                writeEscaped(next, out);
                continue;
            }
            if (next < 0x800) {
                out.write(0xC0 | (next >> 6));
            } else {
                out.write(0xE0 | (next >> 12));
                out.write(0x80 | ((next >> 6) & 0x3F));
            }
            out.write(0x80 | (next & 0x3F));
        }
        writeEnd(out);
    }

    private static String readText(ByteBuffer in) {
        var text = new StringBuilder();
        for (int next = readEscaped(in); next >= 0; next = readEscaped(in)) {
            if (next >= 0xE0) {
                next = ((next & 0x0F) << 12) | ((in.get() & 0x3F) << 6) | (in.get() & 0x3F);
            } else if (next >= 0x80) {
                next = ((next & 0x1F) << 6) | (in.get() & 0x3F);
            }
            text.append((char) next);
        }
        return text.toString();
    }

    private static void writeBytes(Bytes bytes, ByteArrayOutputStream out) {
        for (int i = 0; i < bytes.length(); i++) {
            writeEscaped(bytes.get(i), out);
        }
        writeEnd(out);
    }

    private static Bytes readBytes(ByteBuffer in) {
        var bytes = new ByteArrayOutputStream();
        for (int next = readEscaped(in); next >= 0; next = readEscaped(in)) {
            bytes.write(next);
        }
        return Bytes.wrap(bytes.toByteArray());
    }

    private static void writeEscaped(int next, ByteArrayOutputStream out) {
        out.write(next);
        if (next == 0) {
            out.write(0xFF);
        }
    }

    private static void writeEnd(ByteArrayOutputStream out) {
        out.write(0);
        out.write(1);
    }

    /** Returns -1 at the end. */
    private static int readEscaped(ByteBuffer in) {
        int next = Byte.toUnsignedInt(in.get());
        if (next != 0) {
            return next;
        }
        return switch (in.get()) {
            case 1 -> -1;
            case (byte) 0xFF -> 0;
            default -> throw new IllegalArgumentException("a field of a key has an invalid end");
        };
    }
}

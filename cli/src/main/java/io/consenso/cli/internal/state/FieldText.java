// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.cli.internal.state;

import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import com.google.gson.JsonPrimitive;
import io.consenso.Bytes;
import io.consenso.ForeignText;
import io.consenso.Words;
import io.consenso.storage.rocksdb.internal.state.rows.FieldEncoding;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.Charset;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDate;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Converts one field of a key between its stored bytes and its text.
 *
 * @param shape the name of a {@link FieldEncoding}
 * @param constants those of an enum, as far as they are known
 * @param isWholeKey whether a codec has written the field, in place of a {@link FieldEncoding}
 */
record FieldText(String name, String shape, List<String> constants, boolean isWholeKey) {
    private static final String HEX = "0x";

    /** Matches a text that could be taken for an option, a file of arguments, stored bytes or several fields. */
    private static final Pattern AMBIGUOUS = Pattern.compile("^$|^([-@]|0x|raw:)|[,\"\\\\\\p{Z}]");

    /** Reads a part of a layout, such as {@code Enum state=READY=DONE}. */
    static FieldText ofLayout(String part) {
        List<String> words = List.of(part.split("[ =]", -1));
        return new FieldText(words.get(1), words.get(0), words.subList(2, words.size()), false);
    }

    static FieldText ofCodec(String codec) {
        String shape =
                Map.of("utf8", "String", "json", "String", "long", "Long").getOrDefault(codec, "Bytes");
        return new FieldText("key", shape, List.of(), true);
    }

    /** Consumes the field. Throws an unchecked exception if the bytes are no such field. */
    String format(ByteBuffer in) {
        if (shape.equals("Enum")) {
            Bytes stored = take(in, FieldEncoding.ENUM_BYTES);
            return IntStream.range(0, constants.size())
                    .filter(i -> constant(i).equals(stored))
                    .mapToObj(constants::get)
                    .findFirst()
                    .orElseGet(() -> hex(stored));
        }
        Object value = isWholeKey
                ? decodeWhole(take(in, in.remaining()))
                : encoding().reader().apply(in);
        if (value instanceof Bytes bytes) {
            String text = bytes.toUtf8();
            return isVisible(text) && Bytes.ofUtf8(text).equals(bytes) ? word(text) : hex(bytes);
        }
        return value instanceof String text ? word(text) : value.toString();
    }

    private Object decodeWhole(Bytes key) {
        return switch (shape) {
            case "String" -> key.toUtf8();
            case "Long" -> key.toLong();
            default -> key;
        };
    }

    private static Bytes take(ByteBuffer in, int length) {
        byte[] bytes = new byte[length];
        in.get(bytes);
        return Bytes.wrap(bytes);
    }

    private static String hex(Bytes bytes) {
        return HEX + HexFormat.of().formatHex(bytes.toArray());
    }

    /** Returns the text itself if it can be typed so, and otherwise a string of JSON. */
    private static String word(String text) {
        // The commands refuse an argument with the replacement character.
        boolean fitsLocale = text.indexOf(0xFFFD) < 0
                && Charset.defaultCharset().newEncoder().canEncode(text);
        if (fitsLocale && isVisible(text) && !AMBIGUOUS.matcher(text).find()) {
            return text;
        }
        return ForeignText.line(new JsonPrimitive(text).toString(), Integer.MAX_VALUE)
                .chars()
                .mapToObj(unit -> fitsLocale || unit < 0x80
                        ? String.valueOf((char) unit)
                        : "\\u" + HexFormat.of().toHexDigits((char) unit))
                .collect(Collectors.joining());
    }

    private static boolean isVisible(String text) {
        return ForeignText.line(text, Integer.MAX_VALUE).equals(text);
    }

    /**
     * Returns the stored bytes for a text. Throws {@link IllegalArgumentException} if it does not fit the field.
     *
     * @param isStart whether a text or bytes may go on
     */
    Bytes parse(String word, boolean isStart) {
        Object value;
        try {
            value = valueOf(word);
        } catch (IllegalArgumentException | DateTimeException | JsonParseException e) {
            throw new IllegalArgumentException(ForeignText.quoted(word) + " does not fit the field (" + this + ")", e);
        }
        if (isWholeKey || shape.equals("Enum")) {
            return value instanceof String text
                    ? Bytes.ofUtf8(text)
                    : value instanceof Long number ? Bytes.ofLong(number) : (Bytes) value;
        }
        var out = new ByteArrayOutputStream();
        encoding().writer().accept(value, out);
        return Bytes.wrap(
                out.toByteArray(), 0, out.size() - (isStart && encoding().hasEnd() ? FieldEncoding.END_BYTES : 0));
    }

    private Object valueOf(String word) {
        String text = word.startsWith("\"") ? JsonParser.parseString(word).getAsString() : word;
        return switch (shape) {
            case "Boolean" -> Words.isOn(text);
            case "Byte" -> Byte.valueOf(text);
            case "Short" -> Short.valueOf(text);
            case "Integer" -> Integer.valueOf(text);
            case "Long" -> Long.valueOf(text);
            case "Double" -> Double.valueOf(text);
            case "LocalDate" -> LocalDate.parse(text);
            case "Instant" -> Instant.parse(text);
            case "UUID" -> UUID.fromString(text);
            case "Enum" -> text.matches("0x\\p{XDigit}{8}") ? parseHex(text) : constant(constants.indexOf(text));
            case "Bytes" -> word.startsWith(HEX) ? parseHex(word) : Bytes.ofUtf8(text);
            default -> text;
        };
    }

    private static Bytes parseHex(String word) {
        return Bytes.wrap(HexFormat.of().parseHex(word.substring(HEX.length())));
    }

    private Bytes constant(int position) {
        if (position < 0) {
            throw new IllegalArgumentException("no such constant");
        }
        var out = new ByteArrayOutputStream();
        FieldEncoding.writeConstant(position, constants, out);
        return Bytes.wrap(out.toByteArray());
    }

    private FieldEncoding encoding() {
        return FieldEncoding.withShape(shape)
                .orElseThrow(() ->
                        new IllegalArgumentException("a key has the unknown type " + shape + "; use a newer build"));
    }

    @Override
    public String toString() {
        return (constants.isEmpty() ? shape : String.join("|", constants)) + " " + name;
    }
}

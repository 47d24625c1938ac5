// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.internal.json;

import io.consenso.CodecException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** {@link CanonicalJson} as release 0.6 has it. Never change it: it defines the bytes that applications have stored. */
final class ReleasedJson {
    private static final String ESCAPED = "\"\\\b\f\n\r\t";
    private static final String ESCAPES = "\"\\bfnrt";

    private final String text;
    private int position;

    private ReleasedJson(String text) {
        this.text = text;
    }

    /** Returns the canonical text of the only element of an array. Sets begin with {@link JsonCodec#SET_START}. */
    static String ofOnlyElement(String array) {
        ReleasedJson json = new ReleasedJson(array);
        json.expect('[');
        String element = json.value(0);
        json.expect(']');
        return element;
    }

    private String value(int depth) {
        if (skip('{')) {
            return object(deeper(depth));
        } else if (skip('[')) {
            return array(deeper(depth), false);
        } else if (skip(JsonCodec.SET_START)) {
            return array(deeper(depth), true);
        }
        return peek() == '"' ? quote(new StringBuilder(), string()).toString() : literal();
    }

    private static int deeper(int depth) {
        if (depth == JsonCodec.DEPTH_MAX) {
            throw new CodecException("values are nested more than " + JsonCodec.DEPTH_MAX + " deep");
        }
        return depth + 1;
    }

    private String object(int depth) {
        Map<String, String> members = new TreeMap<>();
        while (!skip('}')) {
            if (!members.isEmpty()) {
                expect(',');
            }
            String name = string();
            requireReadable(name);
            expect(':');
            if (members.put(name, value(depth)) != null) {
                throw new CodecException("two fields or keys have the same stored name");
            }
        }
        StringBuilder out = new StringBuilder("{");
        members.forEach((name, value) -> {
            if (out.length() > 1) {
                out.append(',');
            }
            quote(out, name).append(':').append(value);
        });
        return out.append('}').toString();
    }

    /** Jackson reads an unpaired surrogate only in a value. */
    private static void requireReadable(String name) {
        for (int i = 0; i < name.length(); i = name.offsetByCodePoints(i, 1)) {
            if (isSurrogate(name.codePointAt(i))) {
                throw new CodecException("a key of a map has an unpaired surrogate");
            }
        }
    }

    private String array(int depth, boolean isSet) {
        List<String> elements = new ArrayList<>();
        while (!skip(']')) {
            if (!elements.isEmpty()) {
                expect(',');
            }
            elements.add(value(depth));
        }
        if (isSet) {
            Collections.sort(elements);
        }
        return '[' + String.join(",", elements) + ']';
    }

    private String literal() {
        int start = position;
        while (text.charAt(position) > ' ' && ",]}".indexOf(text.charAt(position)) < 0) {
            position++;
        }
        if (position == start) {
            throw malformed();
        }
        return text.substring(start, position);
    }

    private String string() {
        expect('"');
        StringBuilder out = new StringBuilder();
        for (char next = text.charAt(position++); next != '"'; next = text.charAt(position++)) {
            out.append(next == '\\' ? unescape() : next);
        }
        return out.toString();
    }

    private char unescape() {
        char kind = text.charAt(position++);
        if (kind == 'u') {
            position += 4;
            return (char) HexFormat.fromHexDigits(text, position - 4, position);
        }
        int known = ESCAPES.indexOf(kind);
        return known < 0 ? kind : ESCAPED.charAt(known);
    }

    private static StringBuilder quote(StringBuilder out, String string) {
        out.append('"');
        for (int i = 0; i < string.length(); ) {
            int point = string.codePointAt(i);
            i += Character.charCount(point);
            if (point >= ' ' && point != '"' && point != '\\' && !isSurrogate(point)) {
                out.appendCodePoint(point);
            } else if (ESCAPED.indexOf(point) >= 0) {
                out.append('\\').append(ESCAPES.charAt(ESCAPED.indexOf(point)));
            } else {
                out.append("\\u").append(HexFormat.of().toHexDigits((char) point));
            }
        }
        return out.append('"');
    }

    private static boolean isSurrogate(int point) {
        return point >= Character.MIN_SURROGATE && point <= Character.MAX_SURROGATE;
    }

    private char peek() {
        while (text.charAt(position) <= ' ') {
            position++;
        }
        return text.charAt(position);
    }

    private boolean skip(char expected) {
        if (peek() != expected) {
            return false;
        }
        position++;
        return true;
    }

    private void expect(char expected) {
        if (!skip(expected)) {
            throw malformed();
        }
    }

    private static CodecException malformed() {
        return new CodecException("a serializer wrote no valid JSON");
    }
}

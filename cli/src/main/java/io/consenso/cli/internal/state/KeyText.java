// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.cli.internal.state;

import io.consenso.Bytes;
import io.consenso.ForeignText;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Converts keys between their stored bytes and one argument of the command line, in which commas separate the fields.
 * Each printed key parses to the same bytes.
 */
public final class KeyText {
    /** For the names of timers. */
    public static final KeyText TEXT = of("utf8", "");

    private static final String RAW = "raw:";
    private static final Pattern FIELD = Pattern.compile("\\G(\"(?:[^\"\\\\]++|\\\\.)*+\"|(?!\")[^,]*+),");

    private final List<FieldText> fields;

    private KeyText(List<FieldText> fields) {
        this.fields = fields;
    }

    /** Takes the names of the manifest. The codec counts only if the layout is empty. */
    public static KeyText of(String codec, String layout) {
        return new KeyText(
                layout.isEmpty()
                        ? List.of(FieldText.ofCodec(codec))
                        : Stream.of(layout.split(", ", -1))
                                .map(FieldText::ofLayout)
                                .toList());
    }

    public String format(Bytes key) {
        return format(key, true);
    }

    private String format(Bytes stored, boolean isWhole) {
        ByteBuffer in = stored.asByteBuffer();
        try {
            String text = fields.stream().map(field -> field.format(in)).collect(Collectors.joining(","));
            if (parse(text).equals(isWhole ? stored : stored.slice(0, stored.length() - in.remaining()))) {
                return text;
            }
        } catch (RuntimeException _) {
            // Commands can write with other codecs than the declared ones. Such a key is shown as it is stored.
        }
        return RAW + HexFormat.of().formatHex(stored.toArray());
    }

    /** Formats the key with which an entry of an index begins. */
    String formatStart(Bytes entry) {
        return format(entry, false);
    }

    /** Parses a whole key. Like the other parsers, throws {@link IllegalArgumentException} if the text does not fit. */
    public Bytes parse(String text) {
        List<String> words = split(text);
        if (words.size() < fields.size() && !text.startsWith(RAW)) {
            throw new IllegalArgumentException(ForeignText.quoted(text) + " lacks fields of the key (" + this
                    + "); separate them with commas, or use scan --prefix");
        }
        return encode(text, words, false);
    }

    /** Parses the first fields of a key. A text in the last one may go on, unless a comma follows it. */
    public Bytes parseStart(String text) {
        List<String> words = split(text);
        boolean isClosed = words.getLast().isEmpty();
        return encode(text, isClosed ? words.subList(0, words.size() - 1) : words, !isClosed);
    }

    /** The last field takes the rest, with its commas. */
    private List<String> split(String text) {
        List<String> words = new ArrayList<>();
        Matcher field = FIELD.matcher(text);
        int end = 0;
        while (words.size() < fields.size() - 1 && field.find()) {
            words.add(field.group(1));
            end = field.end();
        }
        words.add(text.substring(end));
        return words;
    }

    private Bytes encode(String text, List<String> words, boolean isStart) {
        if (text.startsWith(RAW)) {
            return FieldText.ofCodec("bytes").parse("0x" + text.substring(RAW.length()), false);
        }
        return Bytes.concat(IntStream.range(0, words.size())
                .mapToObj(i -> fields.get(i).parse(words.get(i), isStart && i == words.size() - 1))
                .toList());
    }

    /** Returns the types and names of the fields. */
    @Override
    public String toString() {
        return fields.stream().map(FieldText::toString).collect(Collectors.joining(", "));
    }
}

// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.kv.internal.request;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.consenso.Bytes;
import io.consenso.examples.kv.internal.store.Refusal;
import java.util.List;

/**
 * A request of a client.
 *
 * @param words the name of the command and its arguments; never empty
 */
public record Request(List<Bytes> words) {
    /** No keyword is longer, and errors repeat no more of a word. */
    public static final int TEXT_LENGTH_MAX = 128;

    public Request {
        words = List.copyOf(words);
    }

    /** Returns the name of the command in capitals. */
    public String name() {
        return upper(0);
    }

    public Bytes word(int position) {
        return words.get(position);
    }

    /** Returns the start of a word, with ASCII letters in capitals. */
    public String upper(int position) {
        byte[] text = start(position);
        for (int i = 0; i < text.length; i++) {
            text[i] = text[i] >= 'a' && text[i] <= 'z' ? (byte) (text[i] - 'a' + 'A') : text[i];
        }
        return new String(text, ISO_8859_1);
    }

    /** Returns an option in capitals. Redis reads it only up to a zero byte. */
    public String option(int position) {
        return beforeZero(upper(position));
    }

    /** Returns a word as Redis repeats it in an error: up to a zero byte, with one character for each byte. */
    public String text(int position) {
        return beforeZero(new String(start(position), ISO_8859_1));
    }

    public int size() {
        return words.size();
    }

    private byte[] start(int position) {
        Bytes word = words.get(position);
        return word.slice(0, Math.min(word.length(), TEXT_LENGTH_MAX)).toArray();
    }

    private static String beforeZero(String text) {
        int zero = text.indexOf(0);
        return zero < 0 ? text : text.substring(0, zero);
    }

    public Refusal unknownSubcommand() {
        return new Refusal("ERR unknown subcommand '" + text(1) + "'. Try " + name() + " HELP.");
    }
}

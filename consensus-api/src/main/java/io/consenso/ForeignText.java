// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso;

import java.util.HexFormat;
import java.util.Optional;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes text from peers, clients and users safe for logs, terminals and the messages of exceptions. The result is one
 * line of bounded length. Characters that are invisible or that control the display appear as Java escapes: control
 * characters, line breaks, direction marks and unpaired surrogates. All other text stays as it is, so a second pass
 * changes nothing.
 *
 * @hidden
 */
@Internal
@SuppressWarnings("InvalidBlockTag")
public final class ForeignText {
    private static final int LINE_LENGTH_MAX = 1_000;
    private static final int NAME_LENGTH_MAX = 300;
    private static final String CUT = "...";

    private ForeignText() {}

    /** Returns a message as a safe line of at most 1,000 characters. */
    public static String line(String text) {
        return line(text, LINE_LENGTH_MAX);
    }

    /** Returns a safe line of at most {@code lengthMax} characters, which is 3 or more. A cut line ends with dots. */
    public static String line(String text, int lengthMax) {
        if (text.length() <= lengthMax && isPlain(text)) {
            return text;
        }
        StringBuilder line = new StringBuilder();
        int cutAt = 0;
        for (int i = 0; i < text.length() && line.length() <= lengthMax; ) {
            int character = text.codePointAt(i);
            i += Character.charCount(character);
            append(line, character);
            if (line.length() <= lengthMax - CUT.length()) {
                cutAt = line.length();
            }
        }
        return line.length() <= lengthMax ? line.toString() : line.substring(0, cutAt) + CUT;
    }

    /** Returns a name, an address or another input in single quotes, as a safe line of at most 300 characters. */
    public static String quoted(String text) {
        return "'" + line(text, NAME_LENGTH_MAX) + "'";
    }

    /** Returns the message of the exception as a safe line, or its class name if it has no message. */
    public static String reason(Throwable error) {
        String message = error.getMessage();
        return line(message == null ? error.toString() : message);
    }

    /** Returns, as a safe line, the explanation that the runtime has added to an exception of the application. */
    public static Optional<String> explanation(Throwable error) {
        return Stream.of(error.getSuppressed())
                .filter(ConsensusException.Halted.class::isInstance)
                .findFirst()
                .map(ForeignText::reason);
    }

    /**
     * Returns the logger of this class, which keeps each event on one line, apart from its stack trace. All classes of
     * the library log through such a logger, so no call needs to escape its arguments.
     */
    @SuppressWarnings("exports") // only modules that log call it
    public static Logger logger(Class<?> source) {
        return logger(source.getName());
    }

    /** Returns the logger of this name, like {@link #logger(Class)}. */
    @SuppressWarnings("exports") // only modules that log call it
    public static Logger logger(String name) {
        return new OneLineLogger(LoggerFactory.getLogger(name));
    }

    private static boolean isPlain(String text) {
        for (int i = 0; i < text.length(); i++) {
            if (text.charAt(i) < ' ' || text.charAt(i) > '~') {
                return false;
            }
        }
        return true;
    }

    private static void append(StringBuilder line, int character) {
        switch (character) {
            case '\n' -> line.append("\\n");
            case '\r' -> line.append("\\r");
            case '\t' -> line.append("\\t");
            default -> {
                if (isVisible(character)) {
                    line.appendCodePoint(character);
                } else {
                    for (char unit : Character.toChars(character)) {
                        line.append("\\u").append(HexFormat.of().toHexDigits(unit));
                    }
                }
            }
        }
    }

    private static boolean isVisible(int character) {
        int type = Character.getType(character);
        return type != Character.CONTROL
                && type != Character.FORMAT
                && type != Character.LINE_SEPARATOR
                && type != Character.PARAGRAPH_SEPARATOR
                && type != Character.SURROGATE;
    }
}

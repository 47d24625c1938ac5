// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso;

import java.time.DateTimeException;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the data of an application out of logs, health, advice, traces and the errors of other callers.
 *
 * <p>Those texts may name what the program declares, such as a group, a table or a class, and may give positions and
 * counts. They contain nothing that a request can supply: no command, reply, key, row or event, and no name of a timer or a
 * lock. An exception that the library has not created may quote any of these, so only its class and its stack trace appear.
 * The values go to the logger {@value #LOGGER}, at the level TRACE.
 *
 * <p>A replica that halts calls this class when the heap may be full, so it has no static initializer that could fail.
 *
 * @hidden
 */
@Internal
@SuppressWarnings("InvalidBlockTag")
public final class UserData {
    static final String LOGGER = "io.consenso.data";

    private static final String HIDDEN = "(the logger " + LOGGER + " has the details)";

    /** Causes may form a cycle. */
    private static final int CAUSES_MAX = 8;

    private UserData() {}

    /** Is attached to an exception as a suppressed one, and holds the text that replaces its message. */
    private static final class Summary extends Exception {
        private static final long serialVersionUID = 1;

        Summary(String text) {
            super(text, null, false, false);
        }
    }

    /** Logs a line that may contain data, if an administrator has asked for such lines. */
    public static void log(String format, @Nullable Object... arguments) {
        ForeignText.logger(LOGGER).trace(format, arguments);
    }

    /**
     * Marks an exception of the library whose message quotes data, and returns it. The message stays, because it may be a
     * part of an outcome, and the owner of the data needs it.
     *
     * @param summary says the same without the data
     */
    public static <T extends Throwable> T summarize(T thrown, String summary) {
        thrown.addSuppressed(new Summary(summary));
        return thrown;
    }

    /** Returns an exception that shows the stack of an application's thread in the log. The text must contain no data. */
    public static Throwable stack(String text, StackTraceElement[] frames) {
        return new PrintedException(text, frames);
    }

    /** Returns {@code thrown.toString()} without the parts that may quote data. */
    public static String describe(Throwable thrown) {
        return describe(thrown, CAUSES_MAX);
    }

    /** Returns {@link ForeignText#reason} without the parts that may quote data. */
    public static String reason(Throwable thrown) {
        return isHarmless(thrown) ? ForeignText.reason(thrown) : ForeignText.line(describe(thrown));
    }

    /**
     * Returns the exception itself if its stack trace quotes no data, and otherwise a copy without those parts. Only the copy
     * of a rejection has the class of the original.
     */
    public static Throwable hide(Throwable thrown) {
        if (thrown instanceof ConsensusException.Rejected rejected) {
            var copy = new ConsensusException.Rejected(withCode(rejected));
            copy.setStackTrace(rejected.getStackTrace());
            return copy;
        }
        return PrintedException.unless(UserData::isHarmless, thrown, UserData::describe);
    }

    private static boolean isHarmless(Throwable thrown) {
        return describe(thrown).equals(thrown.toString());
    }

    private static String describe(Throwable thrown, int causesMax) {
        String text = thrown.toString();
        String type = thrown.getClass().getName();
        if (thrown instanceof PrintedException) {
            // It has the stack trace of the application, but its text is our own.
            return text;
        } else if (thrown instanceof ConsensusException.Rejected rejected) {
            return type + ": " + withCode(rejected);
        } else if (!isOfLibrary(thrown)) {
            return text.equals(type) ? type : type + " " + HIDDEN;
        }
        for (Throwable suppressed : thrown.getSuppressed()) {
            if (suppressed instanceof Summary) {
                return suppressed.getMessage() + " " + HIDDEN;
            }
        }
        Throwable cause = thrown.getCause();
        return cause == null || causesMax == 0 ? text : withoutQuote(text, cause, describe(cause, causesMax - 1));
    }

    private static String withCode(ConsensusException.Rejected rejected) {
        return rejected.code()
                .map(code -> String.valueOf(new ConsensusException.Rejected(code, HIDDEN).getMessage()))
                .orElse(HIDDEN);
    }

    /** The message of an exception often repeats its cause, in one of three forms. */
    private static String withoutQuote(String text, Throwable cause, String replacement) {
        String whole = cause.toString();
        if (!replacement.equals(whole)) {
            for (String quote : new String[] {whole, ForeignText.line(whole), String.valueOf(cause.getMessage())}) {
                int start = quote.isEmpty() ? -1 : text.lastIndexOf(quote);
                if (start >= 0) {
                    return text.substring(0, start) + replacement + text.substring(start + quote.length());
                }
            }
        }
        return text;
    }

    /**
     * Returns whether the library has created the exception, itself or by a call of the JDK. Only the stack trace shows this,
     * because a state machine calls back into the library, and both throw the same classes.
     */
    private static boolean isOfLibrary(Throwable thrown) {
        if (thrown instanceof VirtualMachineError || thrown instanceof LinkageError) {
            // The JVM writes these messages, and an operator needs them to find the missing resource.
            return true;
        }
        StackTraceElement[] frames = thrown.getStackTrace();
        for (int i = 0; i < frames.length; i++) {
            if (!isOfJdk(frames[i])) {
                // A method reference such as Long::parseLong has no frame, so the library seems to have called the
                // parser.
                boolean isOfParser =
                        i > 0 && (thrown instanceof IllegalArgumentException || thrown instanceof DateTimeException);
                return !isOfParser && isOfLibrary(frames[i].getClassName());
            }
        }
        return isOfLibrary(thrown.getClass().getName());
    }

    private static boolean isOfJdk(StackTraceElement frame) {
        String module = frame.getModuleName();
        return module != null && (module.startsWith("java.") || module.startsWith("jdk."));
    }

    /** RocksDB and Netty see only encoded bytes, and do not quote them. A shaded jar may have moved the library. */
    private static boolean isOfLibrary(String className) {
        return className.startsWith(UserData.class.getPackageName() + ".")
                || className.startsWith("org.rocksdb.")
                || className.startsWith("io.netty.");
    }
}

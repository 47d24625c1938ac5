// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso;

import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.Marker;
import org.slf4j.event.Level;
import org.slf4j.helpers.AbstractLogger;
import org.slf4j.helpers.LegacyAbstractLogger;
import org.slf4j.helpers.MessageFormatter;
import org.slf4j.spi.LocationAwareLogger;

/** Passes events to a logger with their arguments and the messages of their exceptions as {@link ForeignText}. */
final class OneLineLogger extends LegacyAbstractLogger {
    private static final long serialVersionUID = 1;
    private static final int LENGTH_MAX = 10_000;

    /** Limits the recursion. Only a failure that is wrapped at each attempt has more causes. */
    private static final int EXCEPTIONS_MAX = 100;

    private final transient Logger target;

    OneLineLogger(Logger target) {
        this.target = target;
        name = target.getName();
    }

    /** Stands in for an exception in the log, and prints as the original does. */
    @SuppressWarnings("OverrideThrowableToString") // the message already begins with the class of the original
    private static final class Escaped extends Exception {
        private static final long serialVersionUID = 1;

        Escaped(Throwable original) {
            super(line(original.toString()));
            setStackTrace(original.getStackTrace());
        }

        @Override
        public String toString() {
            return String.valueOf(getMessage());
        }
    }

    @Override
    protected void handleNormalizedLoggingCall(
            Level level,
            @Nullable Marker marker,
            @Nullable String pattern,
            @Nullable Object @Nullable [] arguments,
            @Nullable Throwable thrown) {
        String format = line(String.valueOf(pattern));
        Object[] lines = new Object[arguments == null ? 0 : arguments.length];
        for (int i = 0; arguments != null && i < lines.length; i++) {
            // The formatter also knows arrays, and survives a toString() that throws.
            lines[i] = line(MessageFormatter.basicArrayFormat("{}", new @Nullable Object[] {arguments[i]}));
        }
        Throwable cause = thrown == null || isPlain(thrown, newSet()) ? thrown : escaped(thrown, newSet());
        if (target instanceof LocationAwareLogger located) {
            located.log(marker, getFullyQualifiedCallerName(), level.toInt(), format, lines, cause);
        } else {
            target.makeLoggingEventBuilder(level).setCause(cause).log(format, lines);
        }
    }

    private static String line(String text) {
        return ForeignText.line(text, LENGTH_MAX);
    }

    private static boolean isLine(String text) {
        return line(text).equals(text);
    }

    private static Set<Throwable> newSet() {
        return Collections.newSetFromMap(new IdentityHashMap<>());
    }

    private static boolean isPlain(Throwable thrown, Set<Throwable> seen) {
        if (!seen.add(thrown)) {
            return true;
        }
        Throwable cause = thrown.getCause();
        // Providers print either the whole text or the message.
        boolean isPlain = seen.size() <= EXCEPTIONS_MAX
                && isLine(thrown.toString())
                && isLine(String.valueOf(thrown.getMessage()))
                && (cause == null || isPlain(cause, seen));
        for (Throwable suppressed : thrown.getSuppressed()) {
            isPlain = isPlain && isPlain(suppressed, seen);
        }
        return isPlain;
    }

    private static Throwable escaped(Throwable thrown, Set<Throwable> seen) {
        seen.add(thrown);
        Escaped copy = new Escaped(thrown);
        Throwable cause = thrown.getCause();
        if (cause != null && isNew(cause, seen)) {
            copy.initCause(escaped(cause, seen));
        }
        for (Throwable suppressed : thrown.getSuppressed()) {
            if (isNew(suppressed, seen)) {
                copy.addSuppressed(escaped(suppressed, seen));
            }
        }
        return copy;
    }

    private static boolean isNew(Throwable thrown, Set<Throwable> seen) {
        return !seen.contains(thrown) && seen.size() < EXCEPTIONS_MAX;
    }

    /** Lets a provider report the class and the line of the call, and not those of this logger. */
    @Override
    protected String getFullyQualifiedCallerName() {
        return AbstractLogger.class.getName();
    }

    @Override
    public boolean isTraceEnabled() {
        return target.isTraceEnabled();
    }

    @Override
    public boolean isDebugEnabled() {
        return target.isDebugEnabled();
    }

    @Override
    public boolean isInfoEnabled() {
        return target.isInfoEnabled();
    }

    @Override
    public boolean isWarnEnabled() {
        return target.isWarnEnabled();
    }

    @Override
    public boolean isErrorEnabled() {
        return target.isErrorEnabled();
    }
}

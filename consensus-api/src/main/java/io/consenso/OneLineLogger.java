// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.Marker;
import org.slf4j.event.Level;
import org.slf4j.helpers.AbstractLogger;
import org.slf4j.helpers.LegacyAbstractLogger;
import org.slf4j.helpers.MessageFormatter;
import org.slf4j.spi.LocationAwareLogger;

/**
 * Passes events to a logger with their arguments and the messages of their exceptions as {@link ForeignText}. Leaves out the
 * messages that may quote {@link UserData}.
 */
final class OneLineLogger extends LegacyAbstractLogger {
    private static final long serialVersionUID = 1;
    private static final int LENGTH_MAX = 10_000;

    private final transient Logger target;

    OneLineLogger(Logger target) {
        this.target = target;
        name = target.getName();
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
        Throwable cause = thrown == null
                ? null
                : PrintedException.unless(
                        OneLineLogger::isPlain, withoutData(thrown, format, lines), each -> line(each.toString()));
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

    /** Providers print either the whole text or the message. */
    private static boolean isPlain(Throwable thrown) {
        return isLine(thrown.toString()) && isLine(String.valueOf(thrown.getMessage()));
    }

    /** Returns the exception as this logger may show it. Passes the original to the logger for data if they differ. */
    @SuppressWarnings("ReferenceEquality") // an exception may override equals
    private Throwable withoutData(Throwable thrown, String format, Object[] arguments) {
        Throwable shown = name.equals(UserData.LOGGER) ? thrown : UserData.hide(thrown);
        if (shown != thrown) {
            UserData.log("{}", MessageFormatter.basicArrayFormat(format, arguments), thrown);
        }
        return shown;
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

// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso;

import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;

/** Stands in for an exception whose text must change. It prints as the original does, with the same stack trace. */
@SuppressWarnings("OverrideThrowableToString") // the message already begins with the class of the original
final class PrintedException extends Exception {
    private static final long serialVersionUID = 1;

    /** Limits the recursion. Only a failure that is wrapped at each attempt has more causes. */
    private static final int EXCEPTIONS_MAX = 100;

    PrintedException(String text, StackTraceElement[] stack) {
        super(text);
        setStackTrace(stack);
    }

    /**
     * Returns the exception itself if it passes the test, together with all its causes and suppressed exceptions. Otherwise
     * returns a copy, in which the causes and suppressed exceptions are treated in the same way.
     *
     * @param text returns the first line of a copy
     */
    static Throwable unless(Predicate<Throwable> mayStay, Throwable thrown, Function<Throwable, String> text) {
        return copy(thrown, mayStay, text, newSet());
    }

    private static Throwable copy(
            Throwable thrown, Predicate<Throwable> mayStay, Function<Throwable, String> text, Set<Throwable> seen) {
        seen.add(thrown);
        if (allMatch(thrown, mayStay, newSet())) {
            return thrown;
        }
        var copy = new PrintedException(text.apply(thrown), thrown.getStackTrace());
        Throwable cause = thrown.getCause();
        if (cause != null && isNew(cause, seen)) {
            copy.initCause(copy(cause, mayStay, text, seen));
        }
        for (Throwable suppressed : thrown.getSuppressed()) {
            if (isNew(suppressed, seen)) {
                copy.addSuppressed(copy(suppressed, mayStay, text, seen));
            }
        }
        return copy;
    }

    private static boolean allMatch(Throwable thrown, Predicate<Throwable> test, Set<Throwable> seen) {
        if (!seen.add(thrown)) {
            return true;
        }
        Throwable cause = thrown.getCause();
        boolean matches =
                seen.size() <= EXCEPTIONS_MAX && test.test(thrown) && (cause == null || allMatch(cause, test, seen));
        for (Throwable suppressed : thrown.getSuppressed()) {
            matches = matches && allMatch(suppressed, test, seen);
        }
        return matches;
    }

    private static boolean isNew(Throwable thrown, Set<Throwable> seen) {
        return !seen.contains(thrown) && seen.size() < EXCEPTIONS_MAX;
    }

    private static Set<Throwable> newSet() {
        return Collections.newSetFromMap(new IdentityHashMap<>());
    }

    @Override
    public String toString() {
        return String.valueOf(getMessage());
    }
}

// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.spring.boot;

import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.diagnostics.AbstractFailureAnalyzer;
import org.springframework.boot.diagnostics.FailureAnalysis;

/** A cause of a failed start that the user can remove. */
final class StartFailure extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final String description;
    private final String action;

    StartFailure(String description, String action) {
        this(description, action, null);
    }

    StartFailure(String description, String action, @Nullable Throwable cause) {
        super(description + " " + action, cause);
        this.description = description;
        this.action = action;
    }

    /** Returns what the code returns. Reports its {@link IllegalArgumentException} as a wrong value of the property. */
    static <T> T checking(String property, Supplier<T> code) {
        try {
            return code.get();
        } catch (IllegalArgumentException e) {
            throw invalid(property, e);
        }
    }

    static StartFailure invalid(String property, Exception cause) {
        return new StartFailure(
                property + " is invalid: " + cause.getMessage() + ".", "Correct " + property + ".", cause);
    }

    /** Lets Boot print the description and the action in place of a stack trace. */
    static final class Analyzer extends AbstractFailureAnalyzer<StartFailure> {
        @Override
        protected FailureAnalysis analyze(Throwable root, StartFailure cause) {
            return new FailureAnalysis(cause.description, cause.action, cause);
        }
    }
}

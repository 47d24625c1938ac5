// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.spring.boot;

import io.consenso.partitions.TypedPartitions;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.NoSuchBeanDefinitionException;
import org.springframework.boot.diagnostics.AbstractFailureAnalyzer;
import org.springframework.boot.diagnostics.FailureAnalysis;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.Order;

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

    /**
     * Lets Boot print the description and the action in place of a stack trace. It runs after the analyzer for TLS,
     * and before Boot's own, which would advise the user to define a {@link TypedPartitions} bean.
     */
    @Order(Ordered.HIGHEST_PRECEDENCE + 1)
    static final class Analyzer extends AbstractFailureAnalyzer<Throwable> {
        @Override
        protected @Nullable FailureAnalysis analyze(Throwable root, Throwable ignored) {
            StartFailure cause = findCause(root, StartFailure.class);
            if (cause != null) {
                return new FailureAnalysis(cause.description, cause.action, cause);
            }
            NoSuchBeanDefinitionException missing = findCause(root, NoSuchBeanDefinitionException.class);
            if (missing == null
                    || missing.getBeanType() != TypedPartitions.class
                    || missing.getNumberOfBeansFound() > 0) {
                return null;
            }
            return new FailureAnalysis(
                    "No partitions have a Schema bean that matches. " + root.getMessage(),
                    "Declare a Schema bean with the same type arguments, and annotate it with @ReplicatedGroup and the"
                            + " name of the partitions. On a remote client, also list that name in"
                            + " consenso.client.partition-names.",
                    missing);
        }
    }
}

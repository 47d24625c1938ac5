// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.testkit.trial.internal.run;

import io.consenso.testkit.faults.FaultSchedule;

/** A failed run before its analysis. */
public final class FailedRun extends AssertionError {
    private static final long serialVersionUID = 1L;
    public final transient FaultSchedule schedule;
    public final transient Throwable why;

    public FailedRun(FaultSchedule schedule, Throwable why) {
        super(why);
        this.schedule = schedule;
        this.why = why;
    }

    public RuntimeException asThrown() {
        if (why instanceof Error error) {
            throw error;
        }
        return why instanceof RuntimeException failure ? failure : new IllegalStateException(why);
    }

    public String reason() {
        String message = why.getMessage();
        return message == null ? why.toString() : message;
    }

    public String headline() {
        return reason().lines().findFirst().orElse("");
    }
}

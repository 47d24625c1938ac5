// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.testkit.trial.internal.run;

import io.consenso.testkit.trial.internal.environment.Build;

/** The two builds of a trial. The {@link MachinePlan} describes the new one. */
public record UpgradePlan(Build old, Build next) {
    public UpgradePlan {
        next.requireNotBelow(old);
    }
}

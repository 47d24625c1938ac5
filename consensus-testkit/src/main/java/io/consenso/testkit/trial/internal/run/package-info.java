// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
/** Builds one run from the plan of a trial and leads it through its phases. */
@NullMarked
package io.consenso.testkit.trial.internal.run;

import org.jspecify.annotations.NullMarked;

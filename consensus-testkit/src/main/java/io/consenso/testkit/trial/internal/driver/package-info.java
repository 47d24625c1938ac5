// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
/**
 * Runs one state machine on the only replica of a simulated group, for unit tests and for the samples of releases.
 *
 * <p>A sample has the log and the snapshot as the runtime has stored them, so a later build reads it as it reads a
 * disk.
 */
@NullMarked
package io.consenso.testkit.trial.internal.driver;

import org.jspecify.annotations.NullMarked;

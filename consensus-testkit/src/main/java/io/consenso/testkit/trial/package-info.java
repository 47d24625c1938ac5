// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
/**
 * Tests a state machine under load and random faults in virtual time, under many seeds.
 *
 * <p>Start at {@link io.consenso.testkit.trial.Trial}. For unit tests, use {@link
 * io.consenso.testkit.trial.StateMachineDriver}. {@link io.consenso.testkit.trial.ReleaseSamples} checks that a build
 * reads the data of earlier releases.
 */
@NullMarked
package io.consenso.testkit.trial;

import org.jspecify.annotations.NullMarked;

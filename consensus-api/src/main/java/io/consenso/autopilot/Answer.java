// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.autopilot;

/**
 * The report of a process, which it made after it was asked.
 *
 * @param askedAtNanos the time of the question, on the clock of this process
 */
record Answer(Report report, long askedAtNanos) {}

// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.testkit.trace;

import io.consenso.Internal;

/**
 * A recorded frame in transit.
 *
 * @param id its number
 * @param sentNanos when it was sent
 * @param label its label
 */
@Internal
public record TracedFrame(long id, long sentNanos, String label) {}

// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.feed;

import io.consenso.Bytes;

/**
 * All events between two places.
 *
 * @param end the place after the last one
 * @param events encoded as {@link EventReader} reads them
 * @param firstMillis the log time of the first one
 */
record EventBlock(Place start, Place end, Bytes events, long firstMillis, long lastMillis) {}

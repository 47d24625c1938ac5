// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
/**
 * Copies the log and the snapshots of a running replica to its archive; {@code history} has the format. Each member
 * learns from the store itself what is archived, so the feature adds nothing to frames, entries or the hard state.
 */
@NullMarked
package io.consenso.runtime.internal.history.archive;

import org.jspecify.annotations.NullMarked;

// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
/**
 * Restores a moment of an archive, in two steps. The first needs no classes of the application: it stores a snapshot and the
 * entries up to the moment. The replica takes the second at its start, and turns both into one snapshot.
 */
@NullMarked
package io.consenso.runtime.internal.history.restore;

import org.jspecify.annotations.NullMarked;

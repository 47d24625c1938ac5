// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
/** Serves {@code consenso get} and {@code scan}, from a running replica or a backup. */
@NullMarked
package io.consenso.runtime.internal.history.scan;

import org.jspecify.annotations.NullMarked;

// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
/** Founds a group, and keeps it at the members that the application wants. Uses only the public API. */
@NullMarked
package io.consenso.autopilot;

import org.jspecify.annotations.NullMarked;

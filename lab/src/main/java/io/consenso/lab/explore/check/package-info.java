// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
/** Watches the commands, events and engines of a case, and reports broken promises. */
@NullMarked
package io.consenso.lab.explore.check;

import org.jspecify.annotations.NullMarked;

// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
/** A trial that restores random moments of an archive, and compares them with what the group had then. */
@NullMarked
package io.consenso.tests.runtime.archivetrial;

import org.jspecify.annotations.NullMarked;

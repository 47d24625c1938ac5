// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
/** Enumerates faults in the phases of short scripts; see docs/internals/exploration.md. */
@NullMarked
package io.consenso.lab.explore;

import org.jspecify.annotations.NullMarked;

// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
/** Describes faults, and numbers their combinations. */
@NullMarked
package io.consenso.lab.explore.fault;

import org.jspecify.annotations.NullMarked;

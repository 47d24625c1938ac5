// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
/** A load that measures how long a running group does not write, and checks all its answers. */
@NullMarked
package io.consenso.tests.processes.availability;

import org.jspecify.annotations.NullMarked;

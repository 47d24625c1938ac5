// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
/** Runs the executable jar of {@code examples/jobs} under faults, and checks it from outside, over HTTP. */
@NullMarked
package io.consenso.tests.processes.jobs;

import org.jspecify.annotations.NullMarked;

// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
/** The load generator and the audit of all scenarios. The package of each application has its adapter. */
@NullMarked
package io.consenso.tests.processes.load;

import org.jspecify.annotations.NullMarked;

// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
/** Tests the trials, faults and traces of the testkit with real engines. */
@NullMarked
package io.consenso.tests.runtime.trial;

import org.jspecify.annotations.NullMarked;

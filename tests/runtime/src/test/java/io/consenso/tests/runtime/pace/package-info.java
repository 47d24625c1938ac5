// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
/** Tests clocks, sleep and the notices of replicas that stop. */
@NullMarked
package io.consenso.tests.runtime.pace;

import org.jspecify.annotations.NullMarked;

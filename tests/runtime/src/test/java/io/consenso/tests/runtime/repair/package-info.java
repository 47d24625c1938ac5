// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
/** Tests how replicas replace damaged data. */
@NullMarked
package io.consenso.tests.runtime.repair;

import org.jspecify.annotations.NullMarked;

// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
/** Tests of the partitions, in the simulator. */
@NullMarked
package io.consenso.tests.partitions;

import org.jspecify.annotations.NullMarked;

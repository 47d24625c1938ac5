// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
/** Tests how snapshots are taken and transferred. */
@NullMarked
package io.consenso.tests.runtime.snapshot;

import org.jspecify.annotations.NullMarked;

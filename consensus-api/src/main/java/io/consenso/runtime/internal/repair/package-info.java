// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
/** Replaces damaged or diverged data of a replica by a snapshot, and changes its log while no engine runs. */
@NullMarked
package io.consenso.runtime.internal.repair;

import org.jspecify.annotations.NullMarked;

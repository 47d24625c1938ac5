// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
/** Replaces damaged data of a replica by a snapshot, and makes other changes to its log while no engine runs. */
@NullMarked
package io.consenso.runtime.internal.repair;

import org.jspecify.annotations.NullMarked;

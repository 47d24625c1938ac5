// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
/** Runs on each node: finds or founds the directory, and starts and deletes replicas. */
@NullMarked
package io.consenso.partitions.internal.node;

import org.jspecify.annotations.NullMarked;

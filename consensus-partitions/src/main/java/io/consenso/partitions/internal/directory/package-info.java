// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
/** The group that stores where the partitions are, and the decisions of its leader. */
@NullMarked
package io.consenso.partitions.internal.directory;

import org.jspecify.annotations.NullMarked;

// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
/** Finds partitions on running nodes, in directories and in backups. */
@NullMarked
package io.consenso.cli.internal;

import org.jspecify.annotations.NullMarked;

// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
/** Merges and formats the commands that {@code consenso log} prints. */
@NullMarked
package io.consenso.cli.internal.log;

import org.jspecify.annotations.NullMarked;

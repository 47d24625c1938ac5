// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
/** Lists the commands that a group has applied, without running its state machine. {@code consenso log} prints them. */
@NullMarked
package io.consenso.runtime.internal.history.commandlog;

import org.jspecify.annotations.NullMarked;

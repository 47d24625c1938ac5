// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
/** The checks that watch the commands, replies, effects and costs of a group. */
@NullMarked
package io.consenso.testkit.trial.internal.check;

import org.jspecify.annotations.NullMarked;

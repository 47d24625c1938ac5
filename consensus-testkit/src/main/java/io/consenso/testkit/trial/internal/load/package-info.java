// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
/** The clients and subscribers that put load on a group. */
@NullMarked
package io.consenso.testkit.trial.internal.load;

import org.jspecify.annotations.NullMarked;

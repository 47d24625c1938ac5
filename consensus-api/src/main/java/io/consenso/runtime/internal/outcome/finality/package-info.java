// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
/**
 * Holds replies until their outcomes are final, if {@code replyAfterSeal} is set, and reports replies that were given and
 * then overruled. {@code OutcomeQuorum} defines when an outcome is final.
 */
@NullMarked
package io.consenso.runtime.internal.outcome.finality;

import org.jspecify.annotations.NullMarked;

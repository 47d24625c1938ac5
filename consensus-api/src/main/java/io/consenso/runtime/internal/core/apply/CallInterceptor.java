// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.core.apply;

import io.consenso.spi.Surroundings;

/** Lets a feature run code around each call of the state machine that applies or prepares an entry. */
public interface CallInterceptor {
    <T> T around(Surroundings.Call<T, RuntimeException> call);
}

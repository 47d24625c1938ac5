// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.coordination.service;

import java.util.concurrent.CompletableFuture;

/**
 * Another name for variables and parameters that hold a {@link Grant}.
 *
 * @deprecated Use {@link Grant}.
 */
@Deprecated
public abstract sealed class Hold permits Grant {
    Hold() {}

    public abstract String name();

    public abstract long token();

    public abstract boolean isHeld();

    public abstract CompletableFuture<Void> lost();

    public abstract CompletableFuture<Void> release();
}

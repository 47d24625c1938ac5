// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.coordination.service;

import io.consenso.Bytes;

/**
 * Another name for variables and parameters that hold a {@link VersionedValue}.
 *
 * @deprecated Use {@link VersionedValue}.
 */
@Deprecated
public sealed interface Versioned permits VersionedValue {
    Bytes value();

    long version();
}

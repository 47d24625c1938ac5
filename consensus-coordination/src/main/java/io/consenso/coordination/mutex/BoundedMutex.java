// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.coordination.mutex;

/**
 * Another name for variables and parameters that hold an {@link ExpiringMutex} of this package.
 *
 * @deprecated Use {@link ExpiringMutex}.
 */
@Deprecated
public interface BoundedMutex extends ExpiringMutex {}

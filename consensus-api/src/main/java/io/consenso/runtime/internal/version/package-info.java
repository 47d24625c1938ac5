// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
/** Decides when the version of a group rises, refuses versions that are too old, and logs the identity of the group. */
@NullMarked
package io.consenso.runtime.internal.version;

import org.jspecify.annotations.NullMarked;

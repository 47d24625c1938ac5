// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
/** Hands leadership over, and replaces a leader that cannot commit. */
@NullMarked
package io.consenso.runtime.internal.leadership;

import org.jspecify.annotations.NullMarked;

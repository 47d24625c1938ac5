// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
/** Lets the versions of the application take effect, if necessary after a migration in parts. */
@NullMarked
package io.consenso.runtime.internal.migration;

import org.jspecify.annotations.NullMarked;

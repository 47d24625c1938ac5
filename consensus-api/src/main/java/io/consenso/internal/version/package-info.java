// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
/** Lets several groups share one version. */
@NullMarked
package io.consenso.internal.version;

import org.jspecify.annotations.NullMarked;

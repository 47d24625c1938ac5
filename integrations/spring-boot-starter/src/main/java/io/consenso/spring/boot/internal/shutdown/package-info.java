// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
/** Closes the groups of an application within a bound. */
@NullMarked
package io.consenso.spring.boot.internal.shutdown;

import org.jspecify.annotations.NullMarked;

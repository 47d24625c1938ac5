// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
/** Tests how a state on disk reads rows ahead of its commands. */
@NullMarked
package io.consenso.tests.runtime.prefetch;

import org.jspecify.annotations.NullMarked;

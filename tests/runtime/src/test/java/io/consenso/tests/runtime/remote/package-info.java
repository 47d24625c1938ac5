// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
/** Tests remote clients, and calls that a member forwards. */
@NullMarked
package io.consenso.tests.runtime.remote;

import org.jspecify.annotations.NullMarked;

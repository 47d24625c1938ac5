// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
/** Tests migrations of the state to a new version of the application. */
@NullMarked
package io.consenso.tests.runtime.migration;

import org.jspecify.annotations.NullMarked;

// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
/** Tests the tools of the testkit that check a new build of an application. */
@NullMarked
package io.consenso.tests.runtime.builds;

import org.jspecify.annotations.NullMarked;

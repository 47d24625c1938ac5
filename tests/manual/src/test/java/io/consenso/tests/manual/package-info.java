// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
/** Checks that the documents agree with the code and with each other. */
@NullMarked
package io.consenso.tests.manual;

import org.jspecify.annotations.NullMarked;

// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
/** Tests the parsers of the API with any text. */
@NullMarked
package io.consenso.tests.runtime.input;

import org.jspecify.annotations.NullMarked;

// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
/** One contract for the codecs of all libraries. */
@NullMarked
package io.consenso.tests.codecs;

import org.jspecify.annotations.NullMarked;

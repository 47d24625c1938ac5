// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
/** Codecs for JSON with Jackson 3. */
@NullMarked
package io.consenso.jackson3;

import org.jspecify.annotations.NullMarked;

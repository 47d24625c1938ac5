// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
/** Codecs for JSON with Jackson 2. */
@NullMarked
package io.consenso.jackson2;

import org.jspecify.annotations.NullMarked;

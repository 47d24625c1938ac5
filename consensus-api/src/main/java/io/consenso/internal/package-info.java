// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
/** Encodings that the engines and the runtime share. Not exported. */
@NullMarked
package io.consenso.internal;

import org.jspecify.annotations.NullMarked;

// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
/** Encodings that the runtime, the engines and the adapters share. */
@NullMarked
package io.consenso.internal;

import org.jspecify.annotations.NullMarked;

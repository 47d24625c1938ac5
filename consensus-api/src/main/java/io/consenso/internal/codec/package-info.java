// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
/** Lets the codecs of the library tell a state what they store. */
@NullMarked
package io.consenso.internal.codec;

import org.jspecify.annotations.NullMarked;

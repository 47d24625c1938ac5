// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
/** Readers and writers of bytes that several modules share. */
@NullMarked
package io.consenso.internal;

import org.jspecify.annotations.NullMarked;

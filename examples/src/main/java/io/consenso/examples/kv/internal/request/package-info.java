// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
/** Reads the requests of Redis clients. */
@NullMarked
package io.consenso.examples.kv.internal.request;

import org.jspecify.annotations.NullMarked;

// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
/** Serves the requests of remote clients, and forwards administrative calls between members. */
@NullMarked
package io.consenso.runtime.internal.remote;

import org.jspecify.annotations.NullMarked;

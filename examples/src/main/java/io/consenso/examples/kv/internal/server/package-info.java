// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
/** The server for Redis clients. It reads requests, passes commands to a replica and writes the replies. */
@NullMarked
package io.consenso.examples.kv.internal.server;

import org.jspecify.annotations.NullMarked;

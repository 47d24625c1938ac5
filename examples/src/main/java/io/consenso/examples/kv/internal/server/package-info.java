// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
/** The server for Redis clients. It passes their commands to a replica or a partition, and writes the replies. */
@NullMarked
package io.consenso.examples.kv.internal.server;

import org.jspecify.annotations.NullMarked;

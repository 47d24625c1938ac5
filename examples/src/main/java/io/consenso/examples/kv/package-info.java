// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
/**
 * A replicated key-value store with the Redis protocol. {@link io.consenso.examples.kv.KvStore} is the state machine,
 * and {@code KvNode} starts its replica. The other classes here are the command line. {@code internal.store} has the
 * parts of the state machine, and {@code internal.server} the server for Redis clients.
 *
 * <p>To add a command, add it to {@code Verb} (name and number of words), {@code KvRequests} (conversion of the
 * request), {@code KvCommand} (encoding) and {@code KvStore} (execution).
 */
@NullMarked
package io.consenso.examples.kv;

import org.jspecify.annotations.NullMarked;

// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
/**
 * The watches of one member. Each watcher is a position in the history, and advances only while its stream has room. So a
 * slow client has no queue. Nothing here has a thread or a socket, so it also runs in the simulator.
 */
@NullMarked
package io.consenso.examples.etcd.watch;

import org.jspecify.annotations.NullMarked;

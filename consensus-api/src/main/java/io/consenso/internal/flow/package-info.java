// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
/**
 * Flow control and load shedding for commands.
 *
 * <p>A command in the log costs its work even if its caller has given up. So each sender keeps only a {@link SendWindow}
 * of commands under way. The others wait in its {@link SendQueue}, where they can still be refused, and where the renewal
 * of a lease can pass them. The senders are each replica, each remote client, and the leader for all its clients together.
 */
@NullMarked
package io.consenso.internal.flow;

import org.jspecify.annotations.NullMarked;

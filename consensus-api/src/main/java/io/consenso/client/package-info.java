// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
/**
 * Commands, queries and administration for programs that are not members of a group.
 *
 * <p>If a callback of a client submits a request, the client first runs the other callbacks that are due. It sends the
 * request within about 1 ms, or 25 ms if one of them blocks.
 *
 * <p>After a restore or a recovery, an old client fails with {@code Halted} when only the new history has had a leader
 * for 2 s.
 */
@NullMarked
package io.consenso.client;

import org.jspecify.annotations.NullMarked;

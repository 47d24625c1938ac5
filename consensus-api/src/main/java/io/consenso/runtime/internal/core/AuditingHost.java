// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.core;

/**
 * Marks a host that runs one task at a time, as the simulator does. On such a host, the loop also asks its idle tasks in
 * each run, and halts the replica if one has work that it has not announced. With real threads, an announcement could
 * still be on its way. Such a host is simulated, so it also decides whether reads count as slow.
 */
public interface AuditingHost extends SlowDiskHost {}

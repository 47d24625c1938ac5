// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.timer;

/**
 * The local clock on which lease timers count. It is the monotonic clock of the host, unless the host implements this
 * interface. That of a unit test does, because its time must stand still while the replica works.
 */
public interface LeaseTime {
    long leaseNanos();
}

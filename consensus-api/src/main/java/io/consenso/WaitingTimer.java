// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso;

/**
 * A timer that has not fired.
 *
 * @param isLease whether it was set with {@link Effects#scheduleLease}
 * @param millis the log time at which it is due, or the whole length of a lease
 * @param command encoded with the codec of the commands
 */
public record WaitingTimer(String name, boolean isLease, long millis, Bytes command) {}

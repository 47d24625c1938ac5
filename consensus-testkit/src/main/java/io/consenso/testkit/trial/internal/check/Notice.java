// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.testkit.trial.internal.check;

/** A call of the state machines of a group between two commands. It is equal on all replicas, and occurs once. */
sealed interface Notice {
    /** The call of {@code versionRaised}. */
    record Rise(int version) implements Notice {}

    /** The call of {@code sessionExpired}. */
    record Expiry(long session, long timeMillis) implements Notice {}

    /** The call of {@code historyBegan}. */
    record HistoryStart(long timeMillis) implements Notice {}
}

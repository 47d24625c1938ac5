// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
/**
 * Opens, tunes, reads, writes and captures the RocksDB of a state machine. Start with {@code StateDatabase}, {@code
 * ColumnFamilies} and {@code FamilyReader}.
 *
 * <p>The API of RocksDB has these traps:
 *
 * <ul>
 *   <li>It refuses a flush that does not wait while it stalls writes. Use {@code SharedDatabase.beginFlush}.
 *   <li>{@code compactFiles} cannot be cancelled, and {@code compactRange} only if prepared. Use {@code
 *       ManualCompactions}.
 *   <li>{@code multiGetAsList} returns null for a damaged row. Use {@code get}, which throws.
 * </ul>
 *
 * <p>Queries and commands call this package on their own stack, which may overflow in any method. So code that they reach
 * takes no lock of {@code java.util.concurrent}, not even inside a blocking queue. It uses {@code synchronized}, which the
 * JVM releases itself, or {@code NativeCalls}.
 */
@NullMarked
package io.consenso.storage.rocksdb.internal.state.database;

import org.jspecify.annotations.NullMarked;

// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
/**
 * Accounts in RocksDB, with typed commands, statements, standing orders and a change feed. {@link
 * io.consenso.examples.ledger.Ledger} is the application, and {@link io.consenso.examples.ledger.KeyedLedger} adds
 * idempotency keys to it. The other classes are its command line.
 */
@NullMarked
package io.consenso.examples.ledger;

import org.jspecify.annotations.NullMarked;

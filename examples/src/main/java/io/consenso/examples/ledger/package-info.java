// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
/**
 * Accounts in RocksDB, with typed commands, statements, standing orders and a change feed. {@link
 * io.consenso.examples.ledger.Ledger} is the whole application; the other classes are its command line.
 */
@NullMarked
package io.consenso.examples.ledger;

import org.jspecify.annotations.NullMarked;

// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab.explore;

/**
 * What is known about one group from its formation on. A restored backup begins another history.
 *
 * @param number counted from 0
 */
record History(int number, Nodes founders, Ledger ledger, ProtocolEvents events) {}

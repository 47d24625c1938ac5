// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
/** Nodes of the ledger, whose state is on disk, lose their power and their space. */
@NullMarked
package io.consenso.tests.processes.ledger;

import org.jspecify.annotations.NullMarked;

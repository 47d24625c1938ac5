// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
/** The durable state of an acceptor. */
@NullMarked
package io.consenso.paxos.internal.log;

import org.jspecify.annotations.NullMarked;

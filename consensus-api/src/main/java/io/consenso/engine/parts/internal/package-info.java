// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
/** Code that the Raft and Multi-Paxos engines share. It is exported only to them, and may change in any release. */
@NullMarked
package io.consenso.engine.parts.internal;

import org.jspecify.annotations.NullMarked;

// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
/** The encoding of the records and frames on a connection. */
@NullMarked
package io.consenso.transport.netty.internal.wire;

import org.jspecify.annotations.NullMarked;

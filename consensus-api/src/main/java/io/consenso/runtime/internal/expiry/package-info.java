// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
/** Removes expired idempotency keys and events, also in a group that gets no commands or has full disks. */
@NullMarked
package io.consenso.runtime.internal.expiry;

import org.jspecify.annotations.NullMarked;

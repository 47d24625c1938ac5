// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
/** What the coordination service and ShedLock share with the runtime to get around callbacks and full queues. */
@NullMarked
package io.consenso.internal.calls;

import org.jspecify.annotations.NullMarked;

// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
/** What the coordination service shares with the runtime to get around callbacks. Exported only to that module. */
@NullMarked
package io.consenso.internal.calls;

import org.jspecify.annotations.NullMarked;

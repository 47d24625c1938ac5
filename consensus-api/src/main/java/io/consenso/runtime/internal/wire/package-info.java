// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
/** The encodings of frames and log entries, and the versions that allow them. */
@NullMarked
package io.consenso.runtime.internal.wire;

import org.jspecify.annotations.NullMarked;

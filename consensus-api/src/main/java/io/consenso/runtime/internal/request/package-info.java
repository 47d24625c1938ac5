// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
/** Commands and queries that wait for their replies, and the sessions of their callers. */
@NullMarked
package io.consenso.runtime.internal.request;

import org.jspecify.annotations.NullMarked;

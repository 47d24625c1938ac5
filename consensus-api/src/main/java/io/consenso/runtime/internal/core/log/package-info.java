// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
/** The durable state of a replica, and the frames that report it. */
@NullMarked
package io.consenso.runtime.internal.core.log;

import org.jspecify.annotations.NullMarked;

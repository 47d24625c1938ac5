// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
/** Tests where timers and events are kept, and for how long. */
@NullMarked
package io.consenso.tests.runtime.effects;

import org.jspecify.annotations.NullMarked;

// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
/** Decides how fast the time of an engine passes: not at all in an idle group, and slowly on a busy node. */
@NullMarked
package io.consenso.runtime.internal.quiescence;

import org.jspecify.annotations.NullMarked;

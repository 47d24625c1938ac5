// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
/** Refuses commands while disks are nearly full. */
@NullMarked
package io.consenso.runtime.internal.space;

import org.jspecify.annotations.NullMarked;

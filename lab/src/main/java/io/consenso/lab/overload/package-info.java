// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
/** Measures and tests groups whose state machine, links or disks are too slow for their load, or that are far apart. */
@NullMarked
package io.consenso.lab.overload;

import org.jspecify.annotations.NullMarked;

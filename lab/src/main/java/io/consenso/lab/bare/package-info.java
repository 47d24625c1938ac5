// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
/**
 * The bare driver: the real engines, transport and storage under the least code that can drive them. It is the baseline
 * that shows what the runtime costs. It has no sessions, seals, deadlines, bounds or changes of members, and it compacts
 * its logs without snapshots, so it cannot restart.
 */
@NullMarked
package io.consenso.lab.bare;

import org.jspecify.annotations.NullMarked;

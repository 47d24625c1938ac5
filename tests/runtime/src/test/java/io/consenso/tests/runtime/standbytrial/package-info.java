// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
/** A trial of stand-bys, planned moves and take-overs in two sites. */
@NullMarked
package io.consenso.tests.runtime.standbytrial;

import org.jspecify.annotations.NullMarked;

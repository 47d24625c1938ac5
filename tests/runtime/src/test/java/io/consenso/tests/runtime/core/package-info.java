// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
/** Tests the core of the runtime without its features, and the ways in which a feature plugs into it. */
@NullMarked
package io.consenso.tests.runtime.core;

import org.jspecify.annotations.NullMarked;

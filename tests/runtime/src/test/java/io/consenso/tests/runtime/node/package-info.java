// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
/** Tests what the groups of a node share: addresses and memory. */
@NullMarked
package io.consenso.tests.runtime.node;

import org.jspecify.annotations.NullMarked;

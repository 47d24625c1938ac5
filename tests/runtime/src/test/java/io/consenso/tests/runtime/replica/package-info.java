// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
/** Tests the life of a whole replica: health, roles, errors and closing. */
@NullMarked
package io.consenso.tests.runtime.replica;

import org.jspecify.annotations.NullMarked;

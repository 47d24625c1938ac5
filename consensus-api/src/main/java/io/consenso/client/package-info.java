// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
/** Commands, queries and administration for programs that are not members of a group. */
@NullMarked
package io.consenso.client;

import org.jspecify.annotations.NullMarked;

// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
/** The network and the storage of groups that live only in memory. */
@NullMarked
package io.consenso.spring.boot.internal.memory;

import org.jspecify.annotations.NullMarked;

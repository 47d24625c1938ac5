// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
/** Finds partitions and passes calls to them, on members and in remote clients. */
@NullMarked
package io.consenso.partitions.internal.route;

import org.jspecify.annotations.NullMarked;

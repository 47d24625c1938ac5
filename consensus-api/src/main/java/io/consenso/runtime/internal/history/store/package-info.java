// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
/** The format of an archive, and the reading of recorded snapshots and log entries. Needs no running replica. */
@NullMarked
package io.consenso.runtime.internal.history.store;

import org.jspecify.annotations.NullMarked;

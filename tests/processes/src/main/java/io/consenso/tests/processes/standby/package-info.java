// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
/** A group has voters in one site and stand-bys in another. It moves between them, and loses one. */
@NullMarked
package io.consenso.tests.processes.standby;

import org.jspecify.annotations.NullMarked;

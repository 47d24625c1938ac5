// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
/** Tests the durable state: its formats, and slow or full disks. */
@NullMarked
package io.consenso.tests.runtime.log;

import org.jspecify.annotations.NullMarked;

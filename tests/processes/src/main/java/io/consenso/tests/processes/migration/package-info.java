// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
/** The job queue of the guide "Change your application", and its migration from version 1 to 2 under load. */
@NullMarked
package io.consenso.tests.processes.migration;

import org.jspecify.annotations.NullMarked;

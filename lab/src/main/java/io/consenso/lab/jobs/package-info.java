// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
/** The job queue of the guide "Change your application", in versions 1 and 2. */
@NullMarked
package io.consenso.lab.jobs;

import org.jspecify.annotations.NullMarked;

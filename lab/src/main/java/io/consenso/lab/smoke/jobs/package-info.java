// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
/** Takes three processes of the job queue from version 1 to 2 under load. */
@NullMarked
package io.consenso.lab.smoke.jobs;

import org.jspecify.annotations.NullMarked;

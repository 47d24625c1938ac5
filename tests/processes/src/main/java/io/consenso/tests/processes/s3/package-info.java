// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
/** A real server for archives in S3. */
@NullMarked
package io.consenso.tests.processes.s3;

import org.jspecify.annotations.NullMarked;

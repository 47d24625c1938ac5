// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
/** Keeps an archive in Amazon S3 or a compatible server. An application only needs this module on its class path. */
@NullMarked
package io.consenso.s3;

import org.jspecify.annotations.NullMarked;

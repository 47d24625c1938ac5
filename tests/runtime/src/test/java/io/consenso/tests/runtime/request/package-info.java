// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
/** Tests commands and queries. */
@NullMarked
package io.consenso.tests.runtime.request;

import org.jspecify.annotations.NullMarked;

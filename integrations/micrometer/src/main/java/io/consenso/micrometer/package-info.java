// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
/** Metrics of replicas for Micrometer. */
@NullMarked
package io.consenso.micrometer;

import org.jspecify.annotations.NullMarked;

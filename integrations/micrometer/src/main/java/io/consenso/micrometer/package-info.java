// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
/** Metrics of replicas for Micrometer, and health and metrics over HTTP. */
@NullMarked
package io.consenso.micrometer;

import org.jspecify.annotations.NullMarked;

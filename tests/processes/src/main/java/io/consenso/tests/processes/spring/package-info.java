// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
/** Runs the executable jar of the guide to Spring Boot as real processes, under faults. */
@NullMarked
package io.consenso.tests.processes.spring;

import org.jspecify.annotations.NullMarked;

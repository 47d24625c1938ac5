// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
/** Runs each state machine of a Spring Boot application as a replicated group; see {@link io.consenso.spring.boot.ReplicatedGroup}. */
@NullMarked
package io.consenso.spring.boot;

import org.jspecify.annotations.NullMarked;

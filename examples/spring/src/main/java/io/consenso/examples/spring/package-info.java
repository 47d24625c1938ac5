// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
/** The service of the guide to Spring Boot: a scheduled job, a lock and a replicated state. */
@NullMarked
package io.consenso.examples.spring;

import org.jspecify.annotations.NullMarked;

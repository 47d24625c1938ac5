// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
/** Offers the locks and elections of a {@link io.consenso.coordination.service.Coordination} to Spring Integration. */
@NullMarked
package io.consenso.spring.integration;

import org.jspecify.annotations.NullMarked;

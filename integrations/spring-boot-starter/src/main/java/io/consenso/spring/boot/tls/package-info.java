// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
/** Gives the transport the keys of the SSL bundle that {@code consenso.tls.bundle} names. */
@NullMarked
package io.consenso.spring.boot.tls;

import org.jspecify.annotations.NullMarked;

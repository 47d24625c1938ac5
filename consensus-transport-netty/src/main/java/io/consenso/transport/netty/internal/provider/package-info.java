// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
/** Offers public types of this module as services. */
@NullMarked
package io.consenso.transport.netty.internal.provider;

import org.jspecify.annotations.NullMarked;

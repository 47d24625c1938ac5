// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
/** The lookup of addresses and services in the hosts file and at the name servers. */
@NullMarked
package io.consenso.transport.netty.internal.dns;

import org.jspecify.annotations.NullMarked;

// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
/** Base classes for wrappers of a state machine, a transport or a storage. Each forwards all that it does not override. */
@NullMarked
package io.consenso.forwarding;

import org.jspecify.annotations.NullMarked;

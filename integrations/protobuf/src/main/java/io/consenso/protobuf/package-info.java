// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
/** Codecs for messages of Protocol Buffers. */
@NullMarked
package io.consenso.protobuf;

import org.jspecify.annotations.NullMarked;

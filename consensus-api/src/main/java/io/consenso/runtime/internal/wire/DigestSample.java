// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.wire;

/** The running digest of a replica after one entry. */
public record DigestSample(long index, int digest) {}

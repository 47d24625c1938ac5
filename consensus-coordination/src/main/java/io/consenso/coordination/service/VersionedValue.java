// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.coordination.service;

import io.consenso.Bytes;

/**
 * A value of a {@link SharedMap}.
 *
 * @param value the value
 * @param version the version, larger than those of all earlier writes to any map
 */
public record VersionedValue(Bytes value, long version) {}

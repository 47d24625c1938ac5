// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.client;

import java.util.Optional;

/**
 * What a member has found in a {@linkplain Admin#check check}. Both values are empty while it works on it.
 *
 * @param value the digest of its whole state, in hexadecimal
 * @param problem why it has no digest at that entry
 */
public record StateDigest(Optional<String> value, Optional<String> problem) {}

// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.testkit.engine;

import io.consenso.PeerId;

/**
 * A message in transit.
 *
 * @param from the sender
 * @param to the receiver
 * @param message the decoded message
 * @param <M> the engines' messages
 */
public record Envelope<M>(PeerId from, PeerId to, M message) {}

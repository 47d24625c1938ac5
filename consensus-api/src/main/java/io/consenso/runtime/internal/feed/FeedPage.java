// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.feed;

import io.consenso.Bytes;
import io.consenso.EventPosition;

/**
 * Consecutive events of a feed.
 *
 * @param events encoded as {@link EventReader} reads them; may be empty
 * @param next where the next page begins
 */
public record FeedPage(Bytes events, EventPosition next) {}

// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso;

/**
 * An event that a command has emitted.
 *
 * @param value the event
 * @param next the place after this event. A subscription from there continues without a gap or a repetition
 * @param <E> the type of the events
 */
public record FeedEvent<E>(E value, EventPosition next) {}

// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.client;

import io.consenso.EventPosition;

/**
 * How far a {@linkplain io.consenso.GroupCalls#consume named consumer} has come.
 *
 * @param name the name of the consumer
 * @param position the stored place after the events that it has handled, without a history
 * @param lag the number of log entries from there to the newest event, or 0 if no event waits
 */
public record ConsumerStatus(String name, EventPosition position, long lag) {}

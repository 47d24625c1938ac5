// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
/**
 * The queues and limits that bound the memory and the time that a connection can take.
 *
 * <p>Clients get about 10 ms of an event loop before it serves the members again, and those with little traffic go
 * first. The node stops reading from a client while its answers pile up, or while there is no memory for its next
 * frame. Frames of up to 4 KiB need none.
 *
 * <p>While others lack memory, the node disconnects a client that sends or reads less than an eighth of the memory that
 * it holds within {@code idleTimeout}. Even if memory is free, it disconnects one that holds some and makes no progress
 * for 20 times as long.
 *
 * <p>When many callers connect at once, these rules apply. They do not affect open connections.
 *
 * <ul>
 *   <li>While all places for handshakes are taken, new callers wait in the queue of the listening socket, even if they
 *       are members. A caller that has a place then loses it after 100 ms of silence, or after 1 s in the handshake.
 *   <li>TLS handshakes run apart from the event loops, on at most half of the processors. While 256 of them are
 *       waiting, the node refuses further clients, which try again.
 *   <li>The TLS handshakes of members go first. A caller claims to be a member before it can prove it, so this order
 *       protects against many clients, but not against an attacker.
 *   <li>A node without a free file descriptor tries each second to accept connections again.
 * </ul>
 */
@NullMarked
package io.consenso.transport.netty.internal.flow;

import org.jspecify.annotations.NullMarked;

// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso;

/**
 * Declares the type of the reply to one kind of command or query. {@link TypedGroup#submit} and {@link TypedGroup#ask}
 * then return that type.
 *
 * <pre>{@code
 * record Submit(String payload) implements Order, TypedRequest<Order, JobId> {}
 * record JobId(long value) implements Answer {}
 *
 * CompletableFuture<JobId> id = jobs.submit(new Submit("report"));
 * }</pre>
 *
 * <p>The compiler checks the callers, but not the state machine. If that replies with another type, the caller gets a
 * {@link ClassCastException} where it uses the reply.
 *
 * @param <K> the type of all commands, or of all queries, of the {@link Schema}; the class must also implement it
 * @param <T> the type of the reply, a subtype of the replies of the schema
 */
public interface TypedRequest<K, T> {}

// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
/**
 * Flow control and load shedding.
 *
 * <p>A command in the log costs its work even if its caller has given up. So each sender keeps only a {@link SendWindow}
 * of commands under way. The others wait in its {@link SendQueue}, where they can still be refused, and where the renewal
 * of a lease can pass them. The senders are each replica, each remote client, and the leader for all its clients together.
 * A backlog that shrinks is a burst. Its window grows as in TCP's slow start, so that later commands of other senders do
 * not overtake it, but only as far as its oldest command can wait for all of it. Until a deadline is missed, a window
 * also grows with the time that its oldest command has waited.
 *
 * <p>One rule sheds commands and queries, in members and in clients: the {@link Shedder}. Like CoDel, it looks only at
 * how long requests have waited. A queue is <em>standing</em> if, for a twentieth of the timeout, every request that it
 * serves has used nine tenths of its time. It is overloaded once its oldest request also runs out of time, which means
 * that it has less time left than the last answer took. From then on the queue refuses such requests. If that goes on for
 * half a timeout, it drops from its head: each arrival since the first refusal displaces up to two requests that have
 * waited for a tenth of their timeout. So the queue becomes short, but never runs out of work. A request that has come
 * since the service overtook the arrivals is not displaced, unless one such request runs out of time.
 * The shedding ends after a quarter of a timeout without a refusal. It also ends after six timeouts, because
 * only a long queue can show whether the load would fit by now.
 */
@NullMarked
package io.consenso.internal.flow;

import org.jspecify.annotations.NullMarked;

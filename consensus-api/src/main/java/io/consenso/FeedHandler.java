// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso;

/**
 * Handles the events of a named consumer; see {@link GroupCalls#consume}. A replica makes one call at a time, on a thread
 * that may block.
 *
 * @param <E> the type of the events
 */
@FunctionalInterface
public interface FeedHandler<E> {
    /**
     * Handles an event. If this method throws, it gets the same event again after a pause of 0.1 to 10 s, and later events
     * wait. An event can also come again after a change of the leader or a restore; {@link FeedEvent#next} identifies
     * it. Only a recovery from a lost majority gives it another position.
     */
    void handle(FeedEvent<E> event) throws Exception;

    /**
     * Called if the next events are no longer kept. Return to continue at {@link EventsLostException#oldest}, for example
     * after you have read the state again. By default, throws: the consumer then waits and reports the loss, until {@link
     * GroupAdmin#removeConsumer} lets it begin anew.
     */
    default void onLoss(EventsLostException loss) throws Exception {
        throw loss;
    }
}

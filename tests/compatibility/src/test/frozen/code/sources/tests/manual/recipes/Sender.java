// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package documented.tests.manual.recipes;

import io.consenso.EventsLostException;
import io.consenso.FeedEvent;
import io.consenso.FeedHandler;
import io.consenso.TypedGroup;
import documented.tests.manual.recipes.Outbox.Delivered;
import documented.tests.manual.recipes.Outbox.Notice;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;

/** Calls the receivers of an {@link Outbox} in parallel. */
final class Sender implements FeedHandler<Notice>, AutoCloseable {
    private static final System.Logger LOG = System.getLogger(Sender.class.getName());

    /** Returns normally only if the receiver has accepted the notice. */
    interface Webhook {
        void call(Notice notice) throws Exception;
    }

    private final TypedGroup<Outbox.Change, ?, String, Notice> group;
    private final Webhook webhook;

    Sender(TypedGroup<Outbox.Change, ?, String, Notice> group, Webhook webhook) {
        this.group = group;
        this.webhook = webhook;
    }

    // tag::sender[]
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final Semaphore calls = new Semaphore(200);
    private final Set<String> busy = ConcurrentHashMap.newKeySet();

    @Override
    public void handle(FeedEvent<Notice> event) throws InterruptedException {
        calls.acquire();
        threads.execute(() -> {
            Notice notice = event.value();
            try {
                if (callUnlessBusy(notice)) {
                    group.propose(new Delivered(notice.receiver(), notice.id())).get();
                }
            } catch (Exception e) {
                LOG.log(System.Logger.Level.WARNING, "Will retry {0}: {1}", notice.id(), e);
            } finally {
                calls.release();
            }
        });
    }

    private boolean callUnlessBusy(Notice notice) throws Exception {
        if (!busy.add(notice.receiver())) {
            return false; // The timer emits the notice again.
        }
        try {
            webhook.call(notice);
            return true;
        } finally {
            busy.remove(notice.receiver());
        }
    }

    @Override
    public void onLoss(EventsLostException loss) {
        // The notices are still in the table, and the timers emit them again.
    }
    // end::sender[]

    @Override
    public void close() {
        threads.shutdownNow();
    }
}

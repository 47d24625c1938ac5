// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.spring.integration;

import io.consenso.tests.fixtures.RealGroup;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;

/** A task on a thread of its own. */
final class Background<T> extends FutureTask<T> {
    final Thread thread = new Thread(this);

    private Background(Callable<T> task) {
        super(task);
    }

    static <T> Background<T> start(Callable<T> task) {
        Background<T> started = new Background<>(task);
        started.thread.setDaemon(true);
        started.thread.start();
        return started;
    }

    void awaitWaiting() throws InterruptedException {
        RealGroup.await(
                () -> thread.getState() == Thread.State.WAITING || thread.getState() == Thread.State.TIMED_WAITING);
    }
}

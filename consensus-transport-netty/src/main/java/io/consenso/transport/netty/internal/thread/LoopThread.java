// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.transport.netty.internal.thread;

import io.consenso.spi.LendingThread;
import io.consenso.spi.Surroundings;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.netty.util.concurrent.EventExecutor;
import io.netty.util.concurrent.FastThreadLocalThread;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** A thread of an event loop. A {@link LendingEventLoop} lends it to lanes; other event loops do not. */
public final class LoopThread extends FastThreadLocalThread implements LendingThread {
    private final Surroundings surroundings;
    private final EndOfPassTasks pass = new EndOfPassTasks();
    private @Nullable EventExecutor loop;
    private @Nullable Predicate<Runnable> lender;

    private LoopThread(Runnable task, String name, Surroundings surroundings) {
        super(task, name);
        this.surroundings = surroundings;
    }

    /** Creates daemon threads for event loops, in the {@link Surroundings} of the thread that creates the factory. */
    public static final class Factory extends DefaultThreadFactory {
        private final Surroundings surroundings = Surroundings.capture();

        public Factory(String name) {
            super(name, true);
        }

        @Override
        protected Thread newThread(Runnable task, String name) {
            return surroundings.createApart(() -> new LoopThread(task, name, surroundings));
        }
    }

    /** Lets {@link #lend} call a function of the event loop that this thread runs. This thread only. */
    void lendWith(EventExecutor lendingLoop, Predicate<Runnable> function) {
        loop = lendingLoop;
        lender = function;
    }

    /** Undoes what handlers or tasks have left on the current thread, if it is of this class. Never throws. */
    static void reset() {
        try {
            if (Thread.currentThread() instanceof LoopThread thread) {
                thread.surroundings.reset();
            }
        } catch (Throwable _) {
            // An error would end the event loop. The next pass tries again.
        }
    }

    /** Returns whether the current thread belongs to the event loop, even if it is lent at the moment. */
    @SuppressWarnings("ReferenceEquality") // the same loop, not an equal one
    public static boolean isIn(EventExecutor loop) {
        return loop.inEventLoop() || (Thread.currentThread() instanceof LoopThread thread && thread.loop == loop);
    }

    @Override
    public boolean lend(Runnable task) {
        return lender != null && lender.test(task);
    }

    /** This thread only. */
    EndOfPassTasks pass() {
        return pass;
    }

    @Override
    public boolean afterPass(Runnable task) {
        return pass.add(task);
    }
}

// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.core.apply;

import io.consenso.ForeignText;
import io.consenso.StateView;
import io.consenso.ViewableState;
import io.consenso.runtime.internal.node.StateReaders;
import io.consenso.spi.Surroundings;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Counts the users of the views of a state, and releases each view after its last one. Readers at the same position share
 * a view. Apply lane only, unless a method says otherwise.
 */
public final class Views {
    private static final Logger LOG = ForeignText.logger("io.consenso.runtime.internal.apply.Views");

    private final String name;
    private final ViewableState state;
    private final Surroundings surroundings = Surroundings.capture();
    private final StateReaders open = new StateReaders();
    private @Nullable Shared current;

    /** A view with its users. */
    public final class Shared {
        private final StateView view;
        private final AtomicInteger users = new AtomicInteger(1);

        private Shared(StateView view) {
            this.view = view;
        }

        /** Runs application code on the view. Any thread that is a user. */
        public <T, E extends Exception> T call(Use<T, E> use) throws E {
            return surroundings.call(() -> use.apply(view));
        }

        /** Ends one use. Any thread. */
        public void release() {
            if (users.decrementAndGet() == 0) {
                try {
                    surroundings.run(view::release);
                } catch (Exception e) {
                    LOG.warn("{}: a view's release() threw", name, e);
                } finally {
                    open.closed();
                }
            }
        }
    }

    /** Code that reads a view. */
    public interface Use<T, E extends Exception> {
        T apply(StateView view) throws E;
    }

    Views(String name, ViewableState state) {
        this.name = name;
        this.state = state;
    }

    /** Returns a view of the current state, which is at this index. The caller must release it. */
    public Shared acquire(long index) {
        if (current == null) {
            current = new Shared(Objects.requireNonNull(state.view(index), "the view is null"));
            open.opened();
        }
        current.users.incrementAndGet();
        return current;
    }

    /** Gives later readers a new view. Call it before the state changes. */
    void outdate() {
        Shared outdated = current;
        if (outdated != null) {
            current = null;
            outdated.release();
        }
    }

    /** Runs the task when no view is open: now, or on the thread that releases the last one. Acquire none until then. */
    void afterLast(Runnable task) {
        outdate();
        open.afterLast(task);
    }
}

// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.spi;

import io.consenso.EventPosition;
import io.consenso.ForeignText;
import io.consenso.GroupPosition;
import io.consenso.Internal;
import io.consenso.ReadMode;
import io.consenso.Version;
import io.consenso.internal.stack.StackProbe;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ThreadFactory;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * What application code finds on its thread: one context class loader, a clear interrupt flag, and nothing that a
 * caller of the library has passed on. Threads serve many groups and applications in turn, so without this class the
 * same log could give different states.
 *
 * @hidden
 */
@Internal
@SuppressWarnings("InvalidBlockTag")
public final class Surroundings {
    private static final Surroundings LIBRARY = new Surroundings(Surroundings.class.getClassLoader());

    /** Bound while the thread is in {@link #callOnPlatformThread}. */
    private static final ScopedValue<Boolean> IN_CALL = ScopedValue.newInstance();

    static {
        // Callers use these classes before a probe, and an overflow in a static initializer breaks a class for good.
        var _ = List.of(
                ReadMode.LINEARIZABLE, Version.FIRST, EventPosition.FIRST, GroupPosition.ZERO, IN_CALL.isBound());
        StackProbe.CALL
                .failure()
                .ifPresent(cause -> ForeignText.logger(Surroundings.class)
                        .warn("cannot test the stack of callers; an overflow may halt a replica", cause));
    }

    private final @Nullable ClassLoader loader;

    /**
     * Application code with a result.
     *
     * @hidden
     */
    @FunctionalInterface
    public interface Call<T, E extends Exception> {
        /** Runs the code. */
        T call() throws E;
    }

    /**
     * Application code without a result.
     *
     * @hidden
     */
    @FunctionalInterface
    public interface Action<E extends Exception> {
        /** Runs the code. */
        void run() throws E;
    }

    private Surroundings(@Nullable ClassLoader loader) {
        this.loader = loader;
    }

    /** Returns the surroundings with the context class loader of the calling thread. */
    public static Surroundings capture() {
        return new Surroundings(Thread.currentThread().getContextClassLoader());
    }

    /** Returns the surroundings for threads that belong to no application. They keep no other class loader in memory. */
    public static Surroundings library() {
        return LIBRARY;
    }

    /**
     * Runs one of several calls in a task that is already in its surroundings, for example the completion of a future.
     * Afterwards, the thread is as it was before.
     */
    public static <E extends Exception> void isolate(Action<E> action) throws E {
        capture().run(action);
    }

    /** Like {@link #isolate(Action)}, but allocates nothing. For the answer to each request. */
    public static <A, B> void isolate(BiConsumer<A, B> action, A first, B second) {
        Thread thread = Thread.currentThread();
        ClassLoader before = thread.getContextClassLoader();
        boolean wasInterrupted = Thread.interrupted();
        try {
            action.accept(first, second);
        } finally {
            reset(thread, before, wasInterrupted);
        }
    }

    /** Runs the code in these surroundings. Afterwards, the thread is as it was before. */
    public <T, E extends Exception> T call(Call<T, E> code) throws E {
        Thread thread = Thread.currentThread();
        ClassLoader before = thread.getContextClassLoader();
        boolean wasInterrupted = Thread.interrupted();
        try {
            setLoader(thread, loader);
            return code.call();
        } finally {
            reset(thread, before, wasInterrupted);
        }
    }

    /** Runs the code in these surroundings. Afterwards, the thread is as it was before. */
    public <E extends Exception> void run(Action<E> code) throws E {
        Thread thread = Thread.currentThread();
        ClassLoader before = thread.getContextClassLoader();
        boolean wasInterrupted = Thread.interrupted();
        try {
            setLoader(thread, loader);
            code.run();
        } finally {
            reset(thread, before, wasInterrupted);
        }
    }

    /**
     * Runs the code like {@link #run}, but keeps an interrupt that arrives meanwhile. For threads of the application,
     * whose interrupts must not be lost.
     */
    public <E extends Exception> void runKeepingInterrupt(Action<E> code) throws E {
        Thread thread = Thread.currentThread();
        ClassLoader before = thread.getContextClassLoader();
        boolean wasInterrupted = Thread.interrupted();
        try {
            setLoader(thread, loader);
            code.run();
        } finally {
            reset(thread, before, wasInterrupted || thread.isInterrupted());
        }
    }

    /** Undoes what application code has left on the calling thread, which must belong to the library. */
    public void reset() {
        reset(Thread.currentThread(), loader, false);
    }

    private static void reset(Thread thread, @Nullable ClassLoader loader, boolean isInterrupted) {
        setLoader(thread, loader);
        if (isInterrupted) {
            thread.interrupt();
        } else {
            Thread.interrupted();
        }
    }

    @SuppressWarnings("ReferenceEquality") // saves the write in nearly all calls
    private static void setLoader(Thread thread, @Nullable ClassLoader loader) {
        if (thread.getContextClassLoader() != loader) {
            thread.setContextClassLoader(loader);
        }
    }

    /** Returns a lane that runs each task in these surroundings. It must not be a light lane. */
    public Host.Lane around(Host.Lane lane) {
        return new Host.Lane() {
            @Override
            public void execute(Runnable task) {
                lane.execute(inside(task));
            }

            @Override
            public void defer(Runnable task) {
                lane.defer(inside(task));
            }

            @Override
            public void after(long delayNanos, Runnable task) {
                lane.after(delayNanos, inside(task));
            }

            @Override
            public void close() {
                lane.close();
            }

            @Override
            public void close(long nanosMax) {
                lane.close(nanosMax);
            }
        };
    }

    /** Allocates nothing when the task runs, because an error there would lose the task. */
    private Runnable inside(Runnable task) {
        Action<RuntimeException> action = task::run;
        return () -> run(action);
    }

    /** Returns a factory of daemon threads with this name that inherit nothing from the thread that needs them. */
    public ThreadFactory threads(String name) {
        return task -> newThread(name, task);
    }

    /** Returns a daemon thread that inherits nothing from the calling thread. */
    @SuppressWarnings("ThreadPriorityCheck") // replaces the inherited priority
    public Thread newThread(String name, Runnable task) {
        Thread thread = new Thread(rootGroup(), task, name, 0, false);
        thread.setDaemon(true);
        thread.setPriority(Thread.NORM_PRIORITY);
        thread.setContextClassLoader(loader);
        return thread;
    }

    /**
     * Returns what the supplier creates on a new thread, and throws what it throws. Use it for code of other libraries that
     * inherits from its thread or remembers its stack. An interrupt does not end the wait.
     */
    public <T> T createApart(Supplier<T> creation) {
        try {
            return CompletableFuture.supplyAsync(
                            creation, task -> newThread("consenso-start", task).start())
                    .join();
        } catch (CompletionException e) {
            if (e.getCause() instanceof Error error) {
                throw error;
            }
            throw e.getCause() instanceof RuntimeException thrown ? thrown : e;
        }
    }

    /**
     * Runs the code on the calling thread, unless that is {@linkplain Host#isCallerVirtual virtual}. Then a new platform
     * thread runs it, with the context class loader and the interrupts of the caller, who waits. For rare calls that take
     * locks which lanes need. Begins with {@link #requireStack}.
     */
    public static <T, E extends Exception> T callOnPlatformThread(Host host, Call<T, E> code) throws E {
        requireStack();
        return ScopedValue.where(IN_CALL, true)
                .call(() -> host.isCallerVirtual() ? new PlatformCall<>(code).call() : code.call());
    }

    /**
     * Throws {@link StackOverflowError} unless the thread has enough stack for a call of the library. Each call of the
     * application begins with this, so that an overflow leaves nothing half done.
     */
    public static void requireStack() {
        try {
            StackProbe.CALL.require();
        } catch (StackOverflowError e) {
            // A call that consists of others, such as closing a node, uses the room that it has found at its start.
            if (!IN_CALL.isBound()) {
                throw e;
            }
        }
    }

    /** Does the same as {@link #callOnPlatformThread} for code without a result. */
    public static <E extends Exception> void runOnPlatformThread(Host host, Action<E> code) throws E {
        var _ = callOnPlatformThread(host, () -> {
            code.run();
            return true;
        });
    }

    /** Another group may limit the priority, handle exceptions, or be interrupted or destroyed by its application. */
    private static ThreadGroup rootGroup() {
        ThreadGroup group = Thread.currentThread().getThreadGroup();
        while (group.getParent() != null) {
            group = group.getParent();
        }
        return group;
    }
}

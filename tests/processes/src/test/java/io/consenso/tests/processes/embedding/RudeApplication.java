// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.processes.embedding;

import io.consenso.Bytes;
import io.consenso.Codec;
import io.consenso.Command;
import io.consenso.DecidingStateMachine;
import io.consenso.EffectSource;
import io.consenso.Effects;
import io.consenso.PeerId;
import io.consenso.PrimaryStateMachine;
import io.consenso.ReplicatedState;
import io.consenso.Role;
import io.consenso.SnapshotMeta;
import io.consenso.StateMachine;
import io.consenso.runtime.ReplicaListener;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Application code that notes what it finds on its thread. Each call leaves an interrupt and another class loader behind,
 * and the first call of each kind throws.
 */
final class RudeApplication implements ReplicaListener {
    static final InheritableThreadLocal<String> OF_CALLER = new InheritableThreadLocal<>();
    static final Bytes FATAL = Bytes.ofUtf8("fatal");

    final ClassLoader loader = new ClassLoader() {};
    final Set<String> calls = ConcurrentHashMap.newKeySet();
    final Set<String> faults = ConcurrentHashMap.newKeySet();

    private final Exception thrown;
    private final Thread caller = Thread.currentThread();
    private final ThreadGroup callers = caller.getThreadGroup();

    RudeApplication(Exception thrown) {
        this.thrown = thrown;
    }

    ReplicatedState state(Class<?> style) {
        return style == StateMachine.class
                ? new Active()
                : style == DecidingStateMachine.class ? new Deciding() : new Primary();
    }

    Bytes call(String name) {
        Thread thread = Thread.currentThread();
        expect(name, "another class loader", loader.equals(thread.getContextClassLoader()));
        expect(name, "an interrupt", !thread.isInterrupted());
        if (!thread.equals(caller)) {
            expect(name, "a thread local", OF_CALLER.get() == null);
            expect(name, "a priority", thread.getPriority() == Thread.NORM_PRIORITY);
            expect(name, "a user thread", thread.isDaemon());
            expect(name, "a thread group", !callers.equals(thread.getThreadGroup()));
        }
        thread.interrupt();
        thread.setContextClassLoader(new ClassLoader() {});
        if (calls.add(name)) {
            RudeApplication.<RuntimeException>throwUnchecked(thrown);
        }
        return Bytes.EMPTY;
    }

    /** A callback that is added to a completed future runs on the thread that adds it, without the library. */
    void callback(String name) {
        if (!Thread.currentThread().equals(caller)) {
            call(name);
        }
    }

    private void expect(String name, String otherwise, boolean claim) {
        if (!claim) {
            faults.add(name + " found " + otherwise);
        }
    }

    /** Throws as Kotlin does. */
    @SuppressWarnings("unchecked")
    private static <E extends Exception> void throwUnchecked(Exception thrown) throws E {
        throw (E) thrown;
    }

    @Override
    public void onRole(Role role, long epoch) {
        call("onRole");
    }

    @Override
    public void onLeader(Optional<PeerId> leader, long epoch) {
        call("onLeader");
    }

    @Override
    public void onSnapshot(SnapshotMeta snapshot, boolean installed) {
        call("onSnapshot");
    }

    @Override
    public void onHalted(Throwable cause) {
        call("onHalted");
    }

    @Override
    public void onClosed() {
        call("onClosed");
    }

    private Bytes apply(String name, Bytes payload) {
        if (payload.equals(FATAL)) {
            throw new AssertionError("expected by the test");
        }
        return call(name);
    }

    abstract class State {
        public <T> Optional<T> feature(Class<T> type) {
            // An exception here only fails the start.
            calls.add("feature");
            call("feature");
            return type == EffectSource.class ? Optional.of(type.cast((EffectSource) this::attach)) : Optional.empty();
        }

        private void attach(Effects effects) {
            expect("attach", "no effects", effects != null);
            calls.add("attach");
            call("attach");
        }

        public void sessionExpired(long session, long timeMillis) {
            call("sessionExpired");
        }

        public void versionRaised(int version) {
            // An exception here halts the replica.
            calls.add("versionRaised");
            call("versionRaised");
        }

        public void historyBegan(long timeMillis) {
            call("historyBegan");
        }

        public Bytes query(Bytes query) {
            return call("query");
        }

        public ReplicatedState.Snapshot snapshot() {
            call("snapshot");
            return new ReplicatedState.Snapshot() {
                @Override
                public void writeTo(OutputStream out) {
                    call("writeTo");
                }

                @Override
                public void release() {
                    call("release");
                }
            };
        }

        public void restore(InputStream in) {
            call("restore");
        }
    }

    private final class Active extends State implements StateMachine {
        @Override
        public Optional<Codec<?>> admissionCodec() {
            // An exception here only fails the start, and one of the codec only refuses a command.
            calls.addAll(List.of("admissionCodec", "decode"));
            call("admissionCodec");
            return Optional.of(Codec.of(Bytes::toArray, bytes -> {
                // The thread of the caller keeps an interrupt, which may be its own.
                callback("decode");
                return Bytes.wrap(bytes);
            }));
        }

        @Override
        public Bytes apply(Command command) {
            return RudeApplication.this.apply("apply", command.payload());
        }
    }

    private final class Deciding extends State implements DecidingStateMachine {
        @Override
        public Bytes decide(Bytes command) {
            return call("decide");
        }

        @Override
        public Bytes apply(Command command, Bytes decision) {
            return RudeApplication.this.apply("apply", command.payload());
        }
    }

    private final class Primary extends State implements PrimaryStateMachine {
        @Override
        public Executed execute(Command request) {
            return new Executed(request.payload(), call("execute"));
        }

        @Override
        public void applyUpdate(Bytes update) {
            RudeApplication.this.apply("applyUpdate", update);
        }
    }
}

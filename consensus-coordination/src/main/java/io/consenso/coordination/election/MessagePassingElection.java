// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.coordination.election;

import io.consenso.PeerId;
import io.consenso.coordination.Member;
import io.consenso.coordination.ProcessRunner;
import io.consenso.coordination.Send;
import io.consenso.coordination.internal.CallbackLanes;
import io.consenso.engine.EngineFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/**
 * An election that runs the process of a message-passing algorithm and notifies the listeners. A subclass supplies the
 * process and the codec.
 *
 * @param <M> the messages of the algorithm
 */
abstract class MessagePassingElection<M> implements Election {
    private final PeerId self;
    private final CallbackLanes callbacks;
    private final Announcing process;
    private final ProcessRunner<M, Announcing> runner;
    private final Map<Object, CompletableFuture<Void>> steppingDown = new ConcurrentHashMap<>();
    private volatile Optional<Leadership> current = Optional.empty();
    private volatile Optional<Leadership> latest = Optional.empty();
    private volatile boolean ended;

    /** Starts the process. */
    MessagePassingElection(Member member, ElectionProcess<M> process, EngineFactory.Codec<M> codec) {
        self = member.self();
        callbacks = new CallbackLanes(member.group() + "/" + member.self(), member.host());
        this.process = new Announcing(process);
        runner = ProcessRunner.start(member, this.process, codec, _ -> end());
    }

    @Override
    public final Optional<Leadership> current() {
        return current;
    }

    @Override
    public final void listen(ElectionListener listener) {
        runner.call((announcing, _) -> announcing.listen(listener));
    }

    @Override
    public final CompletableFuture<Void> stepDown() {
        CompletableFuture<Void> done = new CompletableFuture<>();
        Object key = new Object();
        steppingDown.put(key, done);
        runner.call((announcing, now) -> {
            List<Send<M>> sends = announcing.stepDown(now);
            complete(key, done);
            return sends;
        });
        if (ended) {
            complete(key, done);
        }
        return callbacks.handOver(done);
    }

    /** Steps down first if this process leads. */
    @Override
    public final void close() {
        runner.call(Announcing::stepDown);
        runner.close();
        callbacks.closeAndWait();
    }

    private void complete(Object key, CompletableFuture<Void> done) {
        steppingDown.remove(key);
        done.complete(null);
    }

    private void end() {
        ended = true;
        process.announce(Optional.empty());
        process.publish();
        steppingDown.forEach(this::complete);
    }

    /** Notifies the listeners when a call to the process has changed the leader. */
    private final class Announcing implements ElectionProcess<M> {
        private final ElectionProcess<M> process;
        private final List<ElectionListener> listeners = new ArrayList<>();

        Announcing(ElectionProcess<M> process) {
            this.process = process;
        }

        List<Send<M>> listen(ElectionListener listener) {
            listeners.add(listener);
            Optional<Leadership> now = latest;
            callbacks.tellUrgently(listener, added -> added.onLeader(now));
            return List.of();
        }

        void announce(Optional<Leadership> now) {
            if (now.equals(latest)) {
                return;
            }
            boolean hasLed = latest.filter(known -> known.leader().equals(self)).isPresent();
            latest = now;
            if (hasLed || listeners.isEmpty()) {
                publish();
                // Before the messages that let another process lead.
                callbacks.tellAndWait(listeners, listener -> listener.onLeader(now));
                return;
            }
            // Other changes show when the listeners hear of them, or would if they did not block.
            listeners.forEach(each -> callbacks.tellUrgently(each, listener -> {
                publish();
                listener.onLeader(now);
            }));
            callbacks.tellUrgently(this, Announcing::publish);
        }

        synchronized void publish() {
            current = latest;
        }

        private List<Send<M>> announcing(List<Send<M>> sends) {
            announce(process.leadership());
            return sends;
        }

        @Override
        public List<Send<M>> start(long nowNanos) {
            return announcing(process.start(nowNanos));
        }

        @Override
        public List<Send<M>> receive(long nowNanos, PeerId from, M message) {
            return announcing(process.receive(nowNanos, from, message));
        }

        @Override
        public List<Send<M>> tick(long nowNanos) {
            return announcing(process.tick(nowNanos));
        }

        @Override
        public List<Send<M>> stepDown(long nowNanos) {
            return announcing(process.stepDown(nowNanos));
        }

        @Override
        public Optional<Leadership> leadership() {
            return process.leadership();
        }

        @Override
        public long wakeAtNanos() {
            return process.wakeAtNanos();
        }
    }
}

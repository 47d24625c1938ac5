// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.testkit.engine;

import io.consenso.Bytes;
import io.consenso.PeerId;
import io.consenso.engine.Engine;
import io.consenso.engine.EngineFactory;
import io.consenso.engine.Ready;
import io.consenso.spi.Frame;
import io.consenso.spi.MalformedFrameException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * Creates engines that report their inputs and outputs to an observer. One factory serves all replicas of a group, on
 * one thread.
 *
 * <p>A message counts as sent when the codec encodes it. Sender and receiver are found by the identity of the message
 * object, so engines must not share message objects.
 *
 * @param <M> the engines' messages
 */
public final class ObservedEngines<M> extends ForwardingFactory<M> {
    private final EngineObserver<M> observer;
    private final EngineObserver<M> ignoring = new EngineObserver<>() {};
    private final Predicate<PeerId> isUp;
    private final Map<PeerId, Map<M, Deque<PeerId>>> recipients = new TreeMap<>();
    private final Map<PeerId, Engine<M>> newest = new HashMap<>();

    private ObservedEngines(EngineFactory<M> inner, EngineObserver<M> observer, Predicate<PeerId> isUp) {
        super(inner);
        this.observer = observer;
        this.isUp = isUp;
    }

    /** Wraps a factory so that the observer sees its engines. */
    public static <M> EngineFactory<M> observe(EngineFactory<M> inner, EngineObserver<M> observer) {
        return new ObservedEngines<>(inner, observer, _ -> true);
    }

    /**
     * As {@link #observe(EngineFactory, EngineObserver)}, but only while the replica is up. Code of a killed process
     * still runs until it is unwound; its output never leaves the process and is not observed.
     */
    public static <M> EngineFactory<M> observe(
            EngineFactory<M> inner, EngineObserver<M> observer, Predicate<PeerId> isUp) {
        return new ObservedEngines<>(inner, observer, isUp);
    }

    @Override
    public Engine<M> create(Boot boot) {
        recipients.put(boot.self(), new IdentityHashMap<>());
        observer.booted(boot.self(), boot);
        Engine<M> engine = new ObservedEngine<>(super.create(boot), boot.self(), boot.log(), this);
        newest.put(boot.self(), engine);
        return engine;
    }

    /** Returns the observer of this engine, or one that ignores everything if its process is dead. */
    @SuppressWarnings("ReferenceEquality") // that very engine
    EngineObserver<M> observerOf(PeerId self, Engine<M> engine) {
        return newest.get(self) == engine && isUp.test(self) ? observer : ignoring;
    }

    void remember(PeerId self, Ready<M> ready) {
        Map<M, Deque<PeerId>> own = recipients.get(self);
        if (own != null) {
            remember(own, ready.sendNow());
            remember(own, ready.sendAfterPersist());
        }
    }

    private void remember(Map<M, Deque<PeerId>> own, List<Ready.Send<M>> sends) {
        for (Ready.Send<M> send : sends) {
            own.computeIfAbsent(send.message(), _ -> new ArrayDeque<>(1)).add(send.to());
        }
    }

    private void leaves(M message) {
        for (Map.Entry<PeerId, Map<M, Deque<PeerId>>> sender : recipients.entrySet()) {
            Deque<PeerId> to = sender.getValue().get(message);
            if (to != null) {
                PeerId recipient = to.remove();
                if (to.isEmpty()) {
                    sender.getValue().remove(message);
                }
                if (isUp.test(sender.getKey())) {
                    observer.leaves(sender.getKey(), recipient, message);
                }
                return;
            }
        }
    }

    @Override
    public Codec<M> codec() {
        return new ObservedCodec(super.codec());
    }

    private final class ObservedCodec implements Codec<M> {
        private final Codec<M> codec;

        ObservedCodec(Codec<M> codec) {
            this.codec = codec;
        }

        @Override
        public Frame encode(M message) {
            leaves(message);
            return codec.encode(message);
        }

        @Override
        public M decode(Bytes frame) throws MalformedFrameException {
            return codec.decode(frame);
        }
    }
}

// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.loop;

import io.consenso.Bytes;
import io.consenso.Divergence;
import io.consenso.Membership;
import io.consenso.PeerId;
import io.consenso.runtime.internal.apply.StateFeatures;
import io.consenso.runtime.internal.digest.DigestSamples;
import io.consenso.runtime.internal.digest.DivergenceSearch;
import io.consenso.runtime.internal.log.FrameSender;
import io.consenso.runtime.internal.loop.LoopLane.Reason;
import io.consenso.runtime.internal.node.ReplicaContext;
import io.consenso.runtime.internal.wire.DigestSample;
import io.consenso.runtime.internal.wire.Envelope;
import io.consenso.runtime.internal.wire.Headers;
import io.consenso.runtime.internal.wire.Sender;
import io.consenso.runtime.proto.DigestReport;
import io.consenso.spi.MalformedFrameException;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Connects the comparison of digests with the loop. Loop lane only, unless a method says otherwise. */
final class DigestComparison {
    private final ReplicaContext context;
    private final LoopLane lane;
    private final Sender sender;
    private final StateFeatures features;
    private final CurrentEngine<?> current;
    private final DigestSamples samples;
    private final Consumer<Throwable> halt;

    /** Created at the first difference or check, so most replicas never have one. */
    private volatile @Nullable DivergenceSearch search;

    DigestComparison(
            ReplicaContext context,
            LoopLane lane,
            Sender sender,
            StateFeatures features,
            CurrentEngine<?> current,
            Consumer<Throwable> halt) {
        this.context = context;
        this.lane = lane;
        this.sender = sender;
        this.features = features;
        this.current = current;
        this.halt = halt;
        samples = new DigestSamples(features.digest(), (peer, sample, isEqual) -> {
            if (!isEqual || search != null) {
                search().compared(peer, sample, isEqual);
            }
        });
    }

    /** Returns the replicas that are known to differ. Any thread. */
    List<Divergence> known() {
        DivergenceSearch begun = search;
        return begun == null ? List.of() : begun.known();
    }

    /** Compares the digest of the whole state with those of the others. Any thread. */
    void checked(long index, int digest, boolean isCanonical) {
        lane.submit(Reason.DUTY, () -> search().checked(index, digest, isCanonical));
    }

    /** Adds the digest to a frame of the engine, if one is due for its receiver. */
    <M> FrameSender.Prepared<M> addTo(FrameSender.Prepared<M> frame, long nowNanos) {
        DigestSample sample = samples.takeFor(frame.to(), current.progress().membership(), nowNanos);
        return sample == null ? frame : frame.with(sample);
    }

    /** Compares the digest in an accepted frame of the engine, if it has one. */
    void onFrame(PeerId from, Bytes frame) {
        DigestSample sample = Envelope.digest(frame);
        if (sample != null) {
            samples.received(from, sample);
        }
    }

    void onReport(PeerId from, Bytes content) throws MalformedFrameException {
        search().onReport(from, Headers.parse(content, DigestReport.parser()).header());
    }

    private DivergenceSearch search() {
        DivergenceSearch begun = search;
        if (begun == null) {
            begun = new DivergenceSearch(context, features.digest(), sender, new FromSearch());
            search = begun;
        }
        return begun;
    }

    private final class FromSearch implements DivergenceSearch.Events {
        @Override
        public Membership members() {
            return current.progress().membership();
        }

        @Override
        public void after(long delayNanos, Runnable task) {
            lane.lane().after(delayNanos, () -> lane.submit(Reason.DUTY, task::run));
        }

        @Override
        public boolean hasFeatures() {
            return features.isAny();
        }

        @Override
        public void halt(Throwable cause) {
            halt.accept(cause);
        }
    }
}

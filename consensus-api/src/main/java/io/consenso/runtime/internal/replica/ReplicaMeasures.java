// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.replica;

import io.consenso.LearnerLag;
import io.consenso.ReplicatedState;
import io.consenso.internal.flow.Capacity;
import io.consenso.internal.metrics.Metric;
import io.consenso.internal.metrics.MetricSource;
import io.consenso.internal.metrics.ReplicaFigures;
import io.consenso.internal.metrics.SampledLatency;
import io.consenso.runtime.internal.core.request.RequestCounts;
import io.consenso.runtime.internal.feed.Feed;
import io.consenso.spi.SnapshotStore;
import java.util.Optional;
import java.util.function.ToDoubleFunction;

/** Reads the {@link Metric}s of a replica from its state, or else from its other parts. Thread-safe. */
final class ReplicaMeasures extends ReplicaFigures {
    private final ReplicaAssembly parts;
    private final RequestCounts counts;
    private final Optional<MetricSource> ofState;

    ReplicaMeasures(ReplicaAssembly parts, ReplicatedState state) {
        this.parts = parts;
        counts = parts.requests.counts();
        ofState = state.feature(MetricSource.class);
    }

    @Override
    public double read(Metric metric) {
        double value = ofState.isPresent() ? ofState.get().read(metric) : Double.NaN;
        return Double.isNaN(value) ? ofRuntime(metric) : value;
    }

    @Override
    public Optional<String> advice() {
        return ofState.flatMap(MetricSource::advice);
    }

    private double ofRuntime(Metric metric) {
        return switch (metric) {
            case STATE_BYTES ->
                parts.snapshots
                        .store()
                        .latestEvenIfDamaged()
                        .map(SnapshotStore.Stored::length)
                        .orElse(0L)
                        .doubleValue();
            case CONSUMER_LAG ->
                (double) parts.features.effects.consumers().positions().lag();
            case REJECTIONS -> counts.rejections().doubleValue();
            case REFUSALS -> counts.refusals().doubleValue();
            case SHEDDING_COMMANDS ->
                parts.loop.batcher().shedding().map(Capacity::perSecond).orElse(0.0);
            case SHEDDING_QUERIES ->
                parts.requests.queryLoad().shedRate(parts.loop.context().host().nanoTime());
            case COMMAND_MAX_SECONDS ->
                counts.commands().maxSeconds(parts.loop.context().host().nanoTime());
            case QUERY_MAX_SECONDS ->
                counts.queries().maxSeconds(parts.loop.context().host().nanoTime());
            case APPLY_READ_WAIT -> parts.features.prefetch.waitShare();
            case DISK_SPACE_STATE -> parts.features.space.reported().level();
            case TIMERS -> (double) parts.features.effects.timers().timers().count();
            case TIMER_FAILURES ->
                (double) parts.features.effects.timers().failures().count();
            case FEED_BYTES ->
                parts.features.effects.feed().map(Feed::bytes).orElse(0L).doubleValue();
            case FEED_OLDEST_SECONDS ->
                parts.features.effects.feed().map(Feed::oldestAgeMillis).orElse(0L) / 1e3;
            case STANDBY_LAG_ENTRIES -> worstLag(lag -> (double) lag.entries());
            case STANDBY_LAG_SECONDS -> worstLag(lag -> lag.age().toMillis() / 1e3);
            default ->
                parts.features.archiver().map(archiver -> archiver.read(metric)).orElse(Double.NaN);
        };
    }

    private double worstLag(ToDoubleFunction<LearnerLag> figure) {
        return parts.features.lags.read().stream().mapToDouble(figure).max().orElse(0);
    }

    @Override
    public SampledLatency commands() {
        return counts.commands();
    }

    @Override
    public SampledLatency queries() {
        return counts.queries();
    }

    @Override
    public long fetchedBytes() {
        return parts.snapshots.transfer().fetchedBytes();
    }

    @Override
    public boolean isRestoring() {
        return parts.snapshots.transfer().isRestoring();
    }
}

// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.loop;

import io.consenso.Bytes;
import io.consenso.PeerId;
import io.consenso.Role;
import io.consenso.engine.Progress;
import io.consenso.runtime.internal.core.log.PeerStorages;
import io.consenso.runtime.internal.core.log.ReplicaLog;
import io.consenso.runtime.internal.member.GroupFormation;
import io.consenso.runtime.internal.quiescence.Pacing;
import io.consenso.runtime.internal.wire.EntryCodec;
import io.consenso.runtime.internal.wire.Envelope;
import io.consenso.runtime.internal.wire.Headers;
import io.consenso.runtime.proto.Block;
import io.consenso.runtime.proto.LogEnd;
import io.consenso.spi.MalformedFrameException;

/** Passes each accepted frame that is not for the engine to the part that handles its kind. Loop lane only. */
final class RuntimeFrames {
    private final ReplicaLog log;
    private final GroupFormation formation;
    private final Pacing pacing;
    private final ProposalBatcher ordering;
    private final Operations operations;
    private final DigestComparison digests;
    private final ReadyExecutor<?> executor;
    private final SnapshotFrames snapshots;

    RuntimeFrames(
            ReplicaLog log,
            GroupFormation formation,
            Pacing pacing,
            ProposalBatcher ordering,
            Operations operations,
            DigestComparison digests,
            ReadyExecutor<?> executor,
            SnapshotFrames snapshots) {
        this.log = log;
        this.formation = formation;
        this.pacing = pacing;
        this.ordering = ordering;
        this.operations = operations;
        this.digests = digests;
        this.executor = executor;
        this.snapshots = snapshots;
    }

    /** Returns false if the frame was dropped for lack of memory. */
    boolean receive(PeerId from, Envelope envelope, Progress progress, long nowNanos) throws MalformedFrameException {
        Bytes content = envelope.content();
        PeerStorages peers = log.stored().peers();
        switch (envelope.kind()) {
            // The router has handled these.
            case ENGINE, STORAGE_MISMATCH, STORAGE_REPLACED, HELLO, HELLO_CONFIRMED, CONFIG_MISMATCH -> {}
            case FORWARD -> {
                Headers.Parsed<Block> block = Headers.parse(content, Block.parser());
                if (progress.role() == Role.LEADER) {
                    executor.hurry();
                    ordering.add(EntryCodec.fromProto(block.header(), block.rest()));
                }
            }
            case SNAPSHOT_REQUEST -> {
                return !digests.mayGiveSnapshot(from) || snapshots.onRequest(from, content);
            }
            case SNAPSHOT_CHUNK -> snapshots.onChunk(from, content);
            case LOG_NEED -> snapshots.onLogNeed(from, content);
            case SLEEP ->
                pacing.onSleepRequest(
                        from,
                        logEnd(content),
                        progress,
                        log.tail().lastIndex(),
                        operations.duties().allowSleep(progress, false),
                        nowNanos);
            case ASLEEP -> pacing.onAsleep(from, logEnd(content), progress);
            case DIGESTS -> {
                if (!peers.isOther(from, envelope.storageId())) {
                    digests.onReport(from, envelope);
                }
            }
            case SUCCESSION -> operations.onSuccession(from, peers.counts(from, envelope.storageId()), content);
            case CLOCK -> operations.clocks().receive(from, content, nowNanos);
            case WAKE -> formation.removals().tellIfRemoved(from, progress);
            case REMOVED -> formation.removals().onRemoved(from, logEnd(content).getIndex());
        }
        return true;
    }

    static LogEnd logEnd(Bytes content) throws MalformedFrameException {
        return Headers.parse(content, LogEnd.parser()).header();
    }
}

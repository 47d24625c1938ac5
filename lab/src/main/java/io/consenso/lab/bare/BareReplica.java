// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab.bare;

import io.consenso.Bytes;
import io.consenso.Membership;
import io.consenso.PeerId;
import io.consenso.Role;
import io.consenso.SnapshotMeta;
import io.consenso.engine.Engine;
import io.consenso.engine.EngineFactory;
import io.consenso.engine.Progress;
import io.consenso.engine.Ready;
import io.consenso.spi.Entry;
import io.consenso.spi.Log;
import io.consenso.spi.MalformedFrameException;
import io.consenso.spi.Storage;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Drives one engine on the thread of its node. Other threads may only propose and ask for the leader's epoch. */
final class BareReplica<M> {
    static final long NOT_LEADER = -1;

    private static final int PROPOSALS_MAX = 2;
    private static final int ENTRIES_PER_COMPACTION = 256;
    private static final int ENTRIES_KEPT = 128;

    private final BareNode node;
    private final String group;
    private final EngineFactory<M> protocol;
    private final BareLog log;
    private final Engine<M> engine;
    private final Map<PeerId, M> commitNotices = new HashMap<>();
    private final Queue<Proposed> proposed = new ArrayDeque<>();
    private final List<Bytes> commands = new ArrayList<>();
    private List<CompletableFuture<Bytes>> replies = new ArrayList<>();
    private @Nullable Ready<M> polled;
    private long applied;
    private long proposals;
    private long counter;
    private boolean isDirty;
    private volatile long leaderEpoch = NOT_LEADER;

    /** The replies for one entry, which the engine appends somewhere after this index. */
    private record Proposed(long afterIndex, List<CompletableFuture<Bytes>> replies) {}

    BareReplica(BareNode node, String group, EngineFactory<M> protocol, Membership members, Log stored) {
        this.node = node;
        this.group = group;
        this.protocol = protocol;
        log = new BareLog(stored);
        engine = protocol.create(new EngineFactory.Boot(
                node.transport().self(),
                members,
                Optional.empty(),
                Optional.empty(),
                log,
                new SplittableRandom(),
                node.nowNanos()));
    }

    /** Returns the epoch in which this replica leads, or {@link #NOT_LEADER}. */
    long leaderEpoch() {
        return leaderEpoch;
    }

    /** Submits a command. It fails unless this replica leads until the command is committed. */
    CompletableFuture<Bytes> propose(Bytes command) {
        CompletableFuture<Bytes> reply = new CompletableFuture<>();
        node.submit(() -> {
            commands.add(command);
            replies.add(reply);
            touch();
        });
        return reply;
    }

    void receive(PeerId from, Bytes frame) {
        touch();
        try {
            engine.receive(from, protocol.codec().decode(frame));
        } catch (MalformedFrameException e) {
            throw new IllegalStateException(e);
        }
    }

    boolean isBusy() {
        return !replies.isEmpty() || !proposed.isEmpty();
    }

    void checkTimer() {
        if (polled == null || polled.wakeAtNanos() <= node.nowNanos()) {
            touch();
        }
        if (proposed.isEmpty() && !commitNotices.isEmpty()) {
            commitNotices.forEach(this::transmit);
            commitNotices.clear();
        }
    }

    private void touch() {
        if (!isDirty) {
            isDirty = true;
            node.pollSoon(this);
            engine.tick(node.nowNanos());
        }
    }

    /** Proposes, sends and applies. Adds the changes of the log to the batches. */
    void poll(List<Storage.GroupBatch> batches) {
        if (canPropose()) {
            engine.propose(List.of(new Engine.Proposal(++proposals, Bytes.concat(commands))));
            proposed.add(new Proposed(log.lastIndex(), replies));
            commands.clear();
            replies = new ArrayList<>();
        }
        isDirty = false;
        Ready<M> ready = engine.poll();
        polled = ready;
        if (!ready.persist().isEmpty()) {
            log.add(ready.persist());
            batches.add(new Storage.GroupBatch(group, ready.persist()));
        }
        send(ready.sendNow());
        onProgress(ready.progress());
    }

    private boolean canPropose() {
        return !replies.isEmpty() && proposed.size() < PROPOSALS_MAX;
    }

    private void onProgress(Progress progress) {
        if (progress.fetch().isPresent()) {
            throw new IllegalStateException(group + " needs a snapshot, but the bare driver has none");
        }
        long epoch = progress.role() == Role.LEADER ? progress.epoch() : NOT_LEADER;
        if (epoch != leaderEpoch || !progress.refused().isEmpty()) {
            leaderEpoch = epoch;
            while (!proposed.isEmpty()) {
                proposed.remove()
                        .replies()
                        .forEach(reply -> reply.completeExceptionally(new IllegalStateException("not the leader")));
            }
        }
        while (applied < progress.commitIndex()) {
            apply(Objects.requireNonNull(log.entry(++applied)), progress.membership());
        }
    }

    private void apply(Entry entry, Membership members) {
        if (entry.kind() == Entry.Kind.COMMANDS
                && !proposed.isEmpty()
                && entry.index() > proposed.element().afterIndex()) {
            for (CompletableFuture<Bytes> reply : proposed.remove().replies()) {
                reply.complete(Bytes.ofLong(++counter));
            }
        }
        if (entry.index() % ENTRIES_PER_COMPACTION == 0) {
            node.submit(() -> {
                touch();
                engine.snapshotTaken(
                        new SnapshotMeta(entry.index(), entry.epoch(), members),
                        Math.min(entry.index() - ENTRIES_KEPT, engine.replicatedIndex()));
            });
        }
    }

    /** Continues after the changes of the last poll are durable. */
    void afterWrite() {
        Ready<M> ready = Objects.requireNonNull(polled);
        send(ready.sendAfterPersist());
        if (!ready.persist().isEmpty()) {
            touch();
            engine.persisted(ready.batch());
        } else if (canPropose()) {
            touch();
        }
    }

    private void send(List<Ready.Send<M>> messages) {
        for (Ready.Send<M> send : messages) {
            if (protocol.isCommitNotice(send.message())) {
                commitNotices.put(send.to(), send.message());
            } else {
                if (!protocol.entries(send.message()).isEmpty()) {
                    commitNotices.remove(send.to());
                }
                transmit(send.to(), send.message());
            }
        }
    }

    private void transmit(PeerId to, M message) {
        node.transport().send(group, to, protocol.codec().encode(message));
    }
}

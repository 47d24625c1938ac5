// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.core.loop;

import io.consenso.Bytes;
import io.consenso.PeerId;
import io.consenso.Role;
import io.consenso.engine.Engine;
import io.consenso.engine.InvariantViolation;
import io.consenso.engine.Progress;
import io.consenso.internal.disk.SpaceState;
import io.consenso.internal.flow.Capacity;
import io.consenso.internal.race.Racy;
import io.consenso.runtime.internal.core.Holds;
import io.consenso.runtime.internal.core.apply.ApplyLane;
import io.consenso.runtime.internal.core.apply.EntryMaker;
import io.consenso.runtime.internal.core.log.GroupSetup;
import io.consenso.runtime.internal.core.log.LogMemory;
import io.consenso.runtime.internal.core.log.LogTail;
import io.consenso.runtime.internal.core.request.ClientBlock;
import io.consenso.runtime.internal.core.request.LocalRequests;
import io.consenso.runtime.internal.core.request.OwnSession;
import io.consenso.runtime.internal.core.request.Proposals;
import io.consenso.runtime.internal.node.ReplicaContext;
import io.consenso.runtime.internal.wire.CommandBlock;
import io.consenso.runtime.internal.wire.EntryCodec;
import io.consenso.runtime.internal.wire.Work;
import io.consenso.runtime.proto.EntryHeader;
import io.consenso.spi.Entry;
import io.consenso.spi.MalformedFrameException;
import io.consenso.spi.MemoryBudget;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Forms log entries on the leader. All waiting commands, from this and other replicas, go into one entry. The number of
 * entries in progress is limited; at the limit, commands wait for the next entry. Batches therefore grow with the load,
 * and a single command is proposed immediately. Loop lane only.
 *
 * <p>An entry takes all waiting commands up to {@code batchBytesMax}, and a larger command gets its own entry. While
 * forwarded commands wait, the leader's own commands take at most half of an entry. The leader encodes the entry once,
 * with the time of the group and a random seed, and uses the same bytes for the log and for each message.
 *
 * <p>New commands wait while the {@link Pipeline} is full, or while {@code unsyncedBytesMax} bytes wait
 * for the leader's disk.
 */
public final class ProposalBatcher implements EntryAppender {
    /** The loop checks the memory and the disk again before it proposes more. */
    private static final int ENTRIES_PER_RUN_MAX = 2;

    /** Enough for a command that renews a lease. */
    private static final int RENEWAL_BYTES_MAX = 512;

    /** The objects of a waiting block, and the header of its frame. */
    public static final int BLOCK_COST_BYTES = 256;

    private final GroupSetup<?> setup;
    private final ApplyLane apply;
    private final Holds holds;
    private final CurrentEngine<?> current;
    private final LogMemory memory;
    private final ReplicaContext context;
    private final LocalRequests requests;
    private final Proposals proposals;
    private final OwnSession own;
    private final EntryMaker entries;
    private final EntryMaker.Queue queue = this::collect;
    private final EntryFields fields;
    private final LogTail tail;

    private final ArrayDeque<CommandBlock> forwarded = new ArrayDeque<>();
    private final MemoryBudget.Account memberMemory;
    private final ReceivedBlocks received;
    private final ClientQueue clients;
    private final Pipeline pipeline;
    private final Runnable wake;

    /**
     * The proposals that the engine has not accepted yet. Refused ones are proposed again. If they were dropped, their
     * owners would also repeat the commands before them, which are in the log already.
     */
    private final List<Engine.Proposal> unaccepted = new ArrayList<>();

    /** Whether the next poll tells which of them the engine has refused. */
    private boolean isProposed;

    @Racy("another thread reads it only as a hint for the health")
    private long memberBytes;

    /** Members and clients take turns at filling an entry first, so that neither displaces the other. */
    private boolean areClientsFirst;

    /** Whether the leader's own commands have left no room for a long block of others, which then gets the next entry. */
    private boolean areOthersDisplaced;

    /** Null until the replica begins to close. */
    private volatile @Nullable CompletableFuture<Boolean> flushed;

    private long nextProposal = 1;
    private boolean hasOtherProposal;

    ProposalBatcher(
            ReplicaContext context,
            GroupSetup<?> setup,
            LoopLane lane,
            LocalRequests requests,
            ApplyLane apply,
            LogMemory memory,
            CurrentEngine<?> current,
            Holds holds) {
        this.current = current;
        this.holds = holds;
        this.setup = setup;
        this.apply = apply;

        this.memory = memory;
        this.context = context;
        this.requests = requests;
        proposals = requests.proposals();
        own = requests.session();
        wake = () -> lane.wake(LoopLane.Place.APART);
        received = new ReceivedBlocks(own, proposals);
        clients = new ClientQueue(context.deadline(0), requests, received, apply, wake);
        pipeline = new Pipeline(requests.commitTime());
        entries = apply.replication()
                .newEntryMaker((atIndex, work, whenExecuted) ->
                        apply.execute(atIndex, work, prepared -> lane.submit(() -> whenExecuted.accept(prepared))));
        fields = new EntryFields(context);
        tail = memory.tail();
        memberMemory = context.node().budget().open(MemoryBudget.Use.FORWARDED);
    }

    /** Adds commands that another member has forwarded. */
    void add(CommandBlock block) throws MalformedFrameException {
        BooleanSupplier fits = () -> fits(memberBytes, block) && memberMemory.hasRoom(cost(block));
        received.toLog(block, fits).ifPresent(logged -> {
            memberMemory.acquire(cost(logged));
            memberBytes += logged.size();
            forwarded.add(logged);
        });
    }

    /** Adds commands of a remote client. */
    void addRemote(ClientBlock remote) throws MalformedFrameException {
        CommandBlock block = remote.block();
        Optional<CommandBlock> logged = Optional.empty();
        try {
            if (clients.bytes() < context.options().pendingBytesMax() || mayBeRenewal(block)) {
                logged = received.toLog(block, () -> fits(clients.bytes(), block));
            }
        } finally {
            if (logged.isEmpty()) {
                remote.release().run();
            }
        }
        if (logged.isPresent()) {
            clients.add(remote.with(logged.get()), context.host().nanoTime());
        }
    }

    private static long cost(CommandBlock block) {
        return (long) block.size() + BLOCK_COST_BYTES;
    }

    /** If no block of the same origin waits, one of any size fits. */
    private boolean fits(long waitingBytes, CommandBlock block) {
        return waitingBytes == 0
                || waitingBytes + block.size() <= context.options().pendingBytesMax()
                || mayBeRenewal(block);
    }

    /**
     * The commands of other sessions must not keep a lease from being renewed. A leader cannot read commands, so it takes
     * each small block whose owner waits for no earlier one. The memory budget still limits them.
     */
    private static boolean mayBeRenewal(CommandBlock block) {
        return block.first() == block.floor()
                && !block.commands().isEmpty()
                && block.contentBytes() <= RENEWAL_BYTES_MAX;
    }

    private CommandBlock dequeue() {
        CommandBlock block = forwarded.remove();
        memberBytes -= block.size();
        memberMemory.release(cost(block));
        return block;
    }

    /** Drops the blocks of members and clients. Their owners send them again. */
    void clear() {
        while (!forwarded.isEmpty()) {
            dequeue();
        }
        clients.clear();
    }

    /** Refuses the commands of this replica and of remote clients that cannot be answered in time. */
    void shed(Optional<PeerId> leader, long nowNanos) {
        requests.shedCommands(nowNanos, leader);
        clients.shed(nowNanos);
        CompletableFuture<Boolean> closing = flushed;
        if (closing != null) {
            clients.flush(nowNanos);
            if (leader.isEmpty() || proposals.isFlushed()) {
                closing.complete(true);
            }
        }
    }

    /** Sends the commands that the windows hold back. The future completes when those of this replica have left. Any thread. */
    public CompletableFuture<?> flush() {
        CompletableFuture<Boolean> done =
                proposals.flush() ? new CompletableFuture<>() : CompletableFuture.completedFuture(true);
        flushed = done;
        if (!done.isDone()) {
            wake.run();
        }
        return done;
    }

    /** Returns the capacity for these commands if some were refused lately. Any thread. */
    public Optional<Capacity> shedding() {
        return Stream.concat(
                        proposals.shedding().stream(),
                        clients.shedding(context.host().nanoTime()).stream())
                .reduce(Capacity::plus)
                // A sender with cheap commands cannot see that those of others keep the state machine busy.
                .map(own -> own.plus(new Capacity(0, requests.groupCost().isBusy())));
    }

    /** Returns about how many bytes wait at the senders whose windows have room. */
    private long readyBytes(boolean withOwn, long nowNanos) {
        boolean hasOwn = withOwn && requests.maySendCommands(Long.MAX_VALUE, nowNanos, wake);
        return memberBytes
                + (clients.maySend(nowNanos) ? clients.bytes() : 0)
                + (hasOwn ? requests.sender().unsentBytes() : 0);
    }

    private int roomFor(long bytes, long nowNanos) {
        return pipeline.room(bytes / context.options().batchBytesMax(), nowNanos);
    }

    /** Returns when the loop must run to propose waiting commands. */
    long wakeAt(long nowNanos) {
        long roomAt = pipeline.roomAt(nowNanos);
        return roomAt != LoopTask.NEVER && hasWaiting() ? roomAt : LoopTask.NEVER;
    }

    /** Proposes as many entries as may be in progress, if there is memory for them. */
    void proposeCommands(Engine<?> engine, long commitIndex, long nowNanos) throws MalformedFrameException {
        long bytes = readyBytes(true, nowNanos);
        int room = Math.min(ENTRIES_PER_RUN_MAX, roomFor(bytes, nowNanos));
        long newEntries = entries.isFree() ? Math.max(0, room - unaccepted.size()) : 0;
        if (memory.reserveOrWait(Math.min(bytes, newEntries * context.options().batchBytesMax()))) {
            propose(engine, commitIndex, room);
        } else if (memory.mustProbe(context.node().log().isWritingSince(nowNanos - setup.timeoutNanos()))) {
            tryAppend(EntryKind.EMPTY);
        }
    }

    private boolean isHeld() {
        return holds.isHeld(Holds.Scope.COMMANDS);
    }

    /** A leader that hands over keeps commands waiting. */
    private boolean takesEntries(boolean isExpiry) {
        Progress progress = current.progress();
        return progress.role() == Role.LEADER
                && progress.successor().isEmpty()
                && !tail.isFullWith(0)
                && (isExpiry ? context.space().allowsExpiry() : context.space().state() != SpaceState.FULL);
    }

    boolean mayProposeCommands() {
        return takesEntries(false) && !holds.isHeld(Holds.Scope.PROPOSALS);
    }

    @Override
    public boolean mayAppend(EntryKind kind) {
        return !holds.isAnyHeld(kind.stoppedBy) && takesEntries(kind == EntryKind.EXPIRY);
    }

    @Override
    public void append(EntryKind kind, EntryHeader.Builder header) {
        // An entry that is not in the log yet has earlier outcomes.
        boolean isSealed = kind.fields.contains(EntryKind.Field.SEAL) && isDrained();
        append(kind, header, isSealed ? fields.nextSeal() : Bytes.EMPTY);
    }

    private void append(EntryKind kind, EntryHeader.Builder header, Bytes seal) {
        InvariantViolation.check(!holds.isAnyHeld(kind.stoppedBy), "a feature has appended an entry despite a hold");
        fields.addTo(header.setStyle(setup.style()), kind, apply.version());
        hasOtherProposal = true;
        current.get().propose(List.of(proposal(EntryCodec.encode(header, List.of(), seal))));
    }

    @Override
    public void appendSeal(EntryKind kind, Bytes seal, boolean overrules) {
        append(kind, EntryHeader.newBuilder().setAppendedMillis(overrules ? fields.appendedMillis() : 0), seal);
    }

    @Override
    public boolean isDrained() {
        return entries.isFree() && unaccepted.isEmpty();
    }

    @Override
    public boolean hasProposed() {
        return isProposed || hasOtherProposal;
    }

    @Override
    public boolean hasUncommitted() {
        return !pipeline.isEmpty();
    }

    public EntryFields fields() {
        return fields;
    }

    private void propose(Engine<?> engine, long commitIndex, int room) throws MalformedFrameException {
        if (!unaccepted.isEmpty()) {
            unaccepted.replaceAll(refused -> proposal(refused.payload()));
        }
        Optional<Bytes> payload = entries.completed();
        if (payload.isPresent()) {
            unaccepted.add(proposal(payload.get()));
        }
        while (!isHeld() && unaccepted.size() < room) {
            payload = entries.next(queue, commitIndex);
            if (payload.isEmpty()) {
                break;
            }
            unaccepted.add(proposal(payload.get()));
        }
        if (!unaccepted.isEmpty()) {
            isProposed = true;
            engine.propose(unaccepted.size() == 1 ? List.of(unaccepted.getFirst()) : List.copyOf(unaccepted));
        }
    }

    private Engine.Proposal proposal(Bytes payload) {
        return new Engine.Proposal(nextProposal++, payload);
    }

    /** Processes a poll of a leader. Returns whether another entry can be proposed now. */
    boolean afterPoll(List<Entry> appended, Progress progress, long lastIndex, long nowNanos) {
        hasOtherProposal = false;
        pipeline.afterPoll(appended, progress.commitIndex(), nowNanos);
        entries.afterPoll(appended, progress.commitIndex());
        if (entries.isFree() && !entries.hasLeft()) {
            clients.allEncoded();
        }
        clients.afterPoll(lastIndex);
        if (isProposed) {
            isProposed = false;
            if (progress.refused().isEmpty()) {
                unaccepted.clear();
            } else {
                unaccepted.removeIf(proposal -> !progress.refused().contains(proposal.id()));
            }
        }
        if (!unaccepted.isEmpty()) {
            // The engine has room again after one of its next inputs.
            return false;
        }
        long bytes = readyBytes(own.id() != 0, nowNanos);
        return (bytes > 0 || entries.hasLeft()) && !isHeld() && entries.isFree() && roomFor(bytes, nowNanos) > 0;
    }

    /** Discards the state of the previous leadership. The owners of the discarded commands send them again. */
    void leaderChanged() {
        pipeline.clear();
        unaccepted.clear();
        hasOtherProposal = false;
        received.clear();
        entries.reset();
    }

    @Override
    public boolean hasWaiting() {
        return hasForwarded() || requests.sender().hasUnsent();
    }

    /** Returns whether commands of other members or of remote clients wait for an entry. Any thread, as a hint. */
    public boolean hasForwarded() {
        return memberBytes + clients.bytes() > 0;
    }

    private Optional<Work> collect(List<CommandBlock> first) throws MalformedFrameException {
        if (first.isEmpty() && !hasWaiting()) {
            return Optional.empty();
        }
        List<CommandBlock> blocks = new ArrayList<>(1);
        int bytes = 0;
        boolean hasRemoteLeft = false;
        for (CommandBlock block : first) {
            bytes += addAwaited(block, blocks);
            hasRemoteLeft |= requests.remote().hasOwner(block.session());
        }
        if (!hasRemoteLeft) {
            clients.allEncoded();
        }
        long now = context.host().nanoTime();
        int bytesMax = context.options().batchBytesMax();
        if (bytes < bytesMax && requests.sender().hasUnsent() && !areOthersDisplaced) {
            Optional<CommandBlock> mine = requests.takeCommands(now, hasForwarded() ? bytesMax / 2 : bytesMax);
            if (mine.isPresent()) {
                blocks.add(mine.get());
                bytes += mine.get().size();
            }
        }
        int before = blocks.size();
        addOthers(blocks, bytesMax - bytes, now);
        areOthersDisplaced = !areOthersDisplaced && blocks.size() == before && readyBytes(false, now) > 0;
        return blocks.isEmpty() ? Optional.empty() : Optional.of(fields.workOf(blocks));
    }

    private void addOthers(List<CommandBlock> blocks, int bytesMax, long nowNanos) throws MalformedFrameException {
        int left = bytesMax - (areClientsFirst ? 0 : addForwarded(blocks, bytesMax));
        left -= clients.takeInto(blocks, left, nowNanos);
        left -= addForwarded(blocks, left);
        areClientsFirst ^= left < bytesMax;
    }

    private int addForwarded(List<CommandBlock> blocks, int bytesMax) throws MalformedFrameException {
        int bytes = 0;
        while (!forwarded.isEmpty()
                && (blocks.isEmpty() || bytes + forwarded.element().size() <= bytesMax)) {
            bytes += addAwaited(dequeue(), blocks);
        }
        return bytes;
    }

    /** Returns the size of what it has added. */
    private int addAwaited(CommandBlock block, List<CommandBlock> blocks) throws MalformedFrameException {
        CommandBlock awaited = received.awaited(block);
        if (awaited == null) {
            return 0;
        }
        blocks.add(awaited);
        return awaited.size();
    }
}

// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.core.loop;

import io.consenso.Bytes;
import io.consenso.engine.Engine;
import io.consenso.engine.Progress;
import io.consenso.internal.LengthPrefixed;
import io.consenso.runtime.internal.core.Holds;
import io.consenso.runtime.internal.core.apply.ApplyLane;
import io.consenso.runtime.internal.core.apply.EntryMaker;
import io.consenso.runtime.internal.core.log.GroupSetup;
import io.consenso.runtime.internal.core.log.LogMemory;
import io.consenso.runtime.internal.core.request.LocalRequests;
import io.consenso.runtime.internal.core.request.OwnSession;
import io.consenso.runtime.internal.core.request.Proposals;
import io.consenso.runtime.internal.core.request.Sessions;
import io.consenso.runtime.internal.node.LongQueue;
import io.consenso.runtime.internal.node.ReplicaContext;
import io.consenso.runtime.internal.wire.CommandBlock;
import io.consenso.runtime.internal.wire.EntryCodec;
import io.consenso.runtime.internal.wire.Work;
import io.consenso.runtime.proto.LeaseStamp;
import io.consenso.spi.Entry;
import io.consenso.spi.MalformedFrameException;
import io.consenso.spi.MemoryBudget;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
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
 * <p>New commands wait while two entries with commands are uncommitted, or while {@code unsyncedBytesMax} bytes wait
 * for the leader's disk.
 */
public final class ProposalBatcher {
    private static final int ENTRIES_IN_FLIGHT_MAX = 2;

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
    private final RandomGenerator random;

    private final ArrayDeque<Queued> forwarded = new ArrayDeque<>();
    private final MemoryBudget.Account memberMemory;
    private final LongQueue inFlight = new LongQueue();

    /**
     * The proposals that the engine has not accepted yet. Refused ones are proposed again. If they were dropped, their
     * owners would also repeat the commands before them, which are in the log already.
     */
    private final List<Engine.Proposal> unaccepted = new ArrayList<>();

    /** Whether the next poll tells which of them the engine has refused. */
    private boolean isProposed;

    /** The last state that the owner of each session has reported. */
    private final TreeMap<Long, Received> received = new TreeMap<>();

    /**
     * The received commands of a session.
     *
     * @param next the sequence number of the next expected command
     * @param isAskedFor whether an empty block in the log asks the owner to send again from {@code next}
     * @param floor the owner no longer waits for commands below this sequence number
     */
    private record Received(long next, boolean isAskedFor, long floor) {}

    /** A block of another member or of a remote client, and what releases its memory. */
    private record Queued(CommandBlock block, boolean isRemote, Runnable release) {}

    // Counted apart, so that clients do not displace members.
    private long memberBytes;
    private long remoteBytes;

    private long lastMillis;
    private long nextProposal = 1;
    private boolean hasOtherProposal;

    // The fields of an entry that features provide.
    private LongSupplier time;
    private Supplier<Bytes> seals = () -> Bytes.EMPTY;
    private Supplier<@Nullable LeaseStamp> leases = () -> null;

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
        entries = apply.replication()
                .newEntryMaker((atIndex, work, whenExecuted) ->
                        apply.execute(atIndex, work, prepared -> lane.submit(() -> whenExecuted.accept(prepared))));
        random = context.host().random();
        time = context.node().host()::wallMillis;
        memberMemory = context.node().budget().open(MemoryBudget.Use.FORWARDED);
    }

    /** Adds commands that another member has forwarded. */
    void add(CommandBlock block) throws MalformedFrameException {
        BooleanSupplier fits = () -> fits(memberBytes, block) && memberMemory.hasRoom(cost(block));
        toLog(block, fits).ifPresent(logged -> {
            memberMemory.acquire(cost(logged));
            enqueue(new Queued(logged, false, () -> memberMemory.release(cost(logged))));
        });
    }

    /** Adds commands of a remote client. Runs {@code release} as soon as they do not wait any more. */
    void addRemote(CommandBlock block, Runnable release) throws MalformedFrameException {
        Optional<CommandBlock> logged = Optional.empty();
        try {
            if (remoteBytes < context.options().pendingBytesMax() || mayBeRenewal(block)) {
                logged = toLog(block, () -> fits(remoteBytes, block));
            }
        } finally {
            logged.ifPresentOrElse(waiting -> enqueue(new Queued(waiting, true, release)), release);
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

    /**
     * Returns what must be logged for a received block.
     *
     * <p>If there is no space for a block, or if an earlier block was lost, logging the block would be useless. An
     * empty block is logged instead. When its owner applies it, the owner sends the commands again. Until then, further
     * blocks are dropped, unless their floor shows that the owner no longer waits for the missing commands.
     *
     * <p>A block without commands reports the owner's floor. It is logged only if the owner still waits for earlier
     * commands.
     */
    private Optional<CommandBlock> toLog(CommandBlock block, BooleanSupplier fits) throws MalformedFrameException {
        long end = block.end();
        if (block.open().isPresent()) {
            return Optional.of(block);
        }
        if (block.commands().isEmpty()) {
            received.computeIfPresent(
                    block.session(),
                    (session, known) ->
                            new Received(known.next(), known.isAskedFor(), Math.max(known.floor(), block.floor())));
            return block.first() > block.floor() ? Optional.of(block) : Optional.empty();
        }
        if (received.size() > Sessions.SESSIONS_MAX) {
            // The oldest session has probably expired. If not, some of its commands may be logged in vain.
            received.pollFirstEntry();
        }
        Received before = received.getOrDefault(block.session(), new Received(block.first(), false, 0));
        if (end <= before.floor()) {
            // A late copy. It must not change which command is expected next.
            return Optional.empty();
        }
        long floor = Math.max(before.floor(), block.floor());
        boolean isGap = block.first() > before.next() && floor <= before.next();
        if (isGap && before.isAskedFor()) {
            return Optional.empty();
        }
        if (!isGap && fits.getAsBoolean()) {
            received.put(block.session(), new Received(end, false, floor));
            return Optional.of(block);
        }
        received.put(block.session(), new Received(isGap ? before.next() : block.first(), true, floor));
        return Optional.of(block.with(end, Bytes.EMPTY));
    }

    private void enqueue(Queued queued) {
        forwarded.add(queued);
        count(queued, queued.block().size());
    }

    private CommandBlock dequeue() {
        Queued queued = forwarded.remove();
        count(queued, -queued.block().size());
        queued.release().run();
        return queued.block();
    }

    private void count(Queued queued, long bytes) {
        remoteBytes += queued.isRemote() ? bytes : 0;
        memberBytes += queued.isRemote() ? 0 : bytes;
    }

    /** Drops the blocks of members and clients. Their owners send them again. */
    void clear() {
        while (!forwarded.isEmpty()) {
            dequeue();
        }
    }

    /** Returns about how many bytes of waiting commands {@link #propose(Engine, long)} would put into entries. */
    private long nextBytes() {
        int room = entries.isFree() ? ENTRIES_IN_FLIGHT_MAX - inFlight.size() - unaccepted.size() : 0;
        return room <= 0
                ? 0
                : Math.min(
                        memberBytes + remoteBytes + proposals.unsentBytes(),
                        (long) room * context.options().batchBytesMax());
    }

    /** Proposes as many entries as may be in progress, if there is memory for them. */
    void proposeCommands(Engine<?> engine, long commitIndex, long nowNanos) throws MalformedFrameException {
        if (memory.reserveOrWait(nextBytes())) {
            propose(engine, commitIndex);
        } else if (memory.mustProbe(context.node().log().isWritingSince(nowNanos - setup.timeoutNanos()))) {
            proposeEmpty();
        }
    }

    /** Returns whether the waiting commands are held back. A feature should then log nothing that can wait, either. */
    public boolean isHeld() {
        return holds.isHeld(Holds.Scope.COMMANDS);
    }

    /** Returns whether all entries that were begun are in the log. */
    public boolean isDrained() {
        return entries.isFree() && unaccepted.isEmpty();
    }

    /** Returns whether this run has proposed commands. They are in the log only after its poll. */
    public boolean hasProposed() {
        return isProposed;
    }

    public boolean hasUncommitted() {
        return !inFlight.isEmpty();
    }

    /** Returns whether this run has proposed an entry without commands. It is in the log only after the poll. */
    public boolean hasOtherProposal() {
        return hasOtherProposal;
    }

    /** Proposes an entry without effect. */
    public void proposeEmpty() {
        propose(EntryCodec.encode(setup.style(), apply.version(), Optional.empty(), 0));
    }

    /** Proposes an entry without commands that has the time, and perhaps asks for a check of the state. */
    public void proposeTick(boolean checksState) {
        propose(EntryCodec.encodeTick(setup.style(), stamp(), nextSeed(), checksState, nextLeaseStamp()));
    }

    /** Sets the source of the time in the entries. The default is the wall clock. */
    public void takeTimeFrom(LongSupplier millis) {
        time = millis;
    }

    /** Sets the source of the seal that ends each entry with commands. */
    public void takeSealsFrom(Supplier<Bytes> source) {
        seals = source;
    }

    public void takeLeaseStampsFrom(Supplier<@Nullable LeaseStamp> source) {
        leases = source;
    }

    /** Returns the seal for an entry that the caller proposes now; it may be empty. */
    public Bytes nextSeal() {
        return seals.get();
    }

    public @Nullable LeaseStamp nextLeaseStamp() {
        return leases.get();
    }

    public long nextSeed() {
        return random.nextLong();
    }

    private void propose(Engine<?> engine, long commitIndex) throws MalformedFrameException {
        if (!unaccepted.isEmpty()) {
            unaccepted.replaceAll(refused -> proposal(refused.payload()));
        }
        Optional<Bytes> payload = entries.completed();
        if (payload.isPresent()) {
            unaccepted.add(proposal(payload.get()));
        }
        while (!isHeld() && inFlight.size() + unaccepted.size() < ENTRIES_IN_FLIGHT_MAX) {
            payload = entries.next(queue, commitIndex);
            if (payload.isEmpty()) {
                break;
            }
            unaccepted.add(proposal(payload.get()));
        }
        if (!unaccepted.isEmpty()) {
            isProposed = true;
            engine.propose(unaccepted.size() == 1 ? List.of(unaccepted.get(0)) : List.copyOf(unaccepted));
        }
    }

    /** Proposes an entry with this payload before all waiting commands. It is not repeated if the engine refuses it. */
    public void propose(Bytes payload) {
        hasOtherProposal = true;
        current.get().propose(List.of(proposal(payload)));
    }

    /** Returns the time for an entry of this run. */
    public long stamp() {
        lastMillis = Math.max(lastMillis, time.getAsLong());
        return lastMillis;
    }

    private Engine.Proposal proposal(Bytes payload) {
        return new Engine.Proposal(nextProposal++, payload);
    }

    /** Processes a poll of a leader. Returns whether another entry can be proposed now. */
    boolean afterPoll(List<Entry> appended, Progress progress) {
        hasOtherProposal = false;
        for (int i = 0; i < appended.size(); i++) {
            Entry entry = appended.get(i);
            if (entry.kind() == Entry.Kind.COMMANDS) {
                inFlight.add(entry.index());
            }
        }
        entries.afterPoll(appended, progress.commitIndex());
        while (!inFlight.isEmpty() && inFlight.get(0) <= progress.commitIndex()) {
            inFlight.remove();
        }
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
        boolean hasRoom = !isHeld() && entries.isFree() && inFlight.size() < ENTRIES_IN_FLIGHT_MAX;
        return hasRoom && (!forwarded.isEmpty() || entries.hasLeft() || hasOwn());
    }

    /** Discards the state of the previous leadership. The owners of the discarded commands send them again. */
    void leaderChanged() {
        inFlight.clear();
        unaccepted.clear();
        hasOtherProposal = false;
        received.clear();
        entries.reset();
    }

    /** Returns whether commands wait for an entry. */
    public boolean hasWaiting() {
        return !forwarded.isEmpty() || proposals.hasUnsent();
    }

    /** Returns whether commands of other members or of remote clients wait for an entry. Any thread, as a hint. */
    public boolean hasForwarded() {
        return memberBytes + remoteBytes > 0;
    }

    /** Returns the last result of {@link #stamp}. Any thread, as a hint. */
    public long lastStamp() {
        return lastMillis;
    }

    private boolean hasOwn() {
        return proposals.hasUnsent() && own.id() != 0;
    }

    private Optional<Work> collect(List<CommandBlock> first) throws MalformedFrameException {
        if (first.isEmpty() && !hasWaiting()) {
            return Optional.empty();
        }
        List<CommandBlock> blocks = new ArrayList<>(1);
        int bytes = 0;
        for (CommandBlock block : first) {
            bytes += addAwaited(block, blocks);
        }
        int bytesMax = context.options().batchBytesMax();
        if (bytes < bytesMax && proposals.hasUnsent()) {
            Optional<CommandBlock> mine =
                    requests.takeCommands(context.host().nanoTime(), forwarded.isEmpty() ? bytesMax : bytesMax / 2);
            if (mine.isPresent()) {
                blocks.add(mine.get());
                bytes += mine.get().size();
            }
        }
        while (!forwarded.isEmpty()
                && (blocks.isEmpty() || bytes + forwarded.element().block().size() <= bytesMax)) {
            bytes += addAwaited(dequeue(), blocks);
        }
        return blocks.isEmpty()
                ? Optional.empty()
                : Optional.of(new Work(stamp(), nextSeed(), blocks, nextSeal(), nextLeaseStamp()));
    }

    /**
     * Adds a block, without the commands that its owner no longer waits for. After an overload, the group would
     * otherwise spend time on commands that have already failed. Returns the size of the added block.
     */
    private int addAwaited(CommandBlock block, List<CommandBlock> blocks) throws MalformedFrameException {
        long floor = floor(block.session());
        CommandBlock awaited = block;
        if (floor > block.floor() && !block.commands().isEmpty()) {
            long first = block.first();
            LengthPrefixed reader = block.reader();
            for (; first < floor && reader.hasNext(); first++) {
                reader.skip();
            }
            if (!reader.hasNext()) {
                return 0;
            }
            awaited = block.rest(floor, first, reader.rest());
        }
        blocks.add(awaited);
        return awaited.size();
    }

    /** Returns the first sequence number for which the session's owner still waits, as far as this replica knows. */
    private long floor(long session) {
        if (session != 0 && session == own.id()) {
            return proposals.head();
        }
        Received known = received.get(session);
        return known == null ? 0 : known.floor();
    }
}

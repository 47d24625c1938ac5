// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.paxos;

import io.consenso.Bytes;
import io.consenso.Membership;
import io.consenso.PeerId;
import io.consenso.SnapshotMeta;
import io.consenso.engine.Engine;
import io.consenso.engine.EngineFactory;
import io.consenso.engine.MembershipCodec;
import io.consenso.engine.Ready;
import io.consenso.paxos.internal.log.HardState;
import io.consenso.paxos.internal.wire.Ballot;
import io.consenso.paxos.internal.wire.Message;
import io.consenso.spi.Entry;
import io.consenso.spi.Log;
import io.consenso.testkit.engine.MemoryLog;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Predicate;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Runs one engine, n1 of a group. Tests call its inputs directly. All ballots, also those of {@link #ballot}, have life
 * 0.
 */
final class EngineHarness {
    static final PeerId N1 = PeerId.of("n1");
    static final PeerId N2 = PeerId.of("n2");
    static final PeerId N3 = PeerId.of("n3");
    static final PeerId N4 = PeerId.of("n4");
    static final PeerId N5 = PeerId.of("n5");
    static final Membership THREE = Membership.of(List.of(N1, N2, N3));
    static final Membership FIVE = Membership.of(List.of(N1, N2, N3, N4, N5));
    static final long T = PaxosClusters.T;

    final MemoryLog log = new MemoryLog();
    final Membership membership;
    /** The slots whose records on disk are damaged. */
    final Set<Long> rotten = new HashSet<>();

    PaxosOptions options = PaxosClusters.OPTIONS;
    Optional<SnapshotMeta> snapshot = Optional.empty();
    Predicate<Membership.Member> isSelf = _ -> true;

    /** Negative, because a monotonic clock may be. */
    long now = -1_000_000_000_000L;

    /** How many times entries were read from the log. */
    int reads;

    private @Nullable Engine<Message> engine;
    private long preparedFrom;
    private long lastId;

    EngineHarness() {
        this(THREE);
    }

    EngineHarness(Membership membership) {
        this.membership = membership;
        having(Ballot.ZERO);
    }

    static EngineHarness ofFive() {
        return new EngineHarness(FIVE);
    }

    /** Sets the promise and the records on disk before the start. */
    EngineHarness having(long promised, Entry... records) {
        return knowing(promised, 0, records);
    }

    /** Sets the promise, the watermark and the records on disk before the start. */
    EngineHarness knowing(long promised, long watermark, Entry... records) {
        log.apply(new Log.Batch(
                Optional.of(new HardState(promised, watermark, 0).encode()),
                OptionalLong.empty(),
                List.of(records),
                Optional.empty()));
        return this;
    }

    /** Starts or restarts the engine. */
    EngineHarness start() {
        engine = new Paxos.Factory(options)
                .create(new EngineFactory.Boot(
                        self(),
                        isSelf,
                        membership,
                        snapshot,
                        log.hardState(),
                        new RottenLog(),
                        new SplittableRandom(7),
                        now));
        return this;
    }

    private final class RottenLog extends ForwardingLog {
        RottenLog() {
            super(log);
        }

        @Override
        public List<Entry> entries(long from, long toExclusive, long bytesMax) {
            if (from < 1) {
                throw new IllegalArgumentException("no slot " + from);
            }
            reads++;
            List<Entry> there = log.entries(from, toExclusive, bytesMax);
            for (Entry entry : there) {
                if (rotten.contains(entry.index())) {
                    throw new UncheckedIOException(
                            new IOException("the checksum of entry " + entry.index() + " is wrong"));
                }
            }
            return there;
        }
    }

    /** Returns the first member in the order of the names. */
    PeerId self() {
        return membership.voters().stream().sorted().findFirst().orElseThrow();
    }

    List<PeerId> others() {
        return membership.voters().stream()
                .filter(voter -> !voter.equals(self()))
                .sorted()
                .toList();
    }

    /**
     * Lets the election timeout pass, grants the poll and persists the engine's own promise. Returns the output with
     * the phase 1 requests.
     */
    Ready<Message> prepare() {
        passTime(2 * T);
        Message.Poll poll =
                sent(poll(), others().getFirst(), Message.Poll.class).getFirst();
        for (PeerId voter : others()) {
            receive(voter, new Message.PollReply(poll.ballot(), poll.attempt(), true, 0));
        }
        Ready<Message> asking = pollAndPersist();
        preparedFrom = sent(asking, others().getFirst(), Message.Prepare.class)
                .getFirst()
                .from();
        return asking;
    }

    /** Sends the engine a complete promise for its current ballot. */
    EngineHarness promised(PeerId by, long chosenThere, Entry... records) {
        return receive(
                by,
                new Message.Promise(ballot(), chosenThere, preparedFrom, Long.MAX_VALUE, List.of(records), List.of()));
    }

    /** Makes n1 the leader with the smallest quorum. The promises report no votes. */
    EngineHarness lead() {
        start().prepare();
        others().subList(0, membership.voters().size() / 2).forEach(voter -> promised(voter, 0));
        return this;
    }

    /** Returns the ballot under which the engine leads, or the highest one that it has promised. */
    long ballot() {
        return hardState().promised();
    }

    HardState hardState() {
        return HardState.decode(log.hardState().orElseThrow());
    }

    Engine<Message> engine() {
        return Objects.requireNonNull(engine, "not started");
    }

    EngineHarness passTime(long nanos) {
        now += nanos;
        engine().tick(now);
        return this;
    }

    EngineHarness receive(PeerId from, Message message) {
        engine().tick(now);
        engine().receive(from, message);
        return this;
    }

    EngineHarness propose(String... payloads) {
        engine().propose(Stream.of(payloads)
                .map(payload -> new Engine.Proposal(++lastId, Bytes.ofUtf8(payload)))
                .toList());
        return this;
    }

    Ready<Message> poll() {
        Ready<Message> ready = engine().poll();
        log.apply(ready.persist());
        ready.persist().entries().forEach(entry -> rotten.remove(entry.index()));
        return ready;
    }

    /** Polls, and reports that the write is on disk. */
    Ready<Message> pollAndPersist() {
        Ready<Message> ready = poll();
        if (!ready.persist().isEmpty()) {
            engine().persisted(ready.batch());
        }
        return ready;
    }

    /** Polls and persists, and lets the peer answer the probes. So what it has not answered before is lost. */
    Ready<Message> pollAndAnswerProbes(PeerId peer) {
        Ready<Message> ready = pollAndPersist();
        sent(ready, peer, Message.ReadProbe.class)
                .forEach(probe -> receive(peer, new Message.ReadProbeReply(probe.probe(), 0, 0)));
        return ready;
    }

    /** Completes the pending write and returns the last slot that is known to be chosen. */
    long chosen() {
        pollAndPersist();
        return poll().progress().commitIndex();
    }

    /** Returns a ballot of a member. Members are numbered from 1. */
    static long ballot(long round, int member) {
        return Ballot.of(round, member, 0);
    }

    static Entry entry(long slot, long ballot, String payload) {
        return new Entry(slot, ballot, Entry.Kind.COMMANDS, Bytes.ofUtf8(payload));
    }

    static Entry noop(long slot, long ballot) {
        return new Entry(slot, ballot, Entry.Kind.NOOP, Bytes.EMPTY);
    }

    /** Returns the entry for a step of a change of the members. */
    static Entry step(long ballot, Membership before, Membership next) {
        return new Entry(next.index(), ballot, Entry.Kind.MEMBERSHIP, MembershipCodec.encode(before, next));
    }

    static Message.Accept accept(long ballot, long watermark, Entry... entries) {
        return new Message.Accept(ballot, watermark, List.of(entries));
    }

    static Message.Accepted accepted(long ballot, long... slots) {
        return new Message.Accepted(
                ballot,
                0,
                LongStream.of(slots)
                        .mapToObj(slot -> new Message.Slots(slot, slot))
                        .toList());
    }

    static Message.LearnReply learnReply(long chosen, Entry... entries) {
        return new Message.LearnReply(chosen, List.of(), List.of(entries), false);
    }

    /** Returns the first request. Later ones may ask for more bytes. */
    static Message.LearnRequest learnRequest(long first, long last, Message.Run... have) {
        return new Message.LearnRequest(first, last, List.of(have), PaxosClusters.OPTIONS.entriesBytesMax());
    }

    static SnapshotMeta meta(long index, long ballot) {
        return new SnapshotMeta(index, ballot, THREE);
    }

    /** Returns all messages, including those that wait for the write. */
    static List<Ready.Send<Message>> sent(Ready<Message> ready) {
        List<Ready.Send<Message>> all = new ArrayList<>(ready.sendNow());
        all.addAll(ready.sendAfterPersist());
        return all;
    }

    /** Returns the messages of this type for this peer. */
    static <K extends Message> List<K> sent(Ready<Message> ready, PeerId to, Class<K> kind) {
        return sent(ready).stream()
                .filter(send -> send.to().equals(to))
                .map(Ready.Send::message)
                .filter(kind::isInstance)
                .map(kind::cast)
                .toList();
    }

    /** Returns the entries that are proposed to this peer. */
    static List<Entry> proposed(Ready<Message> ready, PeerId to) {
        return sent(ready, to, Message.Accept.class).stream()
                .flatMap(accept -> accept.entries().stream())
                .toList();
    }
}

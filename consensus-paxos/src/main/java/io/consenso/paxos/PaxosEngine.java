// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.paxos;

import io.consenso.LogPosition;
import io.consenso.Membership;
import io.consenso.PeerId;
import io.consenso.SnapshotMeta;
import io.consenso.engine.Engine;
import io.consenso.engine.Progress;
import io.consenso.engine.Ready;
import io.consenso.paxos.internal.wire.Ballot;
import io.consenso.paxos.internal.wire.Message;
import io.consenso.paxos.internal.wire.Message.FromLeader;
import io.consenso.spi.Log;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Connects the proposer, the acceptor and the learner of one replica, and passes each message to the part that handles
 * it. As soon as the acceptor promises a higher ballot, the proposer stops acting under its own.
 *
 * <p>These rules are easy to get wrong. docs/internals/paxos.md defines their terms.
 *
 * <ul>
 *   <li>A promise comes in parts, and counts only when their ranges cover all slots ({@code Promises.add}).
 *   <li>A record with the ballot that is being prepared is no evidence. Otherwise a late {@code Prepare} would be
 *       answered with votes of the leadership that it started ({@code Acceptor.evidence}).
 *   <li>A vote is also a promise. Otherwise an acceptor could vote at ballot 5 and then at 4 ({@code
 *       Acceptor.onAccept}).
 *   <li>A leader proposes only above everything that a promising acceptor knows to be chosen, even if the promise has
 *       no votes or arrives late. It settles the reported votes before new commands ({@code Preparing.isPrepared},
 *       {@code Leading.onPromise}).
 *   <li>A leader whose proposal lost steps down before it sends anything else. Otherwise its watermark would make
 *       followers take that proposal for chosen. A snapshot has no ballots to compare, so it always ends the leadership
 *       ({@code PaxosEngine.stepDownOnHigherPromise}).
 *   <li>The stored watermark is written with or after the records that it covers. Otherwise a record that lost would
 *       count as chosen after a restart ({@code PaxosState.drainWrite}).
 *   <li>Learning never lowers the ballot of a record, because a later Q1 may need it as evidence ({@code
 *       Learner.learn}).
 *   <li>An acceptor reports an unreadable vote as damaged, and does not omit it. Its promise does not count for this
 *       slot, but the leader must still settle the slot ({@code Promises.soundAt}).
 *   <li>A snapshot replaces only the records up to its end. Later records and the promise remain ({@code
 *       Records.compactTo}).
 *   <li>The value of a slot never changes within a ballot, so a restart ends the leadership. The stored watermark then
 *       holds only up to the first hole or damaged record ({@code Recovery}).
 * </ul>
 */
final class PaxosEngine implements Engine<Message> {
    private final PaxosState state;
    private final Learner learner;
    private final Acceptor acceptor;
    private final Proposer proposer;
    private final QuorumReads quorumReads;

    /** The peers that were added or removed since the last poll. The runtime has checked their former storages. */
    private final Set<PeerId> renumbered = new HashSet<>();

    private Progress progress;
    private Membership members;
    private boolean isStopping;

    PaxosEngine(PaxosState state) {
        this.state = state;
        learner = new Learner(state);
        acceptor = new Acceptor(state, learner);
        proposer = new Proposer(state, learner, acceptor);
        quorumReads = new QuorumReads(state, learner);
        progress = newProgress();
        members = state.membership();
    }

    @Override
    public void tick(long nowNanos) {
        long before = state.now();
        state.setNow(nowNanos);
        quorumReads.tick();
        proposer.tick(state.now() - before);
    }

    @Override
    public void receive(PeerId from, Message message) {
        // The sender may be a member that this replica does not know yet, so all senders are accepted.
        boolean isUnchecked = !renumbered.isEmpty() && renumbered.contains(from) && message.countsInQuorum();
        if (!from.equals(state.self()) && !isUnchecked) {
            dispatch(from, message);
            proceed();
        }
    }

    private void dispatch(PeerId from, Message message) {
        switch (message) {
            case FromLeader m -> follow(from, m);
            case Message.Accepted m -> proposer.phase().onAccepted(from, m);
            case Message.HeartbeatReply m -> proposer.phase().onHeartbeatReply(from, m);
            case Message.Prepare m -> prepare(from, m);
            case Message.Promise m -> proposer.phase().onPromise(from, m);
            case Message.Nack m -> proposer.onNack(from, m);
            case Message.Poll m -> proposer.onPoll(from, m);
            case Message.PollReply m -> proposer.onPollReply(from, m);
            case Message.LearnRequest m -> learner.onLearnRequest(from, m);
            case Message.LearnReply m -> stepDownOnHigherPromise(() -> learner.onLearnReply(from, m));
            case Message.SnapshotOffer m -> learner.onSnapshotOffer(from, m);
            case Message.ReadIndexRequest m -> proposer.phase().onReadIndexRequest(from, m);
            case Message.ReadIndexReply m -> proposer.phase().onReadIndexReply(m);
            case Message.ReadIndexRefused m -> proposer.phase().onReadIndexRefused(m);
            case Message.ReadProbe m -> quorumReads.onProbe(from, m);
            case Message.ReadProbeReply m -> quorumReads.onReply(from, m);
        }
    }

    private void follow(PeerId from, FromLeader message) {
        if (!state.configurations().isOwner(from, message.ballot())
                || !acceptor.admits(from, message)
                || acceptor.isLeased(from, message)) {
            return;
        }
        if (message.ballot() > state.promised()) {
            stepDownOnHigherPromise(() -> state.promise(message.ballot()));
        }
        proposer.onLeaderContact(from);
        switch (message) {
            case Message.Accept accept -> {
                acceptor.onAccept(from, accept);
                learnWatermark(from, accept);
            }
            case Message.Chosen chosen -> learnWatermark(from, chosen);
            case Message.Heartbeat heartbeat -> {
                acceptor.onHeartbeat(from, heartbeat);
                learnWatermark(from, heartbeat);
                learner.storeIfIdle();
            }
            case Message.TakeOver request -> {
                learnWatermark(from, request);
                proposer.onTakeOver(request);
            }
        }
    }

    private void learnWatermark(PeerId from, FromLeader message) {
        learner.watermark(from, message.ballot(), message.watermark());
    }

    private void prepare(PeerId from, Message.Prepare prepare) {
        if (!state.configurations().isOwner(from, prepare.ballot())
                || !acceptor.admits(from, prepare)
                || acceptor.isLeased(from, prepare)) {
            return;
        }
        stepDownOnHigherPromise(() -> acceptor.onPrepare(from, prepare));
        proposer.postponeElection();
    }

    /** Runs a change. If it raises the promised ballot, ends the current ballot of the proposer. */
    private void stepDownOnHigherPromise(Runnable change) {
        long before = state.promised();
        change.run();
        if (state.promised() > before) {
            proposer.onHigherPromise();
        }
    }

    @Override
    public void propose(List<Proposal> proposals) {
        proposer.phase().propose(proposals);
    }

    @Override
    public void read(long readId) {
        if (state.options().quorumReads()) {
            quorumReads.add(readId);
        } else {
            proposer.phase().read(readId);
        }
    }

    @Override
    public void readByLease(long readId) {
        if (!state.options().quorumReads() && proposer.phase() instanceof Leading leading) {
            leading.readByLease(readId);
        } else {
            read(readId);
        }
    }

    @Override
    public void transferLeadership(PeerId to) {
        if (proposer.phase() instanceof Leading leading) {
            leading.transfer().transferTo(to);
        }
    }

    @Override
    public void resign() {
        isStopping = true;
        if (proposer.phase() instanceof Leading leading) {
            leading.transfer().resign();
        }
    }

    @Override
    public void avoidAsLeaders(Set<PeerId> members) {
        state.setAvoided(members);
    }

    @Override
    public void stepDownAndAbstain(long abstainNanos) {
        proposer.stepDownAndAbstain(abstainNanos);
    }

    @Override
    public void forgotten(PeerId peer) {
        learner.forgotten(peer);
        proposer.forgotten();
    }

    @Override
    public void excuseSilence(PeerId peer, long fromNanos, long toNanos) {
        if (proposer.phase() instanceof Leading leading) {
            leading.excuseSilence(peer, fromNanos, toNanos);
        } else if (proposer.phase() instanceof Following following) {
            following.excuseSilence(peer, fromNanos, toNanos);
        }
    }

    @Override
    public void disconnected(PeerId peer) {
        learner.disconnected(peer);
        proposer.phase().disconnected(peer);
    }

    @Override
    public void changeMembership(Membership requested) {
        if (proposer.phase() instanceof Leading leading && leading.successor().isEmpty()) {
            leading.members().request(requested);
        }
    }

    @Override
    public void blockedByDisk(long nanos) {
        proposer.blockedByDisk(nanos);
    }

    /** Two records of the same slot and ballot have the same value. A leader counts the votes by itself. */
    @Override
    public void committedElsewhere(LogPosition position) {
        if (!(proposer.phase() instanceof Leading)
                && position.index() > state.chosen()
                && position.epoch() != Ballot.ZERO
                && state.records().ballotAt(position.index()) == position.epoch()) {
            learner.chosen(position.index());
            proceed();
        }
    }

    @Override
    public void persisted(long batch) {
        state.persisted(batch);
        proposer.phase().persisted();
        proceed();
    }

    @Override
    public long replicatedIndex() {
        return proposer.phase() instanceof Leading leading ? leading.replicatedIndex() : Long.MAX_VALUE;
    }

    @Override
    public void snapshotTaken(SnapshotMeta meta, long compactTo) {
        learner.taken(meta, compactTo);
    }

    @Override
    public void fetchFailed(Progress.Fetch fetch) {
        learner.fetchFailed(fetch);
    }

    @Override
    public void snapshotInstalled(SnapshotMeta meta) {
        if (meta.index() > state.chosen()) {
            proposer.beforeSnapshotInstall();
        }
        stepDownOnHigherPromise(() -> learner.installed(meta));
        proceed();
    }

    @SuppressWarnings("ReferenceEquality") // Runs for every message. An equal copy only costs a comparison.
    private void proceed() {
        if (members != state.membership()) {
            Membership before = members;
            members = state.membership();
            Set<PeerId> peers = new HashSet<>(before.members().keySet());
            peers.addAll(members.members().keySet());
            peers.remove(state.self());
            peers.removeIf(peer -> number(peer, before) == number(peer, members));
            peers.forEach(this::forgetMember);
            if (!peers.isEmpty()) {
                quorumReads.restart();
            }
            if (members.contains(state.self()) && number(state.self(), before) != number(state.self(), members)) {
                proposer.onNameReused();
            }
        }
        proposer.proceed();
    }

    private static int number(PeerId peer, Membership members) {
        Membership.Member member = members.members().get(peer);
        return member == null ? 0 : member.number();
    }

    /**
     * Discards what a peer has promised or acknowledged before it was added, or after it was removed. It may have had
     * another storage then.
     */
    private void forgetMember(PeerId peer) {
        renumbered.add(peer);
        learner.forgotten(peer);
        proposer.phase().forgotten(peer);
    }

    @Override
    public Ready<Message> poll() {
        if (!renumbered.isEmpty()) {
            renumbered.clear();
        }
        acceptor.beforePoll();
        proposer.phase().beforePoll();
        learner.beforePoll();
        quorumReads.beforePoll();
        if (isStopping) {
            // The last snapshot follows the last poll, and the stored watermark must cover it; see Recovery.
            state.storeChosen();
        }
        Log.Batch persist = state.drainWrite();
        return new Ready<>(
                state.lastBatch(),
                persist,
                state.outbox().takeNow(),
                state.outbox().takeAfterPersist(),
                progress(),
                wakeAtNanos());
    }

    private long wakeAtNanos() {
        return Math.min(proposer.phase().wakeAtNanos(), Math.min(learner.wakeAtNanos(), quorumReads.wakeAtNanos()));
    }

    /** Returns the previous object if nothing has changed. */
    private Progress progress() {
        if (state.outbox().hasAnswers() || progress.hasAnswers() || !isCurrent(progress)) {
            progress = newProgress();
        }
        return progress;
    }

    private boolean isCurrent(Progress progress) {
        Phase phase = proposer.phase();
        return progress.role() == phase.role()
                && progress.epoch() == state.promised()
                && progress.commitIndex() == state.chosen()
                && progress.leader().equals(phase.leader())
                && progress.membership().equals(state.membership())
                && progress.fetch().equals(learner.fetch())
                && progress.successor().equals(phase.successor());
    }

    private Progress newProgress() {
        Phase phase = proposer.phase();
        return new Progress(
                phase.role(),
                state.promised(),
                phase.leader(),
                state.chosen(),
                state.membership(),
                state.outbox().takeGrants(),
                state.outbox().takeReadsRefused(),
                state.outbox().takeProposalsRefused(),
                learner.fetch(),
                phase.successor());
    }
}

// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.raft;

import io.consenso.LogPosition;
import io.consenso.Membership;
import io.consenso.PeerId;
import io.consenso.SnapshotMeta;
import io.consenso.engine.Engine;
import io.consenso.engine.InvariantViolation;
import io.consenso.engine.Progress;
import io.consenso.engine.Ready;
import io.consenso.spi.Log;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Implements Raft's rules for all servers (extended paper, figure 2): compares terms, changes roles, and passes
 * everything else to the current role.
 *
 * <p>Every message carries the term of its sender, and only {@link #receive} compares it with the term of this replica.
 * The replica adopts a higher term, unless the message comes from a candidate and the current leader is alive (6.2). It
 * drops a message with a lower term. If the sender needs to know the newer term, it gets a {@link Message.TermNotice}.
 * This way a replica whose term is too low or too high can rejoin the group (9.6).
 */
final class RaftEngine implements Engine<Message> {
    private final RaftState state;
    private final Voter voter;
    private final Snapshots snapshots;
    private RaftRole role;
    private Progress progress;

    RaftEngine(RaftState state) {
        this.state = state;
        voter = new Voter(state);
        snapshots = new Snapshots(state);
        role = Follower.atBoot(state);
        progress = newProgress();
    }

    @Override
    public void tick(long nowNanos) {
        long before = state.now();
        state.setNow(nowNanos);
        if (role instanceof Leader leader) {
            if (leader.mustStepDown(state.now() - before)) {
                become(new Follower(state));
            } else {
                leader.tick();
            }
            return;
        }
        if (role instanceof Follower follower) {
            follower.tick();
        }
        if (state.now() >= role.wakeAtNanos()) {
            boolean isEarly = role instanceof Follower follower && follower.isDeadlineEarly();
            become(role instanceof Candidate candidate ? candidate.retry() : Candidate.preVote(state, isEarly));
            countVotes();
        }
    }

    @Override
    public void receive(PeerId from, Message message) {
        if (from.equals(state.self())) {
            return;
        }
        if (message instanceof Message.Removed removed) {
            onRemoved(removed);
            return;
        }
        // A candidate with a newer log may have been added by entries that this replica lacks.
        if (message instanceof Message.RequestPreVote request && !state.log().isOlderThan(request.last())) {
            Optional<Membership> removal = state.memberships().removalOf(from);
            if (removal.isPresent()) {
                state.send(from, new Message.Removed(state.term(), removal.get()));
                return;
            }
        }
        if (message.term() < state.term()) {
            if (message instanceof Message.PreVoteReply
                    && role instanceof Candidate candidate
                    && candidate.isPreVote()) {
                state.delays().late();
            }
            if (needsTermNotice(message)) {
                state.send(from, new Message.TermNotice(state.term()));
            }
            return;
        }
        boolean isUnwanted =
                message instanceof Message.ElectionRequest && !(message instanceof Message.RequestTransferVote);
        if (message.term() > state.term()) {
            if (isUnwanted && role.hasLiveLeader()) {
                return;
            }
            state.setHardState(message.term(), Optional.empty());
            become(new Follower(state));
        }
        if (role instanceof Leader leader && message instanceof Message.ToLeader) {
            leader.heard(from);
        }
        dispatch(from, message);
    }

    /** Stops the election of a replica that does not know that its removal is committed. */
    private void onRemoved(Message.Removed removed) {
        state.memberships().removedBy(removed.members());
        if (role instanceof Candidate && !state.memberships().mayCampaign()) {
            become(new Follower(state));
        }
    }

    private static boolean needsTermNotice(Message message) {
        return switch (message) {
            case Message.FromLeader _, Message.ElectionRequest _, Message.ReadIndexRequest _ -> true;
            case Message.ToLeader _,
                    Message.PreVoteReply _,
                    Message.MissingEntries _,
                    Message.VoteReply _,
                    Message.ReadIndexReply _,
                    Message.ReadIndexRefused _,
                    Message.TermNotice _,
                    Message.Removed _ -> false;
        };
    }

    private void dispatch(PeerId from, Message message) {
        switch (message) {
            case Message.Append m -> follow(from).onAppend(from, m);
            case Message.AppendAccepted m -> role.onAppendAccepted(from, m);
            case Message.Heartbeat m -> follow(from).onHeartbeat(from, m);
            case Message.HeartbeatReply m -> role.onHeartbeatReply(from, m);
            case Message.CommitNotice m -> follow(from).onCommitNotice(m);
            case Message.AppendRejected m -> role.onAppendRejected(from, m);
            case Message.ReadIndexRequest m -> role.onReadIndexRequest(from, m);
            case Message.ReadIndexReply m -> role.onReadIndexReply(m);
            case Message.ReadIndexRefused m -> role.onReadIndexRefused(m);
            case Message.SnapshotOffer m -> {
                follow(from);
                snapshots.offered(from, m.meta());
            }
            case Message.SnapshotInstalled m -> role.onSnapshotInstalled(from, m);
            case Message.RequestPreVote m -> voter.onRequestPreVote(from, m, role);
            case Message.PreVoteReply m -> {
                role.onPreVoteReply(from, m);
                countVotes();
            }
            case Message.MissingEntries m -> onMissingEntries(m);
            case Message.ElectionRequest m -> voter.onRequestVote(from, m, role);
            case Message.TimeoutNow m -> onTimeoutNow(from, m);
            case Message.VoteReply m -> {
                role.onVoteReply(from, m);
                countVotes();
            }
            // receive() has already adopted the term of the first, and handled the second.
            case Message.TermNotice _, Message.Removed _ -> {}
        }
    }

    /**
     * Follows the leader of the current term. A candidate has then lost its election. Two leaders in one term are
     * impossible (3.6.3, election safety).
     */
    private Follower follow(PeerId leader) {
        if (role instanceof Leader) {
            throw new InvariantViolation("two leaders in term " + state.term() + ": this replica and " + leader);
        }
        Follower follower = role instanceof Follower current ? current : new Follower(state);
        if (follower != role) {
            become(follower);
        }
        follower.onLeaderContact(leader);
        return follower;
    }

    /**
     * Starts an election for the leader (3.10). A late request is ignored: since then, the leader has resumed and
     * appended entries without which this replica could not win.
     */
    private void onTimeoutNow(PeerId from, Message.TimeoutNow request) {
        follow(from);
        if (!state.isAvoided(state.self())
                && state.isVoter()
                && !state.isWitness(state.self())
                && state.log().last().equals(request.last())) {
            become(Candidate.afterTransfer(state, from));
        }
    }

    /**
     * Extends the log by the entries of a witness, and starts a new pre-vote. The log is then a prefix of the witness's
     * log, and so of a leader's log (3.5). Nothing is truncated, acknowledged or committed. The votes so far are dropped,
     * because the entries may change the voters.
     */
    private void onMissingEntries(Message.MissingEntries missing) {
        if (role instanceof Candidate candidate
                && candidate.isPreVote()
                && state.log().last().equals(missing.previous())) {
            missing.entries().forEach(state::append);
            become(state.memberships().mayCampaign() ? Candidate.preVote(state, false) : new Follower(state));
            countVotes();
        }
    }

    private void countVotes() {
        if (role instanceof Candidate candidate && candidate.isPreVote() && candidate.hasMajority()) {
            become(candidate.election());
        } else if (role instanceof Candidate candidate && candidate.hasMajority()) {
            become(new Leader(state, candidate.predecessor()));
        }
    }

    private void become(RaftRole next) {
        role.leave();
        role = next;
    }

    @Override
    public void propose(List<Proposal> proposals) {
        role.propose(proposals);
    }

    @Override
    public void read(long readId) {
        role.read(readId);
    }

    @Override
    public void readByLease(long readId) {
        if (role instanceof Leader leader) {
            leader.readByLease(readId);
        } else {
            read(readId);
        }
    }

    @Override
    public void forgotten(PeerId peer) {
        role.forgotten(peer);
    }

    @Override
    public void excuseSilence(PeerId peer, long fromNanos, long toNanos) {
        if (role instanceof Leader leader) {
            leader.excuseSilence(peer, fromNanos, toNanos);
        } else if (role instanceof Follower follower) {
            follower.excuseSilence(peer, fromNanos, toNanos);
        }
    }

    @Override
    public void disconnected(PeerId peer) {
        role.disconnected(peer);
    }

    @Override
    public void transferLeadership(PeerId to) {
        if (role instanceof Leader leader) {
            leader.transferTo(to);
        }
    }

    @Override
    public void resign() {
        if (role instanceof Leader leader) {
            leader.resign();
        }
    }

    @Override
    public void avoidAsLeaders(Set<PeerId> members) {
        state.setAvoided(members);
    }

    @Override
    public void stepDownAndAbstain(long abstainNanos) {
        if (role instanceof Leader) {
            become(Follower.abstaining(state, abstainNanos));
        }
    }

    @Override
    public void changeMembership(Membership requested) {
        if (role instanceof Leader leader) {
            leader.changeMembership(requested);
        }
    }

    /** Hands over. If no voter has taken over within another election timeout, steps down. */
    @Override
    public void blockedByDisk(long nanos) {
        if (nanos >= 2 * state.electionTimeoutNanos() && role instanceof Leader) {
            become(new Follower(state));
        } else if (nanos >= state.electionTimeoutNanos()) {
            resign();
        }
    }

    /** Two logs with the same entry are equal up to it (3.5). A leader commits its entries by itself. */
    @Override
    public void committedElsewhere(LogPosition position) {
        if (role instanceof Leader
                || position.index() <= state.commitIndex()
                || !state.log().contains(position)) {
            return;
        }
        state.commitTo(position.index());
        if (!state.memberships().mayCampaign() && role instanceof Candidate) {
            become(new Follower(state));
        }
    }

    @Override
    public void persisted(long batch) {
        state.persisted(batch);
        role.persisted();
        // Tested here too, so that the JIT compiler leaves the election out of each write.
        if (role instanceof Candidate) {
            countVotes();
        }
    }

    @Override
    public long replicatedIndex() {
        return role instanceof Leader leader ? leader.replicatedIndex() : Long.MAX_VALUE;
    }

    @Override
    public void snapshotTaken(SnapshotMeta meta, long compactTo) {
        snapshots.taken(meta, compactTo);
    }

    @Override
    public void fetchFailed(Progress.Fetch fetch) {
        snapshots.fetchFailed(fetch);
    }

    @Override
    public void snapshotInstalled(SnapshotMeta meta) {
        Membership before = state.membership();
        snapshots.installed(meta, role.leader());
        state.extended();
        // The votes so far may be of storages that the new members do not name.
        if (role instanceof Candidate && (!state.memberships().mayCampaign() || !before.equals(state.membership()))) {
            become(new Follower(state));
        }
    }

    @Override
    public Ready<Message> poll() {
        role.beforePoll();
        Log.Batch persist = state.drainWrite();
        return new Ready<>(
                state.lastBatch(),
                persist,
                state.outbox().takeNow(),
                state.outbox().takeAfterPersist(),
                progress(),
                role.wakeAtNanos());
    }

    /** Returns the previous object if nothing has changed. */
    private Progress progress() {
        if (state.outbox().hasAnswers() || progress.hasAnswers() || !isCurrent(progress)) {
            progress = newProgress();
        }
        return progress;
    }

    private boolean isCurrent(Progress progress) {
        return progress.role() == role.role()
                && progress.epoch() == state.term()
                && progress.commitIndex() == state.commitIndex()
                && progress.leader().equals(role.leader())
                && progress.membership().equals(state.membership())
                && progress.fetch().equals(snapshots.fetch())
                && progress.successor().equals(role.successor());
    }

    private Progress newProgress() {
        return new Progress(
                role.role(),
                state.term(),
                role.leader(),
                state.commitIndex(),
                state.membership(),
                state.outbox().takeGrants(),
                state.outbox().takeReadsRefused(),
                state.outbox().takeProposalsRefused(),
                snapshots.fetch(),
                role.successor());
    }
}

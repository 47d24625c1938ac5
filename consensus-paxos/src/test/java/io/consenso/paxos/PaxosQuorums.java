// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.paxos;

import io.consenso.Membership;
import io.consenso.PeerId;
import io.consenso.Role;
import io.consenso.engine.EngineFactory;
import io.consenso.engine.Progress;
import io.consenso.engine.Ready;
import io.consenso.paxos.internal.wire.Ballot;
import io.consenso.paxos.internal.wire.Message;
import io.consenso.spi.Log;
import io.consenso.spi.LogView;
import io.consenso.testkit.engine.EngineObserver;
import io.consenso.testkit.engine.Observers;
import io.consenso.testkit.engine.Violations;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.IntUnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Checks that each decision has a quorum, when the decision is made. This finds a fault sooner than its consequences
 * do.
 *
 * <ul>
 *   <li><b>election</b>: a phase 1 quorum sent promises for the leader's own ballot
 *   <li><b>read round</b>: a leader grants a read, its own or a follower's, only after enough voters have answered a
 *       heartbeat or a proposal that was first sent after the read request, in the leader's own ballot. Enough means
 *       that no other replica can have been elected without one of them
 *   <li><b>read probe</b>: a replica that is not the leader grants a read only if the leader answered it, or if it
 *       asked enough voters after the read request. Enough means that nothing can have been chosen without one of them.
 *       The read index covers all slots that they hold
 * </ul>
 */
@SuppressWarnings("exports") // the messages are this engine's own
public final class PaxosQuorums implements EngineObserver<Message> {
    private final Violations violations = new Violations();
    private final Map<Long, Set<PeerId>> promises = new HashMap<>();
    private final Map<PeerId, Reader> readers = new HashMap<>();
    private IntUnaryOperator q1 = PaxosQuorums::majority;
    private IntUnaryOperator q2 = PaxosQuorums::majority;
    private final int alpha;
    private long event;

    /** The observed state of a replica since its last start. */
    private static final class Reader {
        Set<PeerId> voters;
        long leads = -1;
        final Map<Long, Long> readsAsked = new HashMap<>();
        final Map<String, Long> requests = new HashMap<>();
        final Map<Long, Long> roundsSent = new HashMap<>();
        final Map<Long, Long> slotsSent = new HashMap<>();
        final Map<PeerId, Long> answered = new TreeMap<>();
        final Map<Long, Probe> probes = new HashMap<>();
        long toldIndex = -1;

        Reader(Set<PeerId> voters) {
            this.voters = voters;
        }

        /** Returns the peers that answered a heartbeat or a proposal of this moment or later, and this replica. */
        Set<PeerId> heardSince(PeerId self, long moment) {
            Set<PeerId> heard = new TreeSet<>();
            answered.forEach((peer, at) -> {
                if (at >= moment) {
                    heard.add(peer);
                }
            });
            heard.add(self);
            return heard;
        }
    }

    /** A question to all voters, with the time of the question and the answers. */
    private static final class Probe {
        final long sentAt;
        final Set<PeerId> answered = new TreeSet<>();
        long last;

        Probe(PeerId self, long sentAt) {
            this.sentAt = sentAt;
            answered.add(self);
        }
    }

    PaxosQuorums() {
        this(PaxosOptions.defaults().slotsMax());
    }

    private PaxosQuorums(int alpha) {
        this.alpha = alpha;
    }

    /** Returns these checks together with {@link PaxosInvariants}, for majorities. */
    public static EngineObserver<Message> watching(Function<PeerId, ? extends Log> durable) {
        return watching(durable, PaxosQuorums::majority, PaxosQuorums::majority);
    }

    /** Returns the same checks for these sizes of phase 1 and phase 2 quorums, as functions of the number of voters. */
    public static EngineObserver<Message> watching(
            Function<PeerId, ? extends Log> durable, IntUnaryOperator q1OfN, IntUnaryOperator q2OfN) {
        return watching(durable, q1OfN, q2OfN, PaxosOptions.defaults().slotsMax());
    }

    /** Returns the same checks for groups whose new voters decide {@code alpha} slots after they were chosen. */
    static EngineObserver<Message> watching(
            Function<PeerId, ? extends Log> durable, IntUnaryOperator q1OfN, IntUnaryOperator q2OfN, int alpha) {
        return Observers.of(List.of(
                new PaxosInvariants(durable).alpha(alpha).quorums(q1OfN, q2OfN),
                new PaxosQuorums(alpha).quorums(q1OfN, q2OfN)));
    }

    /** Returns the checks for groups with majorities and leases, in which reads need no round. */
    static EngineObserver<Message> watchingLeases(Function<PeerId, ? extends Log> durable, int alpha) {
        return new PaxosInvariants(durable).alpha(alpha).quorums(PaxosQuorums::majority, PaxosQuorums::majority);
    }

    /** Sets the sizes of phase 1 and phase 2 quorums as functions of the number of voters. Default: majorities. */
    PaxosQuorums quorums(IntUnaryOperator q1OfN, IntUnaryOperator q2OfN) {
        q1 = q1OfN;
        q2 = q2OfN;
        return this;
    }

    /**
     * Returns whether these replicas choose an entry in some slot by storing it. During a change of the members, this
     * depends on the slot, and {@link PaxosInvariants} checks it.
     */
    static boolean isAnyQuorum(Membership membership, Set<PeerId> peers, IntUnaryOperator q2OfN) {
        return Stream.concat(
                        Stream.of(membership.voters()),
                        membership
                                .change()
                                .filter(Membership.Change::isDecided)
                                .map(Membership.Change::voters)
                                .stream())
                .anyMatch(voters -> count(voters, peers) >= q2OfN.applyAsInt(voters.size()));
    }

    static int majority(int voters) {
        return voters / 2 + 1;
    }

    Violations violations() {
        return violations;
    }

    @Override
    public void booted(PeerId self, EngineFactory.Boot boot) {
        readers.put(
                self,
                new Reader(boot.snapshot()
                        .map(meta -> meta.membership())
                        .orElse(boot.initial())
                        .voters()));
    }

    /** Returns the voters that decide in the first slot that the replica does not know to be chosen. */
    private Set<PeerId> nextVoters(Progress progress) {
        Membership membership = progress.membership();
        return membership
                .change()
                .filter(change -> change.isDecided() && progress.commitIndex() >= membership.index() + alpha)
                .map(Membership.Change::voters)
                .orElse(membership.voters());
    }

    @Override
    public void readAsked(PeerId self, long readId) {
        reader(self).readsAsked.put(readId, ++event);
    }

    @Override
    public void received(PeerId self, PeerId from, Message message) {
        Reader reader = reader(self);
        if (message instanceof Message.ReadIndexRequest request) {
            reader.requests.putIfAbsent(from + " " + request.request(), ++event);
        } else if (message instanceof Message.HeartbeatReply reply && reply.ballot() == reader.leads) {
            reader.answered.merge(from, reader.roundsSent.getOrDefault(reply.round(), 0L), Math::max);
        } else if (message instanceof Message.Accepted votes && votes.ballot() == reader.leads) {
            votes.slots()
                    .forEach(slots ->
                            reader.answered.merge(from, reader.slotsSent.getOrDefault(slots.last(), 0L), Math::max));
        } else if (message instanceof Message.ReadIndexReply reply) {
            reader.toldIndex = Math.max(reader.toldIndex, reply.index());
        } else if (message instanceof Message.ReadProbeReply reply) {
            Probe probe = reader.probes.get(reply.probe());
            if (probe != null && probe.answered.add(from)) {
                probe.last = Math.max(probe.last, Math.max(reply.last(), reply.chosen()));
            }
        }
    }

    @Override
    public void polled(PeerId self, Ready<Message> ready, LogView log) {
        Reader reader = reader(self);
        Progress progress = ready.progress();
        reader.voters = nextVoters(progress);
        if (progress.role() == Role.LEADER && reader.leads != progress.epoch()) {
            checkElected(self, progress);
            reader.leads = progress.epoch();
            reader.roundsSent.clear();
            reader.slotsSent.clear();
            reader.answered.clear();
        }
        progress.reads().forEach(grant -> checkGrant(self, reader, progress, grant));
        progress.readsRefused().forEach(reader.readsAsked::remove);
        ready.sendNow().forEach(send -> answers(self, reader, send));
        ready.sendNow().forEach(send -> asks(self, reader, send.message()));
    }

    private void answers(PeerId self, Reader reader, Ready.Send<Message> send) {
        if (send.message() instanceof Message.ReadIndexReply reply) {
            Set<PeerId> heard = heard(self, reader, reader.requests.get(send.to() + " " + reply.request()));
            violations.check(
                    isAgainstElections(reader.voters, heard),
                    "read round",
                    () -> self + ", leader of " + Ballot.toString(reader.leads) + ", says " + reply
                            + "; since it was asked answered " + heard);
        }
    }

    private void asks(PeerId self, Reader reader, Message message) {
        if (message instanceof Message.Heartbeat heartbeat) {
            reader.roundsSent.putIfAbsent(heartbeat.round(), ++event);
        } else if (message instanceof Message.Accept accept && accept.ballot() == reader.leads) {
            accept.entries().forEach(entry -> reader.slotsSent.putIfAbsent(entry.index(), ++event));
        } else if (message instanceof Message.ReadProbe probe) {
            reader.probes.computeIfAbsent(probe.probe(), _ -> new Probe(self, ++event));
        }
    }

    private void checkElected(PeerId self, Progress progress) {
        Set<PeerId> voters = new TreeSet<>(promises.getOrDefault(progress.epoch(), Set.of()));
        voters.add(self);
        Set<PeerId> next = nextVoters(progress);
        int needed = q1.applyAsInt(next.size());
        violations.check(
                count(next, voters) >= needed,
                "election",
                () -> self + " leads under " + Ballot.toString(progress.epoch()) + " with the promises of " + voters
                        + " of " + next);
    }

    private void checkGrant(PeerId self, Reader reader, Progress progress, Progress.ReadGrant grant) {
        Long askedAt = reader.readsAsked.remove(grant.readId());
        Set<PeerId> heard = heard(self, reader, askedAt);
        // The replica may have lost the leadership since the grant, before the same poll.
        boolean isRound = reader.leads >= 0 && isAgainstElections(reader.voters, heard);
        boolean isTold = progress.role() != Role.LEADER && grant.atIndex() <= reader.toldIndex;
        violations.check(
                isRound || isTold || isProbed(self, reader, askedAt, grant.atIndex()),
                progress.role() == Role.LEADER ? "read round" : "read probe",
                () -> self + ", " + progress.role() + " under " + Ballot.toString(progress.epoch()) + ", grants "
                        + grant + "; since it was asked answered " + heard + ", reported was " + reader.toldIndex);
    }

    private static Set<PeerId> heard(PeerId self, Reader reader, @Nullable Long askedAt) {
        return askedAt == null ? Set.of() : reader.heardSince(self, askedAt);
    }

    private boolean isProbed(PeerId self, Reader reader, @Nullable Long askedAt, long index) {
        int voters = reader.voters.size();
        int needed = voters - q2.applyAsInt(voters) + 1;
        if (needed == 1 && reader.voters.contains(self)) {
            return true;
        }
        return askedAt != null
                && reader.probes.values().stream()
                        .anyMatch(probe -> probe.sentAt > askedAt
                                && probe.last <= index
                                && count(reader.voters, probe.answered) >= needed);
    }

    /** Returns whether no replica can have been elected without one of these peers. */
    private boolean isAgainstElections(Set<PeerId> voters, Set<PeerId> peers) {
        return count(voters, peers) > voters.size() - q1.applyAsInt(voters.size());
    }

    /** Counts without the code under test. */
    private static long count(Set<PeerId> voters, Set<PeerId> peers) {
        return peers.stream().filter(voters::contains).count();
    }

    @Override
    public void leaves(PeerId from, PeerId to, Message message) {
        if (message instanceof Message.Promise promise && promise.last() == Long.MAX_VALUE) {
            promises.computeIfAbsent(promise.ballot(), _ -> new TreeSet<>()).add(from);
        }
    }

    private Reader reader(PeerId self) {
        Reader reader = readers.get(self);
        if (reader == null) {
            throw new IllegalStateException(self + " was not seen to boot");
        }
        return reader;
    }
}

// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.client;

import io.consenso.Bytes;
import io.consenso.ConsensusException;
import io.consenso.ForeignText;
import io.consenso.GroupIdentity;
import io.consenso.PeerId;
import io.consenso.internal.advice.Silence;
import io.consenso.runtime.internal.node.Backoff;
import io.consenso.runtime.internal.remote.GroupDirectory;
import io.consenso.runtime.internal.wire.IdentityCodec;
import io.consenso.runtime.proto.ClientReply;
import io.consenso.runtime.proto.ClientRequest;
import io.consenso.runtime.proto.Location;
import io.consenso.spi.Frame;
import io.consenso.spi.Host;
import io.consenso.spi.Transport;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.slf4j.Logger;

/**
 * Finds the members and the leader by asking all known peers. The transport may know a member under another name than
 * the group does, if it was given only an address. Client lane only.
 */
final class Routes {
    private static final Logger LOG = ForeignText.logger(Client.class);

    /** How long the members get to answer before another history counts as their replacement. */
    private static final long ANSWER_NANOS = Duration.ofSeconds(2).toNanos();

    /** These take about 0.3 s. */
    private static final int SEARCHES_FOR_LEADER = 4;

    private final Transport transport;
    private final String group;
    private final Backoff search = new Backoff(Duration.ofMillis(20), Duration.ofMillis(250));

    /** The last answer of each peer of the transport that is connected. */
    private final Map<PeerId, Location> answers = new TreeMap<>();

    /** The last answer of each connected peer that belongs to another group or history. */
    private final Map<PeerId, ClientReply> foreign = new TreeMap<>();

    /** The peers that were connected because a member has named them. */
    private final Set<PeerId> named = new HashSet<>();

    /** The members whose invalid address was logged. */
    private final Set<PeerId> misaddressed = new HashSet<>();

    private final Refusals refusals;
    private final MemberWatch watch;
    private final UsedHistory history = new UsedHistory();
    private volatile Optional<Runnable> beforeMove = Optional.empty();
    private volatile Optional<String> end = Optional.empty();
    private OptionalLong replacedSinceNanos = OptionalLong.empty();
    private Optional<PeerId> leader = Optional.empty();
    private long searches;
    private Set<PeerId> searched = Set.of();
    private long epoch;
    private long lastId;

    Routes(Transport transport, String group, Refusals refusals, Host.Lane lane, long firstId) {
        this.transport = transport;
        this.group = group;
        this.refusals = refusals;
        lastId = firstId;
        watch = new MemberWatch(
                lane, peer -> send(peer, ClientRequest.newBuilder().setLocate(true)));
    }

    MemberWatch watch() {
        return watch;
    }

    long nextId() {
        return ++lastId;
    }

    /** Returns the history that this client uses, or empty until the first use. Any thread. */
    Optional<GroupIdentity> identity() {
        return history.get();
    }

    Optional<PeerId> leader() {
        return leader;
    }

    /** Returns the version of the application in the last answer of the leader; 0 if it has reported none. */
    int leaderVersion() {
        return leader.map(answers::get).map(Location::getApplicationVersion).orElse(0);
    }

    String group() {
        return group;
    }

    Optional<PeerId> member(PeerId id) {
        return find(location -> location.getSelf().equals(id.value()));
    }

    /** Returns the leader, or another replica with a state machine. */
    Optional<PeerId> any() {
        return leader.or(this::ready).or(() -> mayUseAnyReplica() ? find(Location::getHasState) : Optional.empty());
    }

    /** Returns any process that answers, even if it is no member. */
    Optional<PeerId> first() {
        return find(_ -> true);
    }

    /** Returns a replica that is ready and has a state machine. */
    Optional<PeerId> ready() {
        return find(location -> location.getReady() && location.getHasState());
    }

    Optional<PeerId> forwarderToLeader() {
        return find(Location::getKnowsLeader);
    }

    Optional<PeerId> forwarder() {
        return forwarderToLeader().or(() -> find(_ -> true));
    }

    /** A replica without a leader may be left from an earlier history, so a new client first looks for a leader. */
    private boolean mayUseAnyReplica() {
        return history.get().isPresent() || searches > SEARCHES_FOR_LEADER;
    }

    private Optional<PeerId> find(Predicate<Location> condition) {
        return answers.entrySet().stream()
                .filter(answer -> condition.test(answer.getValue()))
                .map(Map.Entry::getKey)
                .findFirst();
    }

    /** Returns the name that the group has for this peer. */
    PeerId nameOf(PeerId peer) {
        Location location = answers.get(peer);
        return location == null ? peer : PeerId.of(location.getSelf());
    }

    /** Asks all peers who leads, unless they were asked a moment ago. */
    void search(long nowNanos) {
        if (search.tryNow(nowNanos)) {
            searches++;
            searched = new TreeSet<>(transport.peers());
            for (PeerId peer : searched) {
                send(peer, ClientRequest.newBuilder().setId(nextId()).setLocate(true));
            }
        }
    }

    /** Returns what the client may believe of a reply. Empty if it must ignore it. */
    Optional<ClientReply> admit(PeerId from, ClientReply reply) {
        refusals.connected(from);
        if (reply.hasLocation()) {
            // Throws if the name is invalid, before anything has changed.
            var _ = PeerId.of(reply.getLocation().getSelf());
            watch.answered(from);
        }
        // Without the id of the group, only the name shows that another process has taken the address of a member.
        boolean isMisnamed = !history.hasGroupId()
                && named.contains(from)
                && reply.hasLocation()
                && !reply.getLocation().getSelf().equals(from.value());
        if (reply.hasLocation() && reply.getId() == 0) {
            // No request waits for it, so it must not bind an unused client to a history.
            if (!isMisnamed && history.compare(reply) == UsedHistory.Relation.SAME) {
                connectOthers(reply.getLocation());
            }
            return Optional.empty();
        }
        UsedHistory.Relation relation = isMisnamed ? UsedHistory.Relation.UNKNOWN : history.compareAndLearn(reply);
        if (relation == UsedHistory.Relation.OTHER) {
            answers.remove(from);
            leader = leader.filter(known -> !known.equals(from));
            if (reply.hasLocation() && foreign.put(from, reply) == null) {
                // The members may be gone although their connections have not ended yet.
                answers.clear();
                leader = Optional.empty();
            }
            return Optional.empty();
        }
        foreign.remove(from);
        if (relation == UsedHistory.Relation.SAME
                || reply.hasStatus()
                || reply.hasCheck()
                || reply.hasChunk()
                || reply.hasFailure()) {
            return Optional.of(reply);
        }
        // It may be a witness or a new member, which an administrator can ask about itself.
        Location.Builder name =
                Location.newBuilder().setSelf(reply.getLocation().getSelf());
        return reply.hasLocation()
                ? Optional.of(reply.toBuilder().setLocation(name).build())
                : Optional.empty();
    }

    void located(PeerId from, Location location, long nowNanos) {
        answers.put(from, location);
        connectOthers(location);
        if (location.getLeads() && (leader.isEmpty() || location.getEpoch() > epoch)) {
            leader = Optional.of(from);
            epoch = location.getEpoch();
            end = Optional.empty();
            search.restart(nowNanos);
        } else if (!location.getLeads()) {
            leader = leader.filter(known -> !known.equals(from));
        }
    }

    private void connectOthers(Location location) {
        Map<String, String> others = new TreeMap<>(location.getAddressesMap());
        others.remove(location.getSelf());
        others.forEach((member, address) -> connect(PeerId.of(member), address));
    }

    private void connect(PeerId member, String address) {
        if (member(member).isEmpty()) {
            try {
                transport.connect(member, address);
                named.add(member);
                watch.expect(member);
            } catch (IllegalArgumentException e) {
                // An earlier release may have stored a mistyped address. The client must work, so that it can be
                // corrected.
                if (misaddressed.add(member)) {
                    LOG.warn(
                            "client of {}: cannot use the address of {}; correct it in the group: {}",
                            ForeignText.line(group),
                            member,
                            ForeignText.reason(e));
                }
            }
        }
    }

    boolean isListening(PeerId peer) {
        return transport.isListening(peer);
    }

    /** Uses the peer again only after its next answer. */
    void forget(PeerId peer) {
        answers.remove(peer);
        foreign.remove(peer);
        leader = leader.filter(known -> !known.equals(peer));
    }

    void send(PeerId to, ClientRequest.Builder request) {
        history.get().map(IdentityCodec::encode).ifPresent(request::setIdentity);
        transport.send(
                Transport.FROM_CLIENT + group,
                to,
                Frame.of(Bytes.wrap(request.build().toByteArray())));
    }

    /**
     * Lets the client move to a history that replaces its own. Any thread.
     *
     * @param forget runs before each move
     */
    void allowNewHistories(Runnable forget) {
        beforeMove = Optional.of(forget);
    }

    /** Returns why the client cannot use its group, until a leader of its history answers again. Any thread. */
    Optional<String> end() {
        return end;
    }

    /** Returns whether {@link #replacedFor} must be called again, also if no request waits. */
    boolean isDeciding() {
        return replacedSinceNanos.isPresent();
    }

    /**
     * Returns the failure of all requests if only another history has answered for some time. A client that follows new
     * histories uses that one from now on.
     */
    Optional<ConsensusException> replacedFor(boolean isWaiting, long nowNanos) {
        Optional<ClientReply> successor = isWaiting || isDeciding() ? successor() : Optional.empty();
        long since = replacedSinceNanos.orElse(nowNanos);
        if (successor.isPresent() && nowNanos - since < ANSWER_NANOS) {
            replacedSinceNanos = OptionalLong.of(since);
            search(nowNanos);
            return Optional.empty();
        }
        replacedSinceNanos = OptionalLong.empty();
        return successor.map(other -> mayMoveTo(other) ? moveTo(other) : halt(other));
    }

    /** Returns the answer of another history that leads in place of a member, or of all of them, if there is no leader. */
    private Optional<ClientReply> successor() {
        if (leader.isPresent()) {
            return Optional.empty();
        }
        return foreign.values().stream()
                .filter(other -> other.getLocation().getLeads() && !history.supersedes(other))
                .filter(other -> answers.values().stream()
                        .filter(Location::getHasState)
                        .allMatch(
                                own -> own.containsAddresses(other.getLocation().getSelf())))
                .min(Comparator.comparing(other -> !mayMoveTo(other)));
    }

    /** A client that returned to a history could alternate between two groups that both run. */
    private boolean mayMoveTo(ClientReply other) {
        return beforeMove.isPresent() && !history.hasLeft(IdentityCodec.decode(other.getIdentity()));
    }

    private ConsensusException moveTo(ClientReply other) {
        String message = replacement(other) + ". Requests that waited have failed; further ones go to the new history";
        LOG.warn("{}", message);
        beforeMove.orElseThrow().run();
        history.moveTo(IdentityCodec.decode(other.getIdentity()));
        answers.clear();
        foreign.clear();
        end = Optional.empty();
        return new ConsensusException.Halted(message);
    }

    private ConsensusException halt(ClientReply other) {
        ConsensusException failure = halted(other);
        if (end.isEmpty()) {
            LOG.error("{}", failure.getMessage());
        }
        end = Optional.of(ForeignText.reason(failure));
        return failure;
    }

    private ConsensusException halted(ClientReply other) {
        return new ConsensusException.Halted(replacement(other) + ". Open a new client to use it"
                + (beforeMove.isPresent()
                        ? "; this one has left that history and does not return"
                        : ", or let the client follow new histories"));
    }

    private String replacement(ClientReply other) {
        return "group " + ForeignText.quoted(group) + " was restored, recovered or formed again: this client has used "
                + history.get().orElseThrow() + ", but " + other.getLocation().getSelf() + " has "
                + IdentityCodec.decode(other.getIdentity()) + ", which may lack acknowledged commands";
    }

    /** Returns a failure if every known peer refuses the connection. */
    Optional<ConsensusException> refused(long nowNanos) {
        if (!refusals.exist(nowNanos) || !answers.isEmpty()) {
            return Optional.empty();
        }
        Set<PeerId> peers = new HashSet<>(transport.peers());
        peers.remove(transport.self());
        return refusals.ofAll(peers);
    }

    /** Returns the failure of a request that had no effect and has reached its deadline. */
    ConsensusException unanswered() {
        return successor().filter(other -> !mayMoveTo(other)).map(this::halted).orElseGet(this::unreachable);
    }

    private String silence() {
        boolean isList = group.equals(GroupDirectory.NAME);
        String guess = "check the addresses, the names, TLS and servesClients";
        return (isList ? "no node lists its groups" : "no member of group " + ForeignText.quoted(group) + " answers")
                + refusal() + "; " + Silence.explain(transport, searched, guess);
    }

    private String refusal() {
        return refusals.reason().map(text -> "; " + text).orElse("");
    }

    private ConsensusException unreachable() {
        String reason = answers.isEmpty()
                ? silence()
                : leader.isEmpty()
                        ? "group " + ForeignText.quoted(group) + " has no leader that this client can reach" + refusal()
                        : "no answer before the deadline" + refusal();
        return new ConsensusException.NotLeader(reason, leader.map(this::nameOf));
    }
}

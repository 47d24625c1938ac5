// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.client;

import io.consenso.Bytes;
import io.consenso.ConsensusException;
import io.consenso.PeerId;
import io.consenso.runtime.proto.ClientRequest;
import io.consenso.runtime.proto.Location;
import io.consenso.spi.Frame;
import io.consenso.spi.Transport;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * Finds the members and the leader by asking all known peers. The transport may know a member under another name than
 * the group does, if it was given only an address. Client lane only.
 */
final class Routes {
    private final Transport transport;
    private final String group;
    private final Backoff search = new Backoff(Duration.ofMillis(20), Duration.ofMillis(250));

    /** The last answer of each peer of the transport that is connected. */
    private final Map<PeerId, Location> answers = new TreeMap<>();

    private Optional<PeerId> leader = Optional.empty();
    private long epoch;
    private long lastId;

    Routes(Transport transport, String group, long firstId) {
        this.transport = transport;
        this.group = group;
        lastId = firstId;
    }

    long nextId() {
        return ++lastId;
    }

    Optional<PeerId> leader() {
        return leader;
    }

    Optional<PeerId> member(PeerId id) {
        return find(location -> location.getSelf().equals(id.value()));
    }

    /** Returns the leader, or another replica with a state machine. */
    Optional<PeerId> any() {
        return leader.or(() -> find(location -> location.getReady() && location.getHasState()))
                .or(() -> find(Location::getHasState));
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
            for (PeerId peer : new TreeSet<>(transport.peers())) {
                send(peer, ClientRequest.newBuilder().setId(nextId()).setLocate(true));
            }
        }
    }

    void located(PeerId from, Location location, long nowNanos) {
        answers.put(from, location);
        new TreeMap<>(location.getAddressesMap()).forEach((member, address) -> connect(PeerId.of(member), address));
        if (location.getLeads() && (leader.isEmpty() || location.getEpoch() > epoch)) {
            leader = Optional.of(from);
            epoch = location.getEpoch();
            search.restart(nowNanos);
        } else if (!location.getLeads()) {
            leader = leader.filter(known -> !known.equals(from));
        }
    }

    private void connect(PeerId member, String address) {
        if (member(member).isEmpty()) {
            transport.connect(member, address);
        }
    }

    /** Uses the peer again only after its next answer. */
    void forget(PeerId peer) {
        answers.remove(peer);
        leader = leader.filter(known -> !known.equals(peer));
    }

    void send(PeerId to, ClientRequest.Builder request) {
        transport.send(
                Transport.FROM_CLIENT + group,
                to,
                Frame.of(Bytes.wrap(request.build().toByteArray())));
    }

    /** Returns the failure of a request that had no effect and has reached its deadline. */
    ConsensusException unanswered() {
        String reason = answers.isEmpty()
                ? "no member of group '" + group + "' answers; check the addresses, the names, TLS and servesClients"
                : leader.isEmpty()
                        ? "group '" + group + "' has no leader that this client can reach"
                        : "no answer before the deadline";
        return new ConsensusException.NotLeader(reason, leader.map(this::nameOf));
    }
}

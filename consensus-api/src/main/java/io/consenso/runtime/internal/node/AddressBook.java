// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.node;

import io.consenso.ForeignText;
import io.consenso.Membership;
import io.consenso.PeerId;
import io.consenso.spi.Host;
import io.consenso.spi.Transport;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Owns the addresses of the peers of one node. Groups report what they know, and only this class gives addresses to the
 * transport. So no group can take an address away from another one. {@link PeerAddress} selects them. Thread-safe.
 *
 * <p>Each process may reach a peer at another address, so the address that a process reports for itself counts last.
 */
public final class AddressBook {
    private final PeerId self;
    private final Transport transport;
    private final SilentPeers silent = new SilentPeers();
    private final ClientAccess clients;

    // Guarded by this.
    private final Map<PeerId, PeerAddress> peers = new HashMap<>();

    /** The other members of each running group, with their stored address or an empty string. */
    private final Map<String, Map<PeerId, String>> groups = new HashMap<>();

    public AddressBook(PeerId self, Transport transport) {
        this.self = self;
        this.transport = transport;
        clients = new ClientAccess(self, transport);
    }

    public PeerId self() {
        return self;
    }

    /** Returns how clients reach the replicas of this node. */
    public ClientAccess clients() {
        return clients;
    }

    Transport transport() {
        return transport;
    }

    /** Returns this process and the peers that the application has given to the transport. */
    public synchronized Set<PeerId> configuredPeers() {
        return transport.peers().stream()
                .filter(id -> !peers.containsKey(id) || !peer(id).isLearned())
                .collect(Collectors.toUnmodifiableSet());
    }

    /** Returns this process and all peers that have an address. */
    public Set<PeerId> knownPeers() {
        return transport.peers();
    }

    /** Replaces the members of a group. */
    public synchronized void onMembers(String group, Membership members) {
        Map<PeerId, String> now = addressesIn(members);
        now.remove(self);
        // First add, so that an address which stays is never without a group.
        now.forEach((id, address) -> peer(id).addStored(group, address));
        Map<PeerId, String> before = groups.put(group, now);
        if (before != null) {
            before.forEach((id, address) -> peer(id).removeStored(address, now.getOrDefault(id, "")));
        }
    }

    /** Forgets the members of a group whose replica has ended. */
    public synchronized void forget(String group) {
        Map<PeerId, String> before = groups.remove(group);
        if (before != null) {
            before.forEach((id, address) -> peer(id).removeStored(address, ""));
        }
    }

    /**
     * Tries the addresses of these stored members, too, until the returned action is run once. Ignores invalid ones,
     * because a build with a more lenient parser may have stored them.
     */
    public Runnable offer(Membership stored) {
        return offer(addressesIn(stored), Set.of());
    }

    /**
     * Tries these addresses, too, until the returned action is run once.
     *
     * @throws IllegalArgumentException if the address of a peer in {@code checked} is invalid. Other invalid ones are
     *     ignored
     */
    public synchronized Runnable offer(Map<PeerId, String> addresses, Set<PeerId> checked) {
        Map<PeerId, String> offered = new TreeMap<>();
        addresses.forEach((id, address) -> {
            try {
                if (!address.isEmpty() && id.equals(self)) {
                    // This only checks the address.
                    transport.connect(id, address);
                } else if (!address.isEmpty()) {
                    peer(id).addRequested(address);
                    offered.put(id, address);
                }
            } catch (IllegalArgumentException e) {
                if (checked.contains(id)) {
                    withdraw(offered);
                    throw new IllegalArgumentException(id + ": " + ForeignText.reason(e), e);
                }
            }
        });
        return () -> withdraw(offered);
    }

    private synchronized void withdraw(Map<PeerId, String> offered) {
        offered.forEach((id, address) -> peer(id).removeRequested(address));
    }

    /** Records the address that another process has for a member without a stored address. */
    public synchronized void hear(PeerId from, PeerId member, String address) {
        if (!member.equals(self)) {
            peer(member).hear(address, from.equals(member));
        }
    }

    /** Reports a frame from the peer. */
    public void received(PeerId from) {
        silent.heard(from);
    }

    /** Reports a frame to the peer. */
    public void sending(PeerId to, Host host) {
        if (silent.isSilentAfterSending(to, host)) {
            synchronized (this) {
                peer(to).tryNext();
            }
        }
    }

    /** Returns whether the peer is this process or has an address. */
    public synchronized boolean knows(PeerId id) {
        return id.equals(self) || peer(id).isKnown();
    }

    private PeerAddress peer(PeerId id) {
        return peers.computeIfAbsent(id, added -> new PeerAddress(self, added, transport, silent));
    }

    public static Map<PeerId, String> addressesIn(Membership members) {
        Map<PeerId, String> addresses = new TreeMap<>();
        members.members().forEach((id, member) -> addresses.put(id, member.address()));
        return addresses;
    }
}

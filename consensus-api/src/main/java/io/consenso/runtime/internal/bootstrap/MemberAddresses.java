// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.bootstrap;

import io.consenso.Membership;
import io.consenso.PeerId;
import io.consenso.runtime.internal.node.AddressBook;
import io.consenso.runtime.internal.node.ReplicaContext;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * Reports the members of one group to the {@link AddressBook}, and exchanges the addresses that the log lacks: those of the
 * founders, which a member that joins later has not been given. They are not logged, because each process may reach a
 * peer at another address. Loop lane only.
 */
final class MemberAddresses {
    private final ReplicaContext context;
    private final AddressBook book;

    /** The peers that have sent their addresses since the members last changed. */
    private final Set<PeerId> heard = new HashSet<>();

    private Optional<Membership> members = Optional.empty();
    private List<PeerId> withoutLoggedAddress = List.of();
    private List<PeerId> unknown = List.of();
    private boolean isStarted;

    MemberAddresses(ReplicaContext context) {
        this.context = context;
        book = context.node().addresses();
    }

    void onMembers(Membership now) {
        members = Optional.of(now);
        withoutLoggedAddress = now.members().keySet().stream()
                .filter(peer -> now.member(peer).address().isEmpty())
                .toList();
        heard.clear();
        if (isStarted) {
            report(now);
        }
    }

    /**
     * Begins to report the members. Call it after the first poll of the engine: before that, they are those of the snapshot,
     * which the log may have replaced. Calling it again has no effect.
     */
    void start() {
        if (!isStarted) {
            isStarted = true;
            members.ifPresent(this::report);
        }
    }

    private void report(Membership now) {
        book.onMembers(context.group(), now);
        unknown =
                withoutLoggedAddress.stream().filter(peer -> !book.knows(peer)).toList();
    }

    /** Returns whether the node lacks the address of a member, and this peer has not sent its addresses yet. */
    boolean needsReplyOf(PeerId peer) {
        return !unknown.isEmpty() && !heard.contains(peer) && !unknown.stream().allMatch(book::knows);
    }

    /** Returns the addresses for a hello, by peer id. */
    Map<String, String> toSend() {
        Map<String, String> addresses = new TreeMap<>();
        for (PeerId peer : withoutLoggedAddress) {
            context.transport().addressOf(peer).ifPresent(address -> addresses.put(peer.value(), address));
        }
        return addresses;
    }

    /** Handles the addresses in a hello of a peer of the same group. */
    void onHello(PeerId from, Map<String, String> addresses) {
        heard.add(from);
        for (PeerId peer : withoutLoggedAddress) {
            String address = addresses.getOrDefault(peer.value(), "");
            if (!address.isEmpty()) {
                book.hear(from, peer, address);
            }
        }
    }
}

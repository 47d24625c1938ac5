// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.node;

import io.consenso.ForeignText;
import io.consenso.PeerId;
import io.consenso.spi.Transport;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.slf4j.Logger;

/**
 * Selects the addresses of one peer for the transport. Guarded by its {@link AddressBook}.
 *
 * <p>The transport tries the configured address, those that running groups have stored, and those of requested changes.
 * A transport without alternatives has only the main address. That one stays while a group uses it, unless a group that
 * has stored it moves the peer. A group without a stored address uses the configured one, or else a reported one.
 * While the peer does not answer, such a transport gets the other addresses in turn.
 */
final class PeerAddress {
    private static final Logger LOG = ForeignText.logger(PeerAddress.class);

    /** The configured address of a transport that does not return it. Once it is replaced, it cannot be set again. */
    private static final String HIDDEN = "";

    private final PeerId self;
    private final PeerId peer;
    private final Transport transport;
    private final SilentPeers silent;

    /** How many groups have stored each address, in the order of their arrival. The empty string means none. */
    private final Map<String, Integer> stored = new LinkedHashMap<>();

    private final List<String> requested = new ArrayList<>();

    /** The addresses in {@code stored} and {@code reported} that the transport has refused. */
    private final Set<String> invalid = new HashSet<>();

    private Optional<String> configured = Optional.empty();
    private Optional<String> reported = Optional.empty();
    private boolean isReportedByItself;
    private Optional<String> main = Optional.empty();
    private boolean isLearned;

    /** The address that replaces the main one, because the peer did not answer there. */
    private Optional<String> tried = Optional.empty();

    private boolean triesAlternatives;

    // What the transport has.
    private Optional<String> connected = Optional.empty();
    private Optional<String> connectedAsReturned = Optional.empty();
    private List<String> alternatives = List.of();

    PeerAddress(PeerId self, PeerId peer, Transport transport, SilentPeers silent) {
        this.self = self;
        this.peer = peer;
        this.transport = transport;
        this.silent = silent;
    }

    /** Returns whether the transport got the peer from a group, and not from the application. */
    boolean isLearned() {
        readConfigured();
        return isLearned;
    }

    boolean isKnown() {
        readConfigured();
        return main.isPresent();
    }

    /** Counts a group that has this peer as a member, with this stored address or an empty string. */
    void addStored(String group, String address) {
        readConfigured();
        if (stored.merge(address, 1, Integer::sum) == 1) {
            warnIfDifferent(group, address);
            update();
        }
    }

    /** Reverses {@link #addStored}. {@code successor} is the address that the group has now, or an empty string. */
    void removeStored(String address, String successor) {
        readConfigured();
        if (!address.isEmpty() && !successor.isEmpty() && main.equals(Optional.of(address))) {
            main = Optional.of(successor);
            tried = address.equals(successor) ? tried : Optional.empty();
        }
        if (stored.compute(address, (_, count) -> count == null || count == 1 ? null : count - 1) == null) {
            invalid.remove(address);
        }
        update();
    }

    /** Throws {@link IllegalArgumentException} if the address is invalid, and then forgets it. */
    void addRequested(String address) {
        readConfigured();
        requested.add(address);
        try {
            // Only connect checks an address. The update then sets the main one again, which a hidden one does not
            // allow.
            if (stored.isEmpty() || !main.equals(Optional.of(HIDDEN))) {
                setAlternatives(candidates());
                connect(address);
            } else {
                // This only checks the address.
                transport.connect(self, address);
            }
        } catch (IllegalArgumentException e) {
            removeRequested(address);
            throw e;
        }
        update();
    }

    void removeRequested(String address) {
        readConfigured();
        requested.remove(address);
        update();
    }

    /** Prefers the report of a third process, because a process often knows itself by an address that others cannot use. */
    void hear(String address, boolean isFromPeer) {
        readConfigured();
        if (configured.isEmpty() && (!isFromPeer || reported.isEmpty() || isReportedByItself)) {
            reported.filter(former -> !stored.containsKey(former)).ifPresent(invalid::remove);
            reported = Optional.of(address);
            isReportedByItself = isFromPeer;
            update();
        }
    }

    /** Gives the transport the next address, because the peer does not answer. */
    void tryNext() {
        readConfigured();
        List<String> all = candidates();
        if (!all.isEmpty()) {
            tried = Optional.of(all.get((connected.map(all::indexOf).orElse(-1) + 1) % all.size()));
            update();
        }
    }

    /** Takes an address that this class has not set as the configured one. The application may set it at any time. */
    private void readConfigured() {
        Optional<String> found = transport.addressOf(peer);
        if (found.isEmpty() && connected.isEmpty() && transport.peers().contains(peer)) {
            found = Optional.of(HIDDEN);
        }
        if (found.isPresent()
                && !found.equals(connected)
                && !found.equals(connectedAsReturned)
                && !alternatives.contains(found.get())) {
            isLearned = false;
            configured = found;
            main = found;
            tried = Optional.empty();
            connected = found;
            connectedAsReturned = found;
        }
    }

    private void warnIfDifferent(String group, String address) {
        if (address.isEmpty()) {
            return;
        }
        List<String> others = stored.keySet().stream()
                .filter(other -> !other.isEmpty() && !other.equals(address))
                .toList();
        if (configured
                .filter(own -> !own.equals(HIDDEN) && !own.equals(address))
                .isPresent()) {
            LOG.warn(
                    "{}: group {} has stored the address {} for {}, but {} is configured. Correct the outdated one: "
                            + "in the peers of the transport, or with changeMembership",
                    self,
                    group,
                    ForeignText.line(address),
                    peer,
                    configured.get());
        } else if (!others.isEmpty()) {
            LOG.info(
                    "{}: group {} has stored the address {} for {}, in place of {}",
                    self,
                    group,
                    ForeignText.line(address),
                    peer,
                    ForeignText.line(others.toString()));
        }
    }

    private void update() {
        selectMain();
        List<String> all = candidates();
        // In this order, the transport never drops an address that stays.
        if (all.size() > 1) {
            setAlternatives(all);
        }
        Optional<String> wanted = stored.isEmpty() && !requested.isEmpty()
                ? Optional.of(requested.getLast())
                : main.filter(address -> !address.equals(HIDDEN));
        tried = tried.filter(all::contains);
        Optional<String> selected = tried.or(() -> wanted);
        try {
            selected.ifPresent(this::connect);
        } catch (IllegalArgumentException e) {
            refused(selected.orElseThrow(), e);
        }
        List<String> valid = candidates();
        setAlternatives(valid);
        silent.watch(
                peer, !triesAlternatives && valid.stream().anyMatch(other -> !connected.equals(Optional.of(other))));
    }

    /** Goes on without the address. The leader's transport has accepted it, so halting would stop the whole group. */
    private void refused(String address, IllegalArgumentException reason) {
        LOG.error(
                "{}: cannot connect to {}: {}. Correct its address with changeMembership",
                self,
                peer,
                ForeignText.reason(reason));
        tried = Optional.empty();
        if (invalid.add(address)) {
            main = connected;
            update();
        }
    }

    private void selectMain() {
        List<String> used = usedByGroups();
        if (main.isEmpty() || !used.contains(main.get())) {
            used.stream()
                    .filter(address -> !address.equals(HIDDEN))
                    .reduce((_, later) -> later)
                    .ifPresent(newest -> main = Optional.of(newest));
        }
    }

    private List<String> usedByGroups() {
        return stored.keySet().stream()
                .flatMap(address -> (address.isEmpty() ? configured.or(() -> reported) : Optional.of(address)).stream())
                .filter(address -> !invalid.contains(address))
                .toList();
    }

    /** Includes the main address after the last group has dropped it, because a removed member must learn its removal. */
    private List<String> candidates() {
        Set<String> all = new LinkedHashSet<>();
        main.ifPresent(all::add);
        configured.ifPresent(all::add);
        all.addAll(usedByGroups());
        all.addAll(requested);
        all.remove(HIDDEN);
        return List.copyOf(all);
    }

    private void connect(String address) {
        if (!connected.equals(Optional.of(address))) {
            transport.connect(peer, address);
            isLearned |= connected.isEmpty();
            connected = Optional.of(address);
            // The transport may spell it differently.
            connectedAsReturned = transport.addressOf(peer);
        }
    }

    private void setAlternatives(List<String> all) {
        List<String> wanted = all.size() > 1 ? all : List.of();
        if (connected.isPresent() && !wanted.equals(alternatives)) {
            alternatives = wanted;
            triesAlternatives = transport.setAlternatives(peer, wanted);
        }
    }
}

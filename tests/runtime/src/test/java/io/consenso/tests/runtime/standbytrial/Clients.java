// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.standbytrial;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Bytes;
import io.consenso.ConsensusException;
import io.consenso.GroupIdentity;
import io.consenso.PeerId;
import io.consenso.ReadMode;
import io.consenso.runtime.Replica;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;

/**
 * Appends unique tags to one register and reads it, and checks that each history is linearizable.
 *
 * <p>Each reply is the whole register, so no search is needed. Of any two replies, one must begin with the other. A reply
 * must begin with all that were complete before its request. A command's reply ends with its tag.
 */
final class Clients {
    private final Sites sites;
    private final List<String> mistakes;
    private final Map<GroupIdentity, String> longest = new HashMap<>();
    private final Set<String> refused = new HashSet<>();

    /** What a history that has not replied yet must begin with. */
    private String inherited = "";

    private Predicate<PeerId> mustBeSilent = _ -> false;
    private int tags;

    Clients(Sites sites, List<String> mistakes) {
        this.sites = sites;
        this.mistakes = mistakes;
    }

    /** Returns what a running member has applied. */
    static String stateOf(Sites sites, PeerId peer) {
        return sites.cluster.machine(peer).tags();
    }

    void nextHistoryInherits(String state) {
        sites.cluster
                .peers()
                .forEach(peer -> sites.history(peer).ifPresent(old -> longest.putIfAbsent(old, inherited)));
        inherited = state;
    }

    void requireSilenceOf(Predicate<PeerId> peers) {
        mustBeSilent = peers;
    }

    void send(PeerId via) {
        Optional<Replica> replica = sites.cluster.replica(via);
        if (replica.isEmpty()) {
            return;
        }
        Map<GroupIdentity, String> before = Map.copyOf(longest);
        String inheritedBefore = inherited;
        String tag = sites.random.nextInt(3) == 0 ? "" : "<" + tags++ + ">";
        CompletableFuture<Bytes> answer = tag.isEmpty()
                ? sites.cluster.query(via, Bytes.EMPTY, sites.any(List.of(ReadMode.LINEARIZABLE, ReadMode.LEASE)))
                : sites.cluster.propose(via, Bytes.ofUtf8(tag));
        var _ = answer.whenComplete((reply, failure) -> {
            if (failure == null) {
                replica.orElseThrow()
                        .identity()
                        .ifPresentOrElse(
                                history -> check(
                                        via,
                                        history,
                                        before.getOrDefault(history, inheritedBefore),
                                        tag,
                                        reply.toUtf8()),
                                () -> mistakes.add(via + " has replied without a history"));
            } else if (failure instanceof ConsensusException known && !known.mayBeApplied()) {
                refused.add(tag);
            }
        });
    }

    private void check(PeerId via, GroupIdentity history, String before, String tag, String reply) {
        sites.count("reply");
        String known = longest.getOrDefault(history, before);
        if (mustBeSilent.test(via)) {
            mistakes.add(via + " has replied, although its history has ended");
        } else if (!reply.startsWith(before)
                || !reply.endsWith(tag)
                || !(reply.startsWith(known) || known.startsWith(reply))) {
            mistakes.add(via + " has replied " + reply + " to '" + tag + "' after " + before + ", beside " + known);
        }
        longest.put(history, reply.length() > known.length() ? reply : known);
    }

    /** Checks that the state has each acknowledged command of its history once, and no refused one. */
    void checkFinal(GroupIdentity history, String state) {
        assertThat(state).as("the final state").startsWith(longest.getOrDefault(history, inherited));
        assertThat(state.split(",", -1)).doesNotHaveDuplicates().noneMatch(refused::contains);
    }
}

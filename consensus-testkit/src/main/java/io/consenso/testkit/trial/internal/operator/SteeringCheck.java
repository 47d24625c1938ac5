// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.testkit.trial.internal.operator;

import io.consenso.Membership;
import io.consenso.PeerId;
import io.consenso.engine.EngineFactory;
import io.consenso.engine.Progress;
import io.consenso.engine.Ready;
import io.consenso.testkit.engine.ForwardingEngine;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/** Checks each change of the members that an autopilot gives to its engine, and knows which members may decide. */
public final class SteeringCheck {
    private final WantedLists lists;
    private final FoundingCheck storages;
    private final Consumer<AssertionError> finding;
    private final Duration interval;
    private final LongSupplier clock;

    /** How often a leader may read its list between its decision and the begin of the change. */
    private final long readsPerRequest;

    private final Map<PeerId, Membership> used = new HashMap<>();
    private final Map<PeerId, Long> usedSince = new HashMap<>();
    private final Set<Membership> requests = new HashSet<>();
    private Optional<Membership> committed = Optional.empty();

    public SteeringCheck(
            WantedLists lists,
            FoundingCheck storages,
            LongSupplier clock,
            Duration interval,
            Duration requestTimeout,
            Consumer<AssertionError> finding) {
        this.lists = lists;
        this.storages = storages;
        this.clock = clock;
        this.interval = interval;
        this.finding = finding;
        readsPerRequest = requestTimeout.dividedBy(interval) + 4;
    }

    public <M> EngineFactory<M> watch(EngineFactory<M> factory) {
        return ForwardingEngine.around(factory, (boot, engine) -> new ForwardingEngine<M>(engine) {
            @Override
            public void changeMembership(Membership requested) {
                asked(boot.self(), requested);
                super.changeMembership(requested);
            }

            @Override
            public Ready<M> poll() {
                Ready<M> ready = super.poll();
                polled(boot.self(), ready.progress());
                return ready;
            }
        });
    }

    private void polled(PeerId peer, Progress progress) {
        Membership members = progress.membership();
        Membership before = used.put(peer, members);
        if (before == null || before.index() != members.index()) {
            usedSince.put(peer, clock.getAsLong());
        }
        if (progress.commitIndex() >= Math.max(1, members.index())
                && members.index() > committed.map(Membership::index).orElse(-1L)) {
            committed = members.index() == 0 ? storages.founders() : Optional.of(members);
        }
    }

    private void asked(PeerId leader, Membership requested) {
        Membership current = used.get(leader);
        if (current == null || current.index() != requested.index()) {
            // The engine refuses it.
            return;
        }
        requests.add(requested);
        Set<PeerId> changed = new TreeSet<>(current.voters());
        changed.addAll(requested.voters());
        changed.removeIf(peer -> current.isVoter(peer) && requested.isVoter(peer));
        if (changed.size() > 1) {
            finding.accept(new AssertionError(leader + " changes several voters at once: " + changed));
        }
        for (PeerId peer : changed) {
            if (current.isVoter(peer) ? !mayRemove(leader, peer, current) : !hasRead(leader, peer, true)) {
                finding.accept(new AssertionError(leader + " changes " + current + " to " + requested
                        + " against its list, and " + peer + " has not lost its storage"));
            }
        }
    }

    private boolean mayRemove(PeerId leader, PeerId peer, Membership current) {
        long since = usedSince.getOrDefault(leader, 0L);
        // The storage may have returned between the decision and the begin of the change.
        long decidedAfter = Math.max(since, clock.getAsLong() - readsPerRequest * interval.toNanos());
        return hasRead(leader, peer, false)
                || !storages.hasStorage(peer, current)
                || storages.hadOtherStorageAfter(peer, decidedAfter)
                || storages.wasFoundingSince(peer, since + 3 * interval.toNanos());
    }

    private boolean hasRead(PeerId leader, PeerId peer, boolean isWanted) {
        return lists.lastReads(leader, readsPerRequest).stream().anyMatch(list -> list.contains(peer) == isWanted);
    }

    public void diskLost(PeerId peer) {
        used.remove(peer);
    }

    public long changes() {
        return requests.size();
    }

    /** Returns the newest members that are known to be committed; empty before the first commit. */
    public Optional<Membership> committed() {
        return committed;
    }

    /** Returns the committed members, and the later ones that a replica uses. None before the group is formed. */
    List<Membership> inPlay() {
        List<Membership> all = new ArrayList<>();
        committed.or(storages::founders).ifPresent(all::add);
        long index = committed.map(Membership::index).orElse(0L);
        used.values().stream().filter(members -> members.index() > index).forEach(all::add);
        return all;
    }
}

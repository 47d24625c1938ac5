// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab.races;

import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Collects what one run of a trial does. It needs no lock, because the simulator runs one thread at a time. */
final class Detector {
    private final IdentityHashMap<Object, Memory> processes = new IdentityHashMap<>();
    private final Map<List<Site>, Race> races = new LinkedHashMap<>();
    private final Map<String, Boolean> guards;
    private long usesOnLanes;
    private long usesOnTransport;
    private long usesByPollers;

    /** The map learns for each lock and volatile field whether two actors have ever used it in the same object. */
    Detector(Map<String, Boolean> guards) {
        this.guards = guards;
    }

    Memory memoryOf(Object process) {
        return processes.computeIfAbsent(process, _ -> new Memory());
    }

    void check(Actor actor, Variable variable, Site site) {
        switch (actor.name) {
            case Actor.TRANSPORT -> usesOnTransport++;
            case Actor.APPLICATION -> {}
            default -> {
                if (actor.name.startsWith(Actor.POLLER)) {
                    usesByPollers++;
                } else {
                    usesOnLanes++;
                }
            }
        }
        variable.check(actor, site, this::onRace);
    }

    private void onRace(Race race) {
        races.putIfAbsent(List.of(race.earlier().site(), race.later().site()), race);
    }

    void order(Actor actor, Variable guard, Site site) {
        boolean isShared = guard.order(actor, site);
        Boolean wasShared = guards.get(site.subject());
        if (wasShared == null || (isShared && !wasShared)) {
            guards.put(site.subject(), isShared);
        }
    }

    /** Returns one race for each pair of places. Throws {@link IllegalStateException} if the run could not show any. */
    List<Race> races() {
        if (usesOnLanes == 0 || usesOnTransport == 0 || usesByPollers == 0) {
            throw new IllegalStateException("the check is blind: it saw " + usesOnLanes + " uses of fields on lanes, "
                    + usesOnTransport + " by the transport, and " + usesByPollers + " by pollers");
        }
        return List.copyOf(races.values());
    }
}

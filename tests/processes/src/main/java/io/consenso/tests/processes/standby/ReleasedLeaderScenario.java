// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.processes.standby;

import static io.consenso.tests.processes.cluster.Checks.require;
import static io.consenso.tests.processes.standby.Site.EAST;
import static io.consenso.tests.processes.standby.Site.WEST;

import io.consenso.Membership;
import io.consenso.PeerId;
import io.consenso.client.Admin;
import io.consenso.examples.Protocol;
import io.consenso.tests.processes.cluster.Scenario;
import io.consenso.tests.processes.kv.Builds;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/**
 * Voters of 0.6 know no stand-bys, and must not promote one. All voters run 0.6, so only the stand-by itself can object.
 * Their list has the suffix, or names the stand-by as a plain member.
 */
public final class ReleasedLeaderScenario implements Scenario {
    private static final String STANDBY = "d";
    private static final List<String> ALL = List.of("a", "b", "c", STANDBY);

    /** Three times as long as a list must stay the same before the autopilot acts on it. */
    private static final Duration WATCH = Duration.ofSeconds(6);

    @Override
    public String name() {
        return "stand-bys: a leader of 0.6 promotes none";
    }

    @Override
    public void run(Path launcher, Protocol protocol, Path data) throws Exception {
        Path released = Path.of(Builds.of("0.6", launcher).released()).resolveSibling("ledger");
        try (Sites sites = new Sites(protocol, data, Duration.ZERO);
                Callers callers = new Callers(sites, EAST, "mixed")) {
            sites.want(EAST, EAST.ids(), List.of());
            for (String id : EAST.ids()) {
                sites.start(id, released);
            }
            callers.openAccounts();
            callers.start(20);
            Admin admin = callers.admin();
            sites.want(WEST, EAST.ids(), List.of(STANDBY));
            sites.start(List.of(STANDBY));
            sites.await("the stand-by to start", () -> Sites.timesLogged(sites.process(STANDBY), "started, with") > 0);
            watchWithBothLists(sites, admin);

            // This is the state after the voters have been rolled back to 0.6.
            admin.changeMembership(admin.members().get().withLearner(PeerId.of(STANDBY), sites.host(STANDBY)))
                    .get();
            watchWithBothLists(sites, admin);
            sites.awaitMembers(admin, EAST.ids(), List.of(STANDBY));

            // Nothing but the suffix has prevented the promotion.
            sites.want(EAST, ALL, List.of());
            sites.want(WEST, ALL, List.of());
            sites.awaitMembers(admin, ALL, List.of());
            callers.finish();
            require(callers.failures().isEmpty(), "commands have failed: " + callers.failures());
        }
    }

    private static void watchWithBothLists(Sites sites, Admin admin) throws Exception {
        sites.want(EAST, ALL, List.of());
        watch(sites, admin);
        sites.want(EAST, EAST.ids(), List.of(STANDBY));
        watch(sites, admin);
    }

    private static void watch(Sites sites, Admin admin) throws Exception {
        long began = System.nanoTime();
        sites.await("the end of the watch", Duration.ofMillis(200), () -> {
            sites.requireRunning();
            Membership members = admin.members().get();
            require(
                    !members.isVoter(PeerId.of(STANDBY)) && members.change().isEmpty(),
                    "the voters change: " + members);
            return System.nanoTime() - began > WATCH.toNanos();
        });
    }
}

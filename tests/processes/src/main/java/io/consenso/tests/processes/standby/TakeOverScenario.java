// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.processes.standby;

import static io.consenso.tests.processes.cluster.Checks.print;
import static io.consenso.tests.processes.cluster.Checks.require;
import static io.consenso.tests.processes.standby.Site.EAST;
import static io.consenso.tests.processes.standby.Site.WEST;

import io.consenso.examples.LocalProcess;
import io.consenso.examples.Protocol;
import io.consenso.examples.ledger.LedgerCommand;
import io.consenso.tests.processes.cluster.Scenario;
import io.consenso.tests.processes.load.StateCheck;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Follows docs/operate/standby.md under load: a site is lost, the stand-bys take over, and the group goes back. */
public final class TakeOverScenario implements Scenario {
    private static final int PER_SECOND = 50;
    private static final Duration ROUND_TRIP = Duration.ofMillis(80);
    private static final Pattern ENDED = Pattern.compile("a take-over has ended the history of .* --since (\\d+)");
    private static final Pattern LAST_KEPT = Pattern.compile("loses any commands after entry (\\d+)");
    private static final Pattern NOTE = Pattern.compile("\"note\":\"([^\"]+)\"");

    @Override
    public String name() {
        return "stand-bys: a lost site, a take-over and the way back";
    }

    @Override
    public void run(Path launcher, Protocol protocol, Path data) throws Exception {
        try (Sites sites = new Sites(protocol, data, ROUND_TRIP)) {
            Callers before = serveAndLoseEast(sites);
            String plan = sites.takeOver(WEST);
            print("  %s", plan.replace("\n", "\n  "));
            try (Callers after = new Callers(sites, WEST, "after")) {
                after.start(PER_SECOND);
                after.awaitMore(100);
                sites.awaitMembers(after.admin(), WEST.ids(), List.of());
                Set<String> listed = listExtraCommands(sites, returnEast(sites, after));
                // That list also has the entries that the stand-bys had, but did not know to be committed.
                Set<String> dropped = listExtraCommands(sites, lastKeptEntry(plan) + 1);
                goBack(sites, after);
                Set<String> booked = after.booked();
                Set<String> lost = before.missingIn(booked);
                require(!lost.isEmpty(), "the new history has commands that never left the east");
                require(listed.containsAll(lost), "the new history lacks " + lost + ", but the list has " + listed);
                require(Collections.disjoint(dropped, booked), "the new history has some of the list " + dropped);
                require(after.missingIn(booked).isEmpty(), "the move has lost " + after.missingIn(booked));
                StateCheck.requireEqualStates(sites, after.admin());
                print(
                        "  %d of %d acknowledged commands were lost, all among the %d listed; the move lost none of %d",
                        lost.size(),
                        before.timings().count(),
                        listed.size(),
                        after.timings().count());
            }
        }
    }

    /** Returns the callers of the lost site, which are closed. */
    private static Callers serveAndLoseEast(Sites sites) throws Exception {
        sites.wantVotersIn(EAST);
        sites.start(EAST.ids());
        sites.start(WEST.ids());
        try (Callers callers = new Callers(sites, EAST, "before")) {
            callers.openAccounts();
            callers.start(PER_SECOND);
            sites.awaitMembers(callers.admin(), EAST.ids(), WEST.ids());
            StateCheck.requireEqualStates(sites, callers.admin());
            callers.awaitMore(100);
            // The link fails first, so that the stand-bys are sure to lack some acknowledged commands.
            sites.separateSites();
            long separated = System.nanoTime();
            sites.await(
                    "commands that only the east has",
                    () -> callers.timings()
                                    .where(each -> each.begunNanos() > separated)
                                    .count()
                            >= 10);
            sites.lose(EAST);
            return callers;
        }
    }

    /** Starts the old site with its old list and callers. Returns the first entry that its messages name. */
    private static long returnEast(Sites sites, Callers west) throws Exception {
        sites.connectSites();
        Set<String> entries = new HashSet<>();
        Callers callers = new Callers(sites, EAST, "stale");
        try (callers) {
            callers.start(10);
            sites.start(EAST.ids());
            for (String id : EAST.ids()) {
                LocalProcess node = sites.process(id);
                sites.await(id + " to end", () -> !node.isRunning());
                Matcher message = ENDED.matcher(String.join("\n", node.logLines()));
                require(message.find(), id + " does not say why it has ended; see " + node.log());
                entries.add(message.group(1));
            }
        }
        // A new client can learn the addresses of the west from the old nodes. Its commands are then in the new
        // history.
        Set<String> acknowledged = callers.missingIn(west.booked());
        require(acknowledged.isEmpty(), "the old site has acknowledged " + acknowledged);
        require(entries.size() == 1, "the old nodes name different entries: " + entries);
        return Long.parseLong(entries.iterator().next());
    }

    private static long lastKeptEntry(String plan) {
        Matcher entry = LAST_KEPT.matcher(plan);
        require(entry.find(), "the plan does not say what is lost: " + plan);
        return Long.parseLong(entry.group(1));
    }

    /** Returns the notes in the longest list. */
    private static Set<String> listExtraCommands(Sites sites, long since) throws Exception {
        return sites.consenso(EAST, "log", "--since=" + since).values().stream()
                .map(list ->
                        NOTE.matcher(list).results().map(note -> note.group(1)).collect(Collectors.toSet()))
                .max(Comparator.comparingInt(Set::size))
                .orElseThrow();
    }

    private static void goBack(Sites sites, Callers callers) throws Exception {
        sites.consenso(EAST, "remove-group", LedgerCommand.GROUP, "--yes");
        sites.wantVotersIn(WEST);
        sites.start(EAST.ids());
        sites.awaitMembers(callers.admin(), WEST.ids(), EAST.ids());
        StateCheck.requireEqualStates(sites, callers.admin());
        sites.wantVotersIn(EAST);
        sites.awaitMembers(callers.admin(), EAST.ids(), WEST.ids());
        callers.awaitMore(100);
        callers.finish();
        require(callers.failures().isEmpty(), "commands have failed: " + callers.failures());
    }
}

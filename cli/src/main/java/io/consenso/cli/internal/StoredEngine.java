// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.cli.internal;

import io.consenso.ForeignText;
import io.consenso.engine.EngineFactory;
import io.consenso.paxos.Paxos;
import io.consenso.paxos.PaxosOptions;
import io.consenso.raft.Raft;
import io.consenso.raft.RaftOptions;
import io.consenso.runtime.StoredGroup;
import java.io.IOException;
import java.time.Duration;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Finds the engine that has written a group, with the options that all its members must share. They are stored as text. */
public final class StoredEngine {
    /** Matches what {@link EngineFactory#settings} of the two engines returns. */
    private static final Pattern SETTINGS =
            Pattern.compile("(?:raft|paxos, quorums of (?<election>\\d+) for elections and (?<write>\\d+) for writes,"
                    + " at most (?<slots>\\d+) slots ahead)"
                    + "(?:, leases of (?<millis>\\d+) ms with a clock drift of at most (?<drift>[-\\d.E]+))?"
                    + "(?:, kept in the log)?");

    private StoredEngine() {}

    /** Throws {@link IllegalArgumentException} if it is neither of the included engines. */
    public static EngineFactory<?> of(StoredGroup stored) throws IOException {
        return of(stored.settings(), stored.foundingVoters());
    }

    /** A replica that has never been a member has no settings. SurvivingReplica then refuses it, whatever the engine. */
    static EngineFactory<?> of(String settings, int foundingVoters) {
        Matcher found = SETTINGS.matcher(settings);
        if (settings.isEmpty()) {
            return Raft.engine();
        } else if (!found.matches()) {
            throw new IllegalArgumentException("the group uses an engine that this command does not have: "
                    + ForeignText.line(settings) + ". Use SurvivingReplica with that engine, in a program of your own");
        }
        return found.group("slots") == null ? raft(found) : paxos(found, foundingVoters);
    }

    private static EngineFactory<?> raft(Matcher found) {
        RaftOptions.Builder options = RaftOptions.builder();
        if (found.group("drift") != null) {
            options.electionTimeout(leaseLength(found)).leaseReads(Double.parseDouble(found.group("drift")));
        }
        return Raft.engine(options.build());
    }

    private static EngineFactory<?> paxos(Matcher found, int foundingVoters) {
        PaxosOptions.Builder options = PaxosOptions.builder().slotsMax(Integer.parseInt(found.group("slots")));
        if (found.group("drift") != null) {
            options.electionTimeout(leaseLength(found)).leaseReads(Double.parseDouble(found.group("drift")));
        }
        int election = Integer.parseInt(found.group("election"));
        int write = Integer.parseInt(found.group("write"));
        // The text has the sizes for the founders. Majorities follow the voters, and all other sizes are fixed.
        if (election != foundingVoters / 2 + 1 || write != election) {
            options.quorums(election, write);
        }
        return Paxos.engine(options.build());
    }

    private static Duration leaseLength(Matcher found) {
        return Duration.ofMillis(Long.parseLong(found.group("millis")));
    }
}

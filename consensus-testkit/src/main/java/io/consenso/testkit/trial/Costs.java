// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.testkit.trial;

import io.consenso.PeerId;
import io.consenso.engine.Ready;
import io.consenso.spi.Entry;
import io.consenso.spi.LogView;
import io.consenso.testkit.engine.EngineObserver;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** Compares elections, log writes and snapshots with bounds, which are based on 60 seeds with each engine. */
final class Costs {
    /** Groups that repeat commands without need write them several times. */
    private static final double LOGGED_PER_USEFUL_BYTE = 1.5;

    /** The headers of entries and blocks. */
    private static final int ENTRY_OVERHEAD = 30;

    /** A command that is sent alone has its own block header. */
    private static final int COMMAND_OVERHEAD = 16;

    private static final long SMALL = 10_000;

    /** In addition to one for each fault. */
    private static final int ELECTIONS = 5;

    /** The maximum was 3. A replica that installs one snapshot after the other never catches up. */
    private static final int INSTALLATIONS = 6;

    /** Sessions store 16 MiB of replies. The rest is for the state machine. */
    private static final long SNAPSHOT_BYTES = 20 << 20;

    private final Map<PeerId, Integer> installations = new HashMap<>();
    private int replacedDisks;
    private long loggedBytes;
    private long entries;
    private long elections;
    private long openAtElections;

    /** Returns an observer that counts the bytes that all replicas write to their logs. */
    <M> EngineObserver<M> log() {
        return new EngineObserver<>() {
            @Override
            public void polled(PeerId self, Ready<M> ready, LogView log) {
                for (Entry entry : ready.persist().entries()) {
                    if (entry.kind() == Entry.Kind.COMMANDS) {
                        loggedBytes += entry.payload().length();
                        entries++;
                    }
                }
            }

            @Override
            public void diskLost(PeerId self) {
                replacedDisks++;
            }
        };
    }

    /** Counts an election. The new leader may log the open requests again. */
    void elected(long openRequests) {
        elections++;
        openAtElections += openRequests;
    }

    long elections() {
        return elections;
    }

    /** The faults are over. Counts installed snapshots from now on. */
    void mended() {
        installations.clear();
    }

    void installed(PeerId peer) {
        installations.merge(peer, 1, Integer::sum);
    }

    /** Returns an error if there were too many elections. Each fault may have caused one. */
    Optional<String> excessElections(long faults) {
        return when(elections > ELECTIONS + faults, elections + " elections in the course of " + faults + " faults");
    }

    Optional<String> excessInstallations() {
        return when(
                installations.values().stream().anyMatch(count -> count > INSTALLATIONS),
                "snapshots installed to catch up once: " + installations);
    }

    Optional<String> excessSnapshot(long bytes) {
        return when(bytes > SNAPSHOT_BYTES, "a snapshot of a small state has " + bytes + " bytes");
    }

    /**
     * Returns an error if the logs are too long for the commands that were sent.
     *
     * @param maySessionsExpire whether commands may have been logged in an expired session first
     */
    Optional<String> excessLogging(int replicas, long commands, long commandBytes, boolean maySessionsExpire) {
        long logs = (long) replicas + replacedDisks;
        long useful = logs * (commandBytes + commands * COMMAND_OVERHEAD);
        long logged = loggedBytes - entries * ENTRY_OVERHEAD;
        double times =
                LOGGED_PER_USEFUL_BYTE + (maySessionsExpire ? 1 : 0) + (double) openAtElections / Math.max(1, commands);
        return when(
                logged > times * useful + SMALL,
                logged + " bytes of commands written to logs for " + useful + " that were sent:  " + commands
                        + " commands on " + logs + " disks, in " + entries + " entries in all");
    }

    private static Optional<String> when(boolean isWrong, String what) {
        return isWrong ? Optional.of(what) : Optional.empty();
    }
}

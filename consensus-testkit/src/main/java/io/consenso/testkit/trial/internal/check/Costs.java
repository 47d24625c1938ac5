// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.testkit.trial.internal.check;

import io.consenso.PeerId;
import io.consenso.engine.Ready;
import io.consenso.runtime.internal.wire.EntryCodec;
import io.consenso.runtime.internal.wire.MigrationCodec;
import io.consenso.spi.Entry;
import io.consenso.spi.LogView;
import io.consenso.spi.MalformedFrameException;
import io.consenso.testkit.engine.EngineObserver;
import io.consenso.testkit.history.Operation;
import java.util.HashMap;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongSupplier;

/** Compares elections, log writes and snapshots with bounds that only a group with needless work exceeds. */
public final class Costs {
    /** Groups that repeat commands without need write them several times. */
    private static final double LOGGED_PER_USEFUL_BYTE = 1.5;

    /** The headers of entries and blocks. */
    private static final int ENTRY_OVERHEAD = 30;

    /** A command that is sent alone has its own block header. */
    private static final int COMMAND_OVERHEAD = 16;

    private static final long SMALL = 10_000;

    /** In addition to one for each fault. */
    private static final int ELECTIONS = 5;

    /** A replica that installs one snapshot after the other never catches up. */
    private static final int INSTALLATIONS = 6;

    /** Sessions store 16 MiB of replies. The rest is for the state machine. */
    private static final long SNAPSHOT_BYTES = 20 << 20;

    private final Map<PeerId, Integer> installations = new HashMap<>();
    private final LongSupplier openRequests;
    private int replacedDisks;
    private long loggedBytes;
    private long entries;
    private long elections;
    private long openAtElections;

    public Costs(LongSupplier openRequests) {
        this.openRequests = openRequests;
    }

    /** Returns an observer that counts the bytes that all replicas write to their logs. */
    public <M> EngineObserver<M> log() {
        return new EngineObserver<>() {
            @Override
            public void polled(PeerId self, Ready<M> ready, LogView log) {
                for (Entry entry : ready.persist().entries()) {
                    if (entry.kind() == Entry.Kind.COMMANDS) {
                        loggedBytes += entry.payload().length() - bytesOfFeatures(entry);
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

    /** The application decides how much a migration logs, and whether entries have stamps for leases or consumers. */
    private static int bytesOfFeatures(Entry entry) {
        try {
            return MigrationCodec.changedBytes(entry.payload())
                    + EntryCodec.leaseStampBytes(entry.payload())
                    + EntryCodec.consumerChangeBytes(entry.payload());
        } catch (MalformedFrameException e) {
            throw new AssertionError("a replica logs an entry that cannot be decoded", e);
        }
    }

    /** Counts an election. The new leader may log the open requests again. */
    public void elected() {
        elections++;
        openAtElections += openRequests.getAsLong();
    }

    public long elections() {
        return elections;
    }

    /** The faults are over. Counts installed snapshots from now on. */
    public void mended() {
        installations.clear();
    }

    public void installed(PeerId peer) {
        installations.merge(peer, 1, Integer::sum);
    }

    /** Returns an error if there were too many elections. Each fault may have caused one. */
    public Optional<String> excessElections(long faults) {
        return when(elections > ELECTIONS + faults, elections + " elections in the course of " + faults + " faults");
    }

    public Optional<String> excessInstallations() {
        return when(
                installations.values().stream().anyMatch(count -> count > INSTALLATIONS),
                "snapshots installed to catch up once: " + installations);
    }

    public Optional<String> excessSnapshot(long bytes) {
        return when(bytes > SNAPSHOT_BYTES, "a snapshot of a small state has " + bytes + " bytes");
    }

    /**
     * Returns an error if the logs are too long for the commands that were sent.
     *
     * @param maySessionsExpire whether commands may have been logged in an expired session first
     */
    public Optional<String> excessLogging(int replicas, List<Operation> operations, boolean maySessionsExpire) {
        return excessLogging(replicas, operations, LOGGED_PER_USEFUL_BYTE + (maySessionsExpire ? 1 : 0), SMALL);
    }

    /** Forgets what was logged so far. */
    public void countLoggingAnew() {
        loggedBytes = 0;
        entries = 0;
        replacedDisks = 0;
        openAtElections = 0;
    }

    /** Returns an error unless the commands since {@link #countLoggingAnew} were logged once. */
    public Optional<String> repeatedLogging(int replicas, List<Operation> operations) {
        return excessLogging(replicas, operations, 1, (long) replicas * ENTRY_OVERHEAD);
    }

    private Optional<String> excessLogging(int replicas, List<Operation> operations, double times, long spareBytes) {
        LongSummaryStatistics sent = operations.stream()
                .filter(operation ->
                        operation.kind() == Operation.Kind.COMMAND && operation.outcome() != Operation.Outcome.FAILED)
                .mapToLong(operation -> operation.asked().length() + Long.BYTES + COMMAND_OVERHEAD)
                .summaryStatistics();
        long logs = (long) replicas + replacedDisks;
        long useful = logs * sent.getSum();
        long logged = loggedBytes - entries * ENTRY_OVERHEAD;
        double byElections = (double) openAtElections / Math.max(1, sent.getCount());
        return when(
                logged > (times + byElections) * useful + spareBytes,
                logged + " bytes of commands written to logs for " + useful + " that were sent: " + sent.getCount()
                        + " commands on " + logs + " disks, in " + entries + " entries in all");
    }

    private static Optional<String> when(boolean isWrong, String what) {
        return isWrong ? Optional.of(what) : Optional.empty();
    }
}

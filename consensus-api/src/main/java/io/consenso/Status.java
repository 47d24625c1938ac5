// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso;

import java.util.Optional;

/**
 * The state of a replica. The values may be from slightly different times.
 *
 * @param engine the name of the protocol
 * @param role the role of this replica
 * @param epoch the current epoch: Raft's term or Paxos's ballot
 * @param leader the leader, if known
 * @param commitIndex the index of the last entry that is known to be committed
 * @param appliedIndex the index of the last entry that the state machine has applied
 * @param snapshotIndex the index of the last entry in the newest snapshot on this replica, 0 if there is none
 * @param membership the members of the group
 * @param version what all members of the group understand, according to the entries that this replica has applied.
 *     A version of the application with a {@linkplain MigratingState migration} appears at the end of that
 * @param pending the number of commands and queries on this replica that have no reply yet
 * @param unsyncedBytes the size of the log entries that wait for this replica's disk, in bytes
 * @param framesDropped the number of frames from peers that were dropped since the start, because they were invalid or
 *     because too much was waiting in memory or for the disk
 * @param fsync the duration of synced log writes
 * @param apply how long the state machine took per log entry
 * @param fault the reason why the replica halted, if it did
 */
public record Status(
        String engine,
        Role role,
        long epoch,
        Optional<PeerId> leader,
        long commitIndex,
        long appliedIndex,
        long snapshotIndex,
        Membership membership,
        Version version,
        int pending,
        long unsyncedBytes,
        long framesDropped,
        Latency fsync,
        Latency apply,
        Optional<Throwable> fault) {

    /**
     * Statistics of durations since the start. Percentiles are upper bounds from a histogram with four buckets per
     * power of two.
     *
     * @param count the number of measured durations
     * @param p50Micros the median, in microseconds
     * @param p99Micros the 99th percentile, in microseconds
     * @param maxMicros the maximum, in microseconds
     * @param totalMicros the sum, in microseconds
     */
    public record Latency(long count, long p50Micros, long p99Micros, long maxMicros, long totalMicros) {}
}

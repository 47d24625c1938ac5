// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.internal.metrics;

/**
 * The numbers that a replica publishes beside its status. To add one, add a constant, and return its value from a {@link
 * MetricSource}: {@code ReplicaMeasures} for the runtime, or the one that a state offers as a feature.
 */
public enum Metric {
    STATE_BYTES(Kind.GAUGE, "state.bytes", "The size of the state in RocksDB, or else of the newest snapshot"),
    CONSUMER_LAG(Kind.GAUGE, "consumer.lag", "Log entries from the slowest named consumer to the newest event"),
    REJECTIONS(Kind.COUNTER, "rejections", "Commands whose callers this replica has told of a rejection"),
    REFUSALS(Kind.COUNTER, "refusals", "Requests that this replica has refused at once, or has shed"),
    SHEDDING_COMMANDS(
            Kind.GAUGE, "shedding.commands", "Commands completed per second while others are shed, or else 0"),
    SHEDDING_QUERIES(Kind.GAUGE, "shedding.queries", "Queries completed per second while others are shed, or else 0"),
    COMMAND_MAX_SECONDS(Kind.GAUGE, "command.latency.max.seconds", "The slowest command of the last 1 to 2 minutes"),
    QUERY_MAX_SECONDS(Kind.GAUGE, "query.latency.max.seconds", "The slowest query of the last 1 to 2 minutes"),
    APPLY_READ_WAIT(
            Kind.GAUGE, "apply.read.wait.ratio", "The share of the last seconds in which commands waited for reads"),
    TIMERS(Kind.GAUGE, "timers", "Timers that have not fired, with those of leases"),
    TIMER_FAILURES(Kind.COUNTER, "timer.failures", "Timers whose command has thrown on this replica"),
    FEED_BYTES(Kind.GAUGE, "feed.bytes", "The events that this replica keeps, in the heap and on disk"),
    FEED_OLDEST_SECONDS(Kind.GAUGE, "feed.oldest.seconds", "The age of the oldest event that this replica keeps"),
    ARCHIVE_INDEX(Kind.GAUGE, "archive.index", "The last entry that this replica knows to be archived"),
    ARCHIVE_LAG_SECONDS(Kind.GAUGE, "archive.lag.seconds", "The age of the oldest entry that waits for the archive"),
    ARCHIVE_INCOMPLETE(Kind.GAUGE, "archive.incomplete", "1 while the archive needs a snapshot to restore new entries"),
    ARCHIVE_GAPS(Kind.COUNTER, "archive.gaps", "Gaps that this replica has found in the archive"),
    ARCHIVE_FAILURES(Kind.COUNTER, "archive.failures", "Failed attempts to use the archive"),
    DISK_SPACE_STATE(
            Kind.GAUGE, "disk.space.state", "0 enough, 1 scarce, 2 released, 3 refuses commands, 4 stores no commands"),
    STANDBY_LAG_ENTRIES(Kind.GAUGE, "standby.lag.entries", "Committed entries that the slowest learner lacks"),
    STANDBY_LAG_SECONDS(Kind.GAUGE, "standby.lag.seconds", "The age of the oldest entry that a learner lacks"),
    ROW_CACHE_HITS(Kind.COUNTER, "row.cache.hits", "Reads of single rows that the row cache has answered"),
    ROW_CACHE_MISSES(Kind.COUNTER, "row.cache.misses", "Reads of single rows that have gone to RocksDB"),
    MEMTABLE_BYTES(Kind.GAUGE, "rocksdb.memtable.bytes", "Rows that are not in a file yet"),
    STALL_SECONDS(Kind.COUNTER, "rocksdb.stall.seconds", "For how long writes have waited for flushes and compactions"),
    COMPACTIONS_RUNNING(Kind.GAUGE, "rocksdb.compaction.running", "Compactions in progress"),
    COMPACTION_PENDING_BYTES(Kind.GAUGE, "rocksdb.compaction.pending.bytes", "What compactions must still rewrite"),
    WRITTEN_BYTES(Kind.COUNTER, "rocksdb.written.bytes", "What flushes and compactions have written");

    private final Kind kind;
    private final String meter;
    private final String description;

    /** A counter only rises, but may begin again at 0. */
    public enum Kind {
        GAUGE,
        COUNTER
    }

    Metric(Kind kind, String meter, String description) {
        this.kind = kind;
        this.meter = meter;
        this.description = description;
    }

    public Kind kind() {
        return kind;
    }

    /** Returns the name of the meter, without the prefix. Once released, it stays. */
    public String meter() {
        return meter;
    }

    public String description() {
        return description;
    }
}

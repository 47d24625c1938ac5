// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime;

import io.consenso.PeerId;
import io.consenso.runtime.internal.wire.Format;
import io.consenso.spi.ArchiveStore;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Limits, deadlines, snapshot triggers and the supported version of a {@link Replica}. The memory budget of {@link
 * NodeOptions} applies in addition.
 */
public final class ReplicaOptions {
    private static final long FEED_BYTES = 16L << 20;

    private final Builder set;

    private ReplicaOptions(Builder set) {
        this.set = set;
    }

    /** Returns a builder with the defaults. */
    public static Builder builder() {
        return new Builder();
    }

    /** Returns the defaults. */
    public static ReplicaOptions defaults() {
        return builder().build();
    }

    /** Returns a builder that starts with these settings. */
    public Builder toBuilder() {
        return set.copy();
    }

    public int commandBytesMax() {
        return set.commandBytesMax;
    }

    public int batchBytesMax() {
        return set.batchBytesMax;
    }

    public int pendingCommandsMax() {
        return set.pendingCommandsMax;
    }

    public long pendingBytesMax() {
        return set.pendingBytesMax;
    }

    public long unsyncedBytesMax() {
        return set.unsyncedBytesMax;
    }

    public Duration requestTimeout() {
        return set.requestTimeout;
    }

    public Duration sessionTtl() {
        return set.sessionTtl;
    }

    public long snapshotEntries() {
        return set.snapshotEntries;
    }

    public long snapshotBytes() {
        return set.snapshotBytes;
    }

    public Duration snapshotInterval() {
        return set.snapshotInterval;
    }

    public long largeSnapshotBytes() {
        return set.largeSnapshotBytes;
    }

    public long trailingEntries() {
        return set.trailingEntries;
    }

    /** Returns whether neither {@link #trailingEntries} nor {@link #trailingBytesMax} was set. */
    boolean hasDefaultTrailing() {
        return set.hasDefaultTrailing;
    }

    public long catchUpBytesMax() {
        return set.catchUpBytesMax;
    }

    public int snapshotChunkBytes() {
        return set.snapshotChunkBytes;
    }

    public long snapshotBytesPerSecond() {
        return set.snapshotBytesPerSecond;
    }

    public boolean servesClients() {
        return set.servesClients;
    }

    public long trailingBytesMax() {
        return set.trailingBytesMax;
    }

    public long cacheBytes() {
        return set.cacheBytes;
    }

    public List<PeerId> preferredLeaders() {
        return set.preferredLeaders;
    }

    public int version() {
        return set.version;
    }

    public int oldestVersion() {
        return set.oldestVersion;
    }

    public boolean autoRaiseVersion() {
        return set.autoRaiseVersion;
    }

    public int libraryVersion() {
        return set.libraryVersion;
    }

    public boolean compressSnapshots() {
        return set.compressSnapshots;
    }

    public boolean snapshotOnClose() {
        return set.snapshotOnClose.orElse(true);
    }

    /** An application that has put off all snapshots may have no working {@code snapshot} and {@code restore}. */
    boolean postponesSnapshots() {
        Builder defaults = builder();
        return !set.snapshotOnClose.orElse(false)
                && set.snapshotEntries > defaults.snapshotEntries
                && set.snapshotBytes > defaults.snapshotBytes
                && set.snapshotInterval.compareTo(defaults.snapshotInterval) > 0;
    }

    public Duration sleepAfter() {
        return set.sleepAfter;
    }

    public long feedBytesMax() {
        return set.feedBytesMax.orElse(FEED_BYTES);
    }

    /** Returns empty if events on disk are kept for any time. */
    public Optional<Duration> feedRetention() {
        return set.feedRetention;
    }

    /** If it was not set, a replica may keep less; see {@link Builder#feedRetentionBytes}. */
    public long feedRetentionBytes() {
        return set.feedRetentionBytes.orElse(set.feedRetention.isPresent() ? Long.MAX_VALUE : 1L << 30);
    }

    /** Returns how many bytes of events a lack of disk space never drops, because the application has asked for them. */
    long guaranteedFeedBytes() {
        return set.feedRetention.isEmpty() && set.feedRetentionBytes.isEmpty()
                ? set.feedBytesMax.orElse(0)
                : Long.MAX_VALUE;
    }

    public long consumerBacklogBytesMax() {
        return set.consumerBacklogBytesMax;
    }

    public int parallelQueriesMax() {
        return set.parallelQueriesMax;
    }

    /** Returns empty if the kind of the state machine decides. */
    public Optional<Boolean> haltOnDivergence() {
        return set.haltOnDivergence;
    }

    public boolean replyAfterSeal() {
        return set.replyAfterSeal.orElse(false);
    }

    /** Returns whether {@link #replyAfterSeal} was set, to either value. */
    boolean countsOnSeals() {
        return set.replyAfterSeal.isPresent();
    }

    public int groupsAtFullSpeed() {
        return set.groupsAtFullSpeed;
    }

    /** Returns the location of the archive. Returns empty if there is none, or if it was given as a store. */
    public Optional<String> archive() {
        return set.archive;
    }

    /** Returns the archive if it was given as a store. */
    public Optional<ArchiveStore> archiveStore() {
        return set.archiveStore;
    }

    public Duration archiveRetention() {
        return set.archiveRetention;
    }

    public Duration archiveInterval() {
        return set.archiveInterval;
    }

    public long archiveBacklogBytesMax() {
        return set.archiveBacklogBytesMax;
    }

    /** Collects settings. Each one that is not set keeps its default. A duration above 100 years counts as 100 years. */
    public static final class Builder implements Cloneable {
        /** Can be added to the time of a clock, in nanoseconds. */
        private static final Duration LONGEST = Duration.ofDays(36_500);

        private int commandBytesMax = 4 << 20;
        private int batchBytesMax = 1 << 20;
        private int pendingCommandsMax = 65_536;
        private long pendingBytesMax = 64L << 20;
        private long unsyncedBytesMax = 64L << 20;
        private Duration requestTimeout = Duration.ofSeconds(10);
        private Duration sessionTtl = Duration.ofHours(1);
        private long snapshotEntries = 100_000;
        private long snapshotBytes = 128L << 20;
        private Duration snapshotInterval = Duration.ofHours(1);
        private long largeSnapshotBytes = 128L << 20;
        private long trailingEntries = 1_000;
        private long trailingBytesMax = 32L << 20;
        private boolean hasDefaultTrailing = true;
        private long catchUpBytesMax = 4L << 30;
        private int snapshotChunkBytes = 1 << 20;
        private long snapshotBytesPerSecond = 64L << 20;
        private long cacheBytes = 16L << 20;
        private List<PeerId> preferredLeaders = List.of();
        private int version = 1;
        private int oldestVersion = 1;
        private boolean autoRaiseVersion = true;
        private int libraryVersion = Format.NEWEST;
        private boolean compressSnapshots;
        private Optional<Boolean> snapshotOnClose = Optional.empty();
        private Duration sleepAfter = Duration.ofSeconds(15);
        private int groupsAtFullSpeed = 128;
        private boolean servesClients;
        private OptionalLong feedBytesMax = OptionalLong.empty();
        private Optional<Duration> feedRetention = Optional.empty();
        private OptionalLong feedRetentionBytes = OptionalLong.empty();
        private long consumerBacklogBytesMax = 4L << 30;
        private int parallelQueriesMax = 8;
        private Optional<Boolean> haltOnDivergence = Optional.empty();
        private Optional<Boolean> replyAfterSeal = Optional.empty();
        private Optional<String> archive = Optional.empty();
        private Optional<ArchiveStore> archiveStore = Optional.empty();
        private Duration archiveRetention = Duration.ofDays(7);
        private Duration archiveInterval = Duration.ofSeconds(1);
        private long archiveBacklogBytesMax = 1L << 30;

        private Builder() {}

        /** Sets the maximum length of a command, in bytes. Longer ones are refused. Default: 4 MiB. */
        public Builder commandBytesMax(int bytes) {
            commandBytesMax = bytes;
            return this;
        }

        /**
         * Sets the maximum size of the commands in one log entry, in bytes. A longer command gets its own entry.
         * Default: 1 MiB.
         */
        public Builder batchBytesMax(int bytes) {
            batchBytesMax = bytes;
            return this;
        }

        /**
         * Sets how many commands, and how many bytes of commands, may wait for an answer. Further ones are refused.
         * Queries have the same limit on their number, unless they renew a lease. Defaults: 65,536 and 64 MiB.
         */
        public Builder pendingMax(int commands, long bytes) {
            pendingCommandsMax = commands;
            pendingBytesMax = bytes;
            return this;
        }

        /**
         * Sets how many bytes of log entries may wait for this replica's disk. A leader then keeps commands in its
         * queue; a follower drops entries and receives them again later. Use more than the engine sends to a peer
         * without an acknowledgement. Default: 64 MiB.
         */
        public Builder unsyncedBytesMax(long bytes) {
            unsyncedBytesMax = bytes;
            return this;
        }

        /** Sets the deadline of commands and queries. Default: 10 s. */
        public Builder requestTimeout(Duration timeout) {
            requestTimeout = bounded(timeout);
            return this;
        }

        /** Sets how long a session may send no command before it expires, in log time. Default: 1 h. */
        public Builder sessionTtl(Duration ttl) {
            sessionTtl = bounded(ttl);
            return this;
        }

        /**
         * Sets when a replica takes a snapshot: after this many entries, after this many bytes of log, or after this
         * time if anything was applied, whichever comes first. Defaults: 100,000 entries, 128 MiB, 1 h. A busy group
         * with a small state takes one earlier, and may keep fewer trailing entries, if that saves the storage work. To
         * prevent that, raise the entries or the bytes, or set {@link #trailingEntries}.
         */
        public Builder snapshotEvery(long entries, long bytes, Duration interval) {
            snapshotEntries = entries;
            snapshotBytes = bytes;
            snapshotInterval = bounded(interval);
            return this;
        }

        /**
         * Sets above which length a snapshot is large, in bytes. After a large snapshot, the next one waits until the
         * log has grown by about its length, or for the time of {@link #snapshotEvery}. Default: 128 MiB.
         */
        public Builder largeSnapshotBytes(long bytes) {
            largeSnapshotBytes = bytes;
            return this;
        }

        /**
         * Sets how many entries that a snapshot covers stay in the log, for peers that are slightly behind. Default:
         * 1,000. Unless this or {@link #trailingBytesMax} is set, more stay before a snapshot of 16 MiB or more: up to a
         * quarter of its length, a quarter of the free space, and {@link #catchUpBytesMax}.
         */
        public Builder trailingEntries(long entries) {
            trailingEntries = entries;
            hasDefaultTrailing = false;
            return this;
        }

        /** Sets about how many bytes the {@link #trailingEntries} may have together. Default: 32 MiB. */
        public Builder trailingBytesMax(long bytes) {
            trailingBytesMax = bytes;
            hasDefaultTrailing = false;
            return this;
        }

        /**
         * Sets how many bytes of log are kept for a peer that fetches or restores a snapshot. If more are written
         * before the peer has caught up, it needs a newer snapshot. A new member needs up to twice the bytes that are
         * written while it fetches and restores, because it then receives the log at a limited speed. Default: 4 GiB.
         */
        public Builder catchUpBytesMax(long bytes) {
            catchUpBytesMax = bytes;
            return this;
        }

        /** Sets the maximum size of the part of a snapshot that one message carries, in bytes. Default: 1 MiB. */
        public Builder snapshotChunkBytes(int bytes) {
            snapshotChunkBytes = bytes;
            return this;
        }

        /**
         * Sets how fast this replica sends snapshots to all peers together. A faster transfer delays commands more.
         * Default: 64 MiB per second.
         */
        public Builder snapshotBytesPerSecond(long bytes) {
            snapshotBytesPerSecond = bytes;
            return this;
        }

        /**
         * Sets how many bytes of the entries on disk are also kept in memory. The groups of a node share this limit: if
         * they keep more together, this one keeps only entries that it has not applied yet. Default: 16 MiB.
         */
        public Builder cacheBytes(long bytes) {
            cacheBytes = bytes;
            return this;
        }

        /**
         * Sets which replicas should lead, the best one first. Every 10 s, a leader tries to hand over to one that is
         * preferred to itself. One that has stepped down because it could not commit is left out for 5 minutes.
         * Replicas that are not in the list come last. Set the same on all members. Default: none.
         */
        public Builder preferredLeaders(List<PeerId> order) {
            preferredLeaders = List.copyOf(order);
            return this;
        }

        /**
         * Sets the newest version of commands and snapshots that the state machine understands. Increase it by one with
         * each build that adds some. The group's version rises when all members support it, see {@link
         * io.consenso.ReplicatedState#versionRaised}. A replica that does not support the group's version does not
         * start. Default: 1.
         */
        public Builder version(int newest) {
            version = newest;
            return this;
        }

        /**
         * Sets the oldest {@link #version} that the state machine still supports. It then needs no code for earlier versions,
         * and no migration steps up to this one. The replica refuses a snapshot, log, backup or group of an earlier
         * version, and leaves that data as it is. So first let each member take a snapshot at this version. Default: 1.
         */
        public Builder oldestVersion(int oldest) {
            oldestVersion = oldest;
            return this;
        }

        /**
         * Sets whether the version of the group rises as soon as all members support a higher one. If any member has false,
         * both {@link #version} and {@link #libraryVersion} wait for {@link io.consenso.GroupAdmin#raiseVersion} or
         * {@code consenso raise-version}, and members can return to the former build until then. A new group starts at the
         * version of its founders in either case, unless it imports a state or forms without a founder. Default: true.
         */
        public Builder autoRaiseVersion(boolean raises) {
            autoRaiseVersion = raises;
            return this;
        }

        /**
         * Sets the newest version of Consenso's own formats that this replica accepts. While one member is held at a number,
         * the group uses no newer format, and every member can return to a build that supports only that version. The
         * replica does not start if its group already has a higher one. At least 6. Default: the newest of this build, 6.
         */
        public Builder libraryVersion(int newest) {
            libraryVersion = newest;
            return this;
        }

        /**
         * Sets whether this replica compresses the state in its snapshots, and so in transfers and backups. This costs
         * CPU time while a snapshot is written or restored. Set the same on all members. Default: false.
         */
        public Builder compressSnapshots(boolean compresses) {
            compressSnapshots = compresses;
            return this;
        }

        /**
         * Sets whether {@link Replica#close} takes a snapshot if that is quick, so that the next start applies no command
         * again. Turn it off in a test that must apply the log. Default: true. The first snapshot of a replica is not
         * taken at a close if the state machine writes nothing into it, or if this option is not set and
         * {@link #snapshotEvery} turns snapshots off: with an interval of at least 7 days, and both other values above
         * their defaults.
         */
        public Builder snapshotOnClose(boolean takes) {
            snapshotOnClose = Optional.of(takes);
            return this;
        }

        /**
         * Sets how long a group must be idle before its replicas sleep. They then exchange no messages and use no CPU
         * time, until a request arrives or the connection to the leader ends. Groups with leases never sleep. Default:
         * 15 s.
         */
        public Builder sleepAfter(Duration idle) {
            sleepAfter = bounded(idle);
            return this;
        }

        /**
         * Sets how many groups of the node may be awake before the timers of this group's engine slow down. With up to
         * twice as many, the heartbeat interval and the election timeout double, and so on up to 64 times. If the
         * connection to the leader ends, the delay of the election grows only a quarter as much. Groups with leases
         * never slow down. Default: 128.
         */
        public Builder groupsAtFullSpeed(int groups) {
            groupsAtFullSpeed = groups;
            return this;
        }

        /**
         * Sets whether remote clients may use the group. An administrator with a credential, such as the {@code consenso}
         * command with the secret, always may. Set the same on all members. Default: false.
         */
        public Builder servesClients(boolean serves) {
            servesClients = serves;
            return this;
        }

        /**
         * Sets how many bytes of the most recent events this replica keeps for subscribers, in the heap and in each
         * snapshot. At most 1 GiB. Default: 16 MiB. A {@code RocksStateMachine} keeps at most 4 MiB there, and older events on
         * disk; see {@link #feedRetentionBytes}.
         *
         * <p>The feeds of a node share its heap, and keep the events that do not fit in files. On a small volume, the
         * default lets a replica drop such events early, unless a named consumer needs them.
         */
        public Builder feedBytesMax(long bytes) {
            feedBytesMax = OptionalLong.of(bytes);
            return this;
        }

        /**
         * Sets for how long the feed keeps events, in log time. Default: no limit. Events go earlier if they exceed {@link
         * #feedRetentionBytes} on disk, or {@link #feedBytesMax} for a state in the heap. Set the same on all members.
         */
        public Builder feedRetention(Duration age) {
            feedRetention = Optional.of(bounded(age));
            return this;
        }

        /**
         * Sets how many bytes of events a {@code RocksStateMachine} keeps on disk, before compression. They are part of
         * each snapshot and backup. If only {@link #feedRetention} is set, there is no limit.
         *
         * <p>If neither is set, a replica keeps 1 GiB while its volume has room. When space gets short, it drops the
         * oldest events that no named consumer needs and logs a warning, so that commands go on. It still keeps a {@link
         * #feedBytesMax} that you have set. A retention that you have set holds even if commands then fail for lack of space.
         */
        public Builder feedRetentionBytes(long bytes) {
            feedRetentionBytes = OptionalLong.of(bytes);
            return this;
        }

        /**
         * Sets how many bytes of events a {@code RocksStateMachine} keeps for a named consumer that has not handled them,
         * even beyond the retention. A consumer that is further behind loses those that have passed it. Default: 4 GiB.
         */
        public Builder consumerBacklogBytesMax(long bytes) {
            consumerBacklogBytesMax = bytes;
            return this;
        }

        /**
         * Sets how many queries of a {@link io.consenso.ViewableState} run at the same time. Default: 8.
         *
         * <p>A remote {@code Coordination} needs a query to renew its lease. A limit above 1 counts such queries
         * separately. With a limit of 1, they pass the waiting queries, but not the running one. Then no query should
         * take longer than a quarter of the lease, or a remote client can lose its locks.
         */
        public Builder parallelQueriesMax(int queries) {
            parallelQueriesMax = queries;
            return this;
        }

        /**
         * Sets whether this replica halts if a majority has other results than it has. By default, it does if the state
         * machine is typed, lies on disk, or has views or effects. It also halts if its log gives other outcomes after a
         * start than the acknowledged ones. With false, it only reports all differences, and replaces a state that
         * differs with that of most voters, or in a tie the leader's, before the version of the application rises.
         *
         * <p>By default, a plain state machine only reports replies that differ, unless it has migrations or an admission
         * codec, or {@link #replyAfterSeal} is set to either value. It halts if a command of its log is rejected after a start
         * although it was acknowledged with a reply, or the reverse. It is not ready while a majority agrees on other
         * replies and its start may have caused that, so that the rollout of a faulty build stops. Set true if its replies
         * are deterministic.
         */
        public Builder haltOnDivergence(boolean halts) {
            haltOnDivergence = Optional.of(halts);
            return this;
        }

        /**
         * Sets whether the reply to a command waits until the log also has its outcome. Then no later build can silently
         * compute another one, even if all members crash just after the reply. A command takes two rounds instead of one.
         * Set it on all members. Default: false.
         *
         * <p>The reply also waits until a majority of the voters with a state has computed the
         * same outcome, including an older build if one is running. A witness stands in for a voter that is down.
         *
         * <p>Rejections wait too, and a slow state machine on the leader or on a majority delays all replies. With
         * {@code haltOnDivergence(false)}, a reply is also given if the log has another outcome.
         */
        public Builder replyAfterSeal(boolean waits) {
            replyAfterSeal = Optional.of(waits);
            return this;
        }

        /**
         * Sets where the group continuously copies its log and, from time to time, a snapshot. The location is a directory
         * that all members share, or {@code s3://bucket/prefix} with the module {@code consensus-s3}. Several groups can use
         * one location. Set the same on all members. Default: no archive.
         *
         * <p>An invalid location fails the start of the replica. An archive that is slow or unreachable stops no command.
         */
        public Builder archive(String location) {
            archive = Optional.of(location);
            archiveStore = Optional.empty();
            return this;
        }

        /** Sets an {@linkplain #archive(String) archive} in a store of your own. Close the store after its replicas. */
        public Builder archive(ArchiveStore store) {
            archive = Optional.empty();
            archiveStore = Optional.of(store);
            return this;
        }

        /** Sets how far back the archive can restore every moment. It always keeps the latest one. Default: 7 days. */
        public Builder archiveRetention(Duration age) {
            archiveRetention = bounded(age);
            return this;
        }

        /**
         * Sets how long the leader collects entries before it copies them to the archive. A shorter time loses fewer
         * commands if all disks are lost, but writes more objects. Default: 1 s.
         */
        public Builder archiveInterval(Duration interval) {
            archiveInterval = bounded(interval);
            return this;
        }

        /**
         * Sets about how many bytes of log a replica keeps because the archive lacks them. All groups of a node together use
         * at most a quarter of the free space for that. Beyond either limit, the log is compacted anyway, and the archive
         * has a gap until its next snapshot. Default: 1 GiB.
         */
        public Builder archiveBacklogBytesMax(long bytes) {
            archiveBacklogBytesMax = bytes;
            return this;
        }

        /** Throws {@link IllegalArgumentException} if a setting cannot work. */
        public ReplicaOptions build() {
            requirePositive("commandBytesMax", commandBytesMax);
            requirePositive("batchBytesMax", batchBytesMax);
            requirePositive("pendingCommandsMax", pendingCommandsMax);
            requirePositive("pendingBytesMax", pendingBytesMax);
            requirePositive("unsyncedBytesMax", unsyncedBytesMax);
            requirePositive("requestTimeout", requestTimeout.toNanos());
            requirePositive("sessionTtl", sessionTtl.toMillis());
            requirePositive("snapshotEntries", snapshotEntries);
            requirePositive("snapshotBytes", snapshotBytes);
            requirePositive("snapshotInterval", snapshotInterval.toNanos());
            requirePositive("largeSnapshotBytes", largeSnapshotBytes);
            requirePositive("trailingEntries + 1", trailingEntries + 1);
            requirePositive("trailingBytesMax", trailingBytesMax);
            requirePositive("catchUpBytesMax", catchUpBytesMax);
            requirePositive("snapshotChunkBytes", snapshotChunkBytes);
            requirePositive("snapshotBytesPerSecond", snapshotBytesPerSecond);
            requirePositive("cacheBytes", cacheBytes);
            requirePositive("version", version);
            if (oldestVersion < 1 || oldestVersion > version) {
                throw new IllegalArgumentException(
                        "oldestVersion must be from 1 to the version " + version + ", is " + oldestVersion);
            }
            if (libraryVersion < Format.FLOOR.library() || libraryVersion > Format.NEWEST) {
                throw new IllegalArgumentException("libraryVersion must be from " + Format.FLOOR.library() + " to "
                        + Format.NEWEST + ", is " + libraryVersion + "; this build writes no other formats");
            }
            requirePositive("sleepAfter", sleepAfter.toNanos());
            requirePositive("groupsAtFullSpeed", groupsAtFullSpeed);
            long feedBytes = feedBytesMax.orElse(FEED_BYTES);
            requirePositive("feedBytesMax", feedBytes);
            if (feedBytes > 1L << 30) {
                throw new IllegalArgumentException("feedBytesMax must be at most 1 GiB, is " + feedBytes);
            }
            feedRetention.ifPresent(age -> requirePositive("feedRetention", age.toMillis()));
            feedRetentionBytes.ifPresent(bytes -> requirePositive("feedRetentionBytes", bytes));
            requirePositive("consumerBacklogBytesMax", consumerBacklogBytesMax);
            requirePositive("parallelQueriesMax", parallelQueriesMax);
            requireValidArchive();
            return new ReplicaOptions(copy());
        }

        private void requireValidArchive() {
            requirePositive("archiveRetention", archiveRetention.toMillis());
            requirePositive("archiveInterval", archiveInterval.toMillis());
            requirePositive("archiveBacklogBytesMax", archiveBacklogBytesMax);
            if (archive.filter(String::isBlank).isPresent()) {
                throw new IllegalArgumentException("the location of the archive is empty");
            }
        }

        private static Duration bounded(Duration duration) {
            if (duration.compareTo(LONGEST.negated()) < 0) {
                return LONGEST.negated();
            }
            return duration.compareTo(LONGEST) > 0 ? LONGEST : duration;
        }

        private static void requirePositive(String name, long value) {
            if (value <= 0) {
                throw new IllegalArgumentException(name + " must be positive, is " + value);
            }
        }

        private Builder copy() {
            try {
                return (Builder) clone();
            } catch (CloneNotSupportedException e) {
                throw new AssertionError(e);
            }
        }
    }
}

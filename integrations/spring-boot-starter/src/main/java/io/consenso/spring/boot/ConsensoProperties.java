// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.spring.boot;

import io.consenso.autopilot.AutopilotOptions;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.boot.convert.Delimiter;
import org.springframework.util.unit.DataSize;

/**
 * The properties under {@code consenso}. The texts of the components become the metadata for the IDE, so they have no
 * markup. {@link PropertyNames} accepts no other keys. Boot must not split a list of members at its commas, because
 * it would also split comments, and drop the line breaks that end them.
 *
 * @param id Name of this process among the members. It must stay the same for its data directory.
 * @param members All members as id=host:port, in a list or with commas between them. The same on every member, and at every start.
 * @param data Directory of this member, on a disk that survives a restart.
 * @param cluster Name of the cluster. Processes and directories of different clusters refuse each other.
 * @param listen Address to listen on, as host:port. By default, the address at which the others reach this member.
 * @param secretFile File with the secret of the cluster, from 'consenso secret create'. A remote client may have a client key instead. It turns on TLS, which is required beyond loopback.
 * @param insecure Whether connections without TLS are allowed beyond loopback, and beside a secret or an SSL bundle. Every program that reaches a member can then read and change all data.
 * @param witnesses Ids of the members that vote but store no commands. Their own calls fail.
 * @param engine Consensus protocol. It cannot change after the first start.
 * @param electionTimeout How long a member waits for a silent leader before it starts an election.
 * @param requestTimeout Deadline of commands and queries.
 * @param sessionTtl How long the group keeps the session of a process that sends no commands.
 * @param shutdownTimeout How long the application waits for its groups when it stops, to release locks and roles and to close, in addition to the leave timeout of the autopilot.
 * @param servesClients Whether remote clients may use the groups. An administrator with a credential always may.
 * @param affectsReadiness Whether the application refuses traffic while a replica is not ready.
 * @param formWithout Ids of members that have never been started, and for which a new group does not wait.
 * @param retiredGroups Groups in the data directory that the application has given up. Their data stays.
 * @param local Whether one replica in memory may run if neither members nor a client are configured. By default it may, except on a cloud platform and with the profile prod or production.
 * @param partitions Number of partitions, if the application has a Partitions.StateMachineFactory. The same on all members, and it can never change.
 * @param copies How many members hold each partition.
 * @param zone Zone of this member. The copies of a partition spread over the zones. Give one to all members or to none.
 * @param moveFromSilentNodeAfter How long a member must be silent before its copies of partitions move to others. By default, silence moves nothing.
 * @param drainTimeout How long an unwanted member that stops waits for its copies of partitions while no move makes progress.
 */
@ConfigurationProperties("consenso")
record ConsensoProperties(
        @Nullable String id,
        @DefaultValue @Delimiter(Delimiter.NONE) List<String> members,
        @Nullable String data,
        @DefaultValue("default") String cluster,
        @Nullable String listen,
        @Nullable String secretFile,
        @DefaultValue("false") boolean insecure,
        @DefaultValue @Delimiter(Delimiter.NONE) List<String> witnesses,
        @DefaultValue("raft") Engine engine,
        @DefaultValue("1s") Duration electionTimeout,
        @DefaultValue("10s") Duration requestTimeout,
        @DefaultValue("1h") Duration sessionTtl,
        @DefaultValue("10s") Duration shutdownTimeout,
        @DefaultValue("false") boolean servesClients,
        @DefaultValue("true") boolean affectsReadiness,
        @DefaultValue @Delimiter(Delimiter.NONE) List<String> formWithout,
        @DefaultValue List<String> retiredGroups,
        @Nullable Boolean local,
        @Nullable Integer partitions,
        @DefaultValue("3") int copies,
        @Nullable String zone,
        @Nullable Duration moveFromSilentNodeAfter,
        @DefaultValue("10m") Duration drainTimeout,
        @DefaultValue Autopilot autopilot,
        @DefaultValue Client client,
        @DefaultValue Node node,
        @DefaultValue Replica replica,
        @DefaultValue Archive archive,
        @DefaultValue Coordination coordination,
        @DefaultValue Leader leader,
        @DefaultValue Shedlock shedlock,
        @DefaultValue Tls tls) {

    enum Engine {
        RAFT,
        PAXOS
    }

    /**
     * Lets the groups found, change and repair themselves.
     *
     * @param members The wanted members, in place of consenso.members: a list of id=host:port, file:PATH, dns:NAME or statefulset:NAME.
     * @param address Address at which the others reach this member, as host:port. By default, its entry in a list.
     * @param founding Whether empty members may begin a new, empty group.
     * @param newGroups Groups that may begin empty although founding is false, because this version of the application adds them.
     * @param interval How often the autopilot reads the wanted members and asks them for their state.
     * @param leaveTimeout How long a member that is not wanted any more waits for its removal when it stops. By default 40 intervals, and at least 20 s.
     */
    record Autopilot(
            @DefaultValue @Delimiter(Delimiter.NONE) List<String> members,
            @Nullable String address,
            @DefaultValue("true") boolean founding,
            @DefaultValue List<String> newGroups,
            @DefaultValue("500ms") Duration interval,
            @Nullable Duration leaveTimeout) {
        AutopilotOptions options() {
            AutopilotOptions options =
                    AutopilotOptions.defaults().withInterval(interval).withMayFound(founding);
            long millis = Math.max(
                    options.leaveTimeout().toMillis(), Math.min(40 * interval.toMillis(), TimeUnit.DAYS.toMillis(1)));
            return options.withLeaveTimeout(Objects.requireNonNullElse(leaveTimeout, Duration.ofMillis(millis)));
        }
    }

    /**
     * A process that is no member.
     *
     * @param addresses Addresses of some members, as host:port. Makes this process a remote client, which ignores the properties of members.
     * @param pendingMax How many requests for one group may wait for an answer.
     * @param pendingBytesMax Maximum size of these requests together.
     * @param followsNewHistories Whether the client continues after a group was restored, recovered or founded again, although acknowledged commands may be missing.
     * @param partitionNames Names of the partitions that the client uses, although it has no factory for their state machines.
     */
    record Client(
            @DefaultValue @Delimiter(Delimiter.NONE) List<String> addresses,
            @DefaultValue("4096") int pendingMax,
            @DefaultValue("16MB") DataSize pendingBytesMax,
            @DefaultValue("false") boolean followsNewHistories,
            @DefaultValue List<String> partitionNames) {}

    /**
     * The limits that all groups share.
     *
     * @param memoryBytesMax Memory for the queues of all groups and connections. By default, a third of the heap.
     * @param connectionsMax How many connections may be open. By default, derived from the limit of open files.
     * @param stateMemoryBytes Memory outside the heap that all state machines in RocksDB share. By default, 112 MB.
     * @param stateFilesMax How many table files all state machines in RocksDB keep open. By default, 2048.
     * @param snapshotBytesPerSecond How much all groups together send of their snapshots per second, for example to move partitions. By default, there is no limit.
     */
    record Node(
            @Nullable DataSize memoryBytesMax,
            @Nullable Integer connectionsMax,
            @Nullable DataSize stateMemoryBytes,
            @Nullable Integer stateFilesMax,
            @Nullable DataSize snapshotBytesPerSecond) {}

    /**
     * The options of each replica.
     *
     * @param commandBytesMax Maximum length of a command.
     * @param pendingMax How many commands may wait for an answer.
     * @param pendingBytesMax Maximum size of these commands together.
     * @param snapshotEntries Number of log entries after which a replica takes a snapshot.
     * @param snapshotBytes Size of the log after which a replica takes a snapshot.
     * @param snapshotInterval Time after which a replica takes a snapshot, if it has applied anything.
     * @param compressSnapshots Whether snapshots are compressed. The same on all members.
     * @param preferredLeaders Ids of the members that should lead, the best one first.
     * @param version Newest version of commands and state that the state machines of the application understand.
     * @param oldestVersion Oldest version that the state machines of the application still support. Older data is refused.
     * @param autoRaiseVersion Whether the version of a group rises as soon as all members support it. If false, it waits for consenso raise-version.
     * @param libraryVersion Newest version of Consenso's formats that this member accepts. Only that of this build is allowed.
     * @param replyAfterSeal Whether a reply waits until the log also has its outcome, which takes a second round. The same on all members.
     * @param feedRetention How long the feed keeps events. By default, for any time.
     * @param feedRetentionBytes How much of its events a state machine in RocksDB keeps on disk. By default 1 GB or less on a small volume, or any size if feed-retention is set.
     * @param consumerBacklogBytesMax How much of its events it keeps for a named consumer that is behind, even beyond the retention.
     */
    record Replica(
            @DefaultValue("4MB") DataSize commandBytesMax,
            @DefaultValue("65536") int pendingMax,
            @DefaultValue("64MB") DataSize pendingBytesMax,
            @DefaultValue("100000") long snapshotEntries,
            @DefaultValue("128MB") DataSize snapshotBytes,
            @DefaultValue("1h") Duration snapshotInterval,
            @DefaultValue("false") boolean compressSnapshots,
            @DefaultValue @Delimiter(Delimiter.NONE) List<String> preferredLeaders,
            @DefaultValue("1") int version,
            @DefaultValue("1") int oldestVersion,
            @DefaultValue("true") boolean autoRaiseVersion,
            @Nullable Integer libraryVersion,
            @DefaultValue("false") boolean replyAfterSeal,
            @Nullable Duration feedRetention,
            @Nullable DataSize feedRetentionBytes,
            @DefaultValue("4GB") DataSize consumerBacklogBytesMax) {}

    /**
     * The continuous copy of all groups and partitions. Replicas in memory write none.
     *
     * @param location A directory that all members share, or s3://bucket/prefix with the module consensus-s3. By default, there is no archive.
     * @param retention How far back a restore can go.
     * @param interval How often a leader copies its new log entries.
     * @param backlogBytesMax How much log a replica keeps for an archive that is behind. Beyond that, the archive gets a gap.
     */
    record Archive(
            @Nullable String location,
            @DefaultValue("7d") Duration retention,
            @DefaultValue("1s") Duration interval,
            @DefaultValue("1GB") DataSize backlogBytesMax) {}

    /**
     * Locks, leader latches, counters and maps.
     *
     * @param enabled Whether to add the group 'coordination' and the Coordination bean.
     * @param group Name of that group, if the application needs 'coordination' for one of its own. The same on all members and clients, and at every start.
     * @param lease How long the group must not hear from this process before it loses its locks.
     */
    record Coordination(
            @DefaultValue("true") boolean enabled,
            @DefaultValue("coordination") String group,
            @DefaultValue("10s") Duration lease) {}

    /**
     * Leader election for Spring Integration.
     *
     * @param roles Roles for which this process is a candidate, with the leader events of Spring Integration.
     */
    record Leader(@DefaultValue List<String> roles) {}

    /**
     * The lock provider for ShedLock. Its auto-configuration reads these from the environment.
     *
     * @param group Name of its group, if the application needs 'shedlock' for one of its own. The same on all members and clients, and at every start.
     * @param keepAlive Whether a lock is extended until its job ends. lockAtMostFor then only says how long it outlasts a process that has failed.
     */
    record Shedlock(
            @DefaultValue("shedlock") String group,
            @DefaultValue("false") boolean keepAlive) {}

    /**
     * TLS. Its auto-configuration reads these from the environment.
     *
     * @param bundle Name of the SSL bundle that encrypts and authenticates all connections, in place of a secret.
     * @param anonymousClients Whether members accept remote clients that have no certificate.
     */
    record Tls(
            @Nullable String bundle, @DefaultValue("false") boolean anonymousClients) {}
}

// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.spring.boot;

import io.consenso.engine.EngineFactory;
import io.consenso.paxos.Paxos;
import io.consenso.paxos.PaxosOptions;
import io.consenso.raft.Raft;
import io.consenso.raft.RaftOptions;
import io.consenso.runtime.NodeOptions;
import io.consenso.runtime.Replica;
import io.consenso.runtime.ReplicaOptions;
import io.consenso.spi.ArchiveStore;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.Optional;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.util.unit.DataSize;

/** Applies the properties and the customizers to nodes and replicas, whether they run on a disk or in memory. */
record ReplicaSettings(
        ConsensoProperties properties,
        GroupBeans beans,
        ObjectProvider<ReplicaCustomizer> customizers,
        ObjectProvider<PartitionsCustomizer> partitionCustomizers) {
    NodeOptions node() {
        NodeOptions.Builder options = NodeOptions.builder();
        Optional.ofNullable(properties.node().memoryBytesMax())
                .map(DataSize::toBytes)
                .ifPresent(options::memoryBytesMax);
        Optional.ofNullable(properties.node().connectionsMax()).ifPresent(options::connectionsMax);
        Optional.ofNullable(properties.node().snapshotBytesPerSecond())
                .map(DataSize::toBytes)
                .ifPresent(options::snapshotBytesPerSecond);
        return StartFailure.checking("consenso.node", options::build);
    }

    EngineFactory<?> engine(Duration electionTimeout) {
        return StartFailure.checking("consenso.election-timeout", () -> switch (properties.engine()) {
            case RAFT ->
                Raft.engine(
                        RaftOptions.builder().electionTimeout(electionTimeout).build());
            case PAXOS ->
                Paxos.engine(
                        PaxosOptions.builder().electionTimeout(electionTimeout).build());
        });
    }

    ReplicaOptions options() {
        ConsensoProperties.Replica replica = properties.replica();
        ReplicaOptions.Builder options = ReplicaOptions.builder()
                .requestTimeout(properties.requestTimeout())
                .sessionTtl(properties.sessionTtl())
                .servesClients(properties.servesClients())
                .commandBytesMax((int) Math.max(
                        0, Math.min(Integer.MAX_VALUE, replica.commandBytesMax().toBytes())))
                .pendingMax(replica.pendingMax(), replica.pendingBytesMax().toBytes())
                .snapshotEvery(
                        replica.snapshotEntries(), replica.snapshotBytes().toBytes(), replica.snapshotInterval())
                .version(replica.version())
                .oldestVersion(replica.oldestVersion())
                .autoRaiseVersion(replica.autoRaiseVersion())
                .consumerBacklogBytesMax(replica.consumerBacklogBytesMax().toBytes())
                .compressSnapshots(replica.compressSnapshots());
        if (replica.replyAfterSeal()) {
            // Setting it to false would also demand deterministic replies of a plain state machine.
            options.replyAfterSeal(true);
        }
        Optional.ofNullable(replica.libraryVersion()).ifPresent(options::libraryVersion);
        Optional.ofNullable(replica.feedRetention()).ifPresent(options::feedRetention);
        Optional.ofNullable(replica.feedRetentionBytes()).map(DataSize::toBytes).ifPresent(options::feedRetentionBytes);
        addArchive(options, properties.archive());
        return StartFailure.checking("An option under consenso", options::build);
    }

    private void addArchive(ReplicaOptions.Builder options, ConsensoProperties.Archive archive) {
        options.archiveRetention(archive.retention())
                .archiveInterval(archive.interval())
                .archiveBacklogBytesMax(archive.backlogBytesMax().toBytes());
        // A test or a developer's machine must not add its history to the archive of production.
        if (archive.location() != null && beans.mode() == Mode.MEMBER) {
            String key = "consenso.archive.location";
            PropertyText.text(key, archive.location())
                    .map(location -> StartFailure.checking(key, () -> checked(location)))
                    .ifPresent(options::archive);
        }
    }

    /** Partitions start their replicas in the background, where a mistake would not fail the application. */
    private static String checked(String location) {
        try {
            ArchiveStore.open(location).close();
            return location;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Applies the customizers to a replica that has all other settings. */
    Replica.Builder customized(String group, Replica.Builder replica, ReplicaOptions options) {
        ReplicaOptions.Builder changed = options.toBuilder();
        if (!beans.isOfApplication(group)) {
            changed.version(ReplicaOptions.defaults().version())
                    .oldestVersion(ReplicaOptions.defaults().oldestVersion());
        }
        customizers.orderedStream().forEach(customizer -> customizer.customize(group, replica, changed));
        return replica.options(changed.build());
    }
}

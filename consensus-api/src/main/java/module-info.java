// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
/**
 * The API and the runtime of a replicated state machine. Each job has one way:
 *
 * <ul>
 *   <li>Write a state machine: extend {@link io.consenso.TypedStateMachine}, or its short form {@link
 *       io.consenso.SimpleStateMachine}. For a state on disk, extend {@code RocksStateMachine}.
 *   <li>Open a storage: pass {@code RocksStorage.at} to {@link io.consenso.runtime.Node}.
 *   <li>Start a group: {@link io.consenso.autopilot.Autopilot}. It also replaces lost disks.
 *   <li>Call it: {@link io.consenso.TypedGroup}, from a {@link io.consenso.runtime.Replica} or a {@link
 *       io.consenso.client.Client}.
 *   <li>Administer it: {@link io.consenso.GroupAdmin}.
 *   <li>Wrap a part: {@link io.consenso.forwarding.ForwardingState}, {@link io.consenso.forwarding.ForwardingTransport} or
 *       {@link io.consenso.forwarding.ForwardingStorage}.
 * </ul>
 *
 * <p>The packages {@code spi} and {@code engine} are for authors of transports, storages and protocols.
 */
@SuppressWarnings("module") // the testkit, the engines and the codecs are compiled later
module io.consenso.api {
    requires static transitive org.jspecify;
    requires com.google.protobuf;
    requires org.slf4j;
    // The storage needs it for direct I/O, and as an automatic module cannot require it.
    requires jdk.unsupported;

    exports io.consenso;
    exports io.consenso.autopilot;
    exports io.consenso.client;
    exports io.consenso.engine;
    exports io.consenso.engine.parts;
    exports io.consenso.engine.parts.internal to
            io.consenso.paxos,
            io.consenso.raft;
    exports io.consenso.forwarding;
    exports io.consenso.internal to
            consensus.cli,
            io.consenso.paxos,
            io.consenso.raft,
            io.consenso.storage.rocksdb,
            io.consenso.transport.netty;
    exports io.consenso.internal.advice to
            io.consenso.coordination,
            io.consenso.partitions,
            io.consenso.spring.boot;
    exports io.consenso.internal.calls to
            io.consenso.coordination,
            io.consenso.micrometer,
            io.consenso.partitions,
            io.consenso.shedlock;
    exports io.consenso.internal.codec to
            io.consenso.jackson2,
            io.consenso.jackson3,
            io.consenso.protobuf,
            io.consenso.storage.rocksdb;
    exports io.consenso.internal.disk to
            consensus.cli,
            io.consenso.storage.rocksdb,
            io.consenso.testkit;
    exports io.consenso.internal.json to
            io.consenso.jackson2,
            io.consenso.jackson3;
    exports io.consenso.internal.memory to
            io.consenso.micrometer,
            io.consenso.storage.rocksdb,
            io.consenso.transport.netty;
    exports io.consenso.internal.metrics to
            io.consenso.micrometer,
            io.consenso.storage.rocksdb;
    exports io.consenso.internal.query to
            io.consenso.storage.rocksdb;
    exports io.consenso.internal.version to
            io.consenso.partitions;
    exports io.consenso.runtime;
    exports io.consenso.runtime.internal.history.commandlog to
            consensus.cli,
            io.consenso.testkit;
    exports io.consenso.runtime.internal.core to
            io.consenso.testkit;
    exports io.consenso.runtime.internal.feed to
            consensus.cli;
    exports io.consenso.runtime.internal.history.store to
            consensus.cli,
            io.consenso.testkit;
    exports io.consenso.runtime.internal.history.replay to
            io.consenso.testkit;
    exports io.consenso.runtime.internal.history.restore to
            consensus.cli,
            io.consenso.testkit;
    exports io.consenso.runtime.internal.history.scan to
            consensus.cli;
    exports io.consenso.runtime.internal.timer to
            io.consenso.testkit;
    exports io.consenso.runtime.internal.wire to
            consensus.cli,
            io.consenso.partitions,
            io.consenso.testkit;
    exports io.consenso.runtime.proto to
            consensus.cli;
    exports io.consenso.spi;

    uses io.consenso.autopilot.WantedMembersProvider;
    uses io.consenso.spi.ArchiveStore.Provider;

    // Generated protobuf messages use reflection, for example in toString.
    opens io.consenso.autopilot.proto to
            com.google.protobuf;
    opens io.consenso.engine.proto to
            com.google.protobuf;
    opens io.consenso.runtime.proto to
            com.google.protobuf;
}

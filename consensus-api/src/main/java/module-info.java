// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
/**
 * The core of the replicated state machine. Contains the interfaces for applications, storage adapters, transports and
 * consensus protocols, and the runtime that runs a protocol.
 */
@SuppressWarnings("module") // the testkit and the engines are compiled later
module io.consenso.api {
    requires static transitive org.jspecify;
    requires com.google.protobuf;
    requires org.slf4j;

    exports io.consenso;
    exports io.consenso.autopilot;
    exports io.consenso.client;
    exports io.consenso.engine;
    exports io.consenso.engine.parts;
    exports io.consenso.engine.parts.internal to
            io.consenso.paxos,
            io.consenso.raft;
    exports io.consenso.runtime;
    exports io.consenso.runtime.internal.wire to
            io.consenso.testkit;
    exports io.consenso.spi;
}

// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
module app {
    requires io.consenso.jackson2;
    requires io.consenso.jackson3;
    requires io.consenso.paxos;
    requires io.consenso.raft;
    requires io.consenso.storage.rocksdb;
    requires io.consenso.transport.netty;

    opens app;
}

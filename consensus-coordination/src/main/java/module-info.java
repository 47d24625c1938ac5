// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
/**
 * Mutual exclusion, leader election and agreement: the classic message-passing algorithms, and fault-tolerant versions
 * on a replicated state machine.
 */
module io.consenso.coordination {
    requires transitive io.consenso.api;
    requires static org.jspecify;
    requires com.google.protobuf;
    requires org.slf4j;

    exports io.consenso.coordination.agreement;
    exports io.consenso.coordination.detector;
    exports io.consenso.coordination.election;
    exports io.consenso.coordination.mutex;
    exports io.consenso.coordination.service;
    exports io.consenso.coordination;

    // Generated protobuf messages use reflection, for example in toString.
    opens io.consenso.coordination.service.proto to
            com.google.protobuf;
}

// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
/** Spreads a state over more nodes than hold each part of it. Start with {@link io.consenso.partitions.Partitions}. */
@SuppressWarnings("module") // the modules that use the internals are compiled later
module io.consenso.partitions {
    requires transitive io.consenso.api;
    requires static org.jspecify;
    requires com.google.protobuf;
    requires org.slf4j;

    exports io.consenso.partitions;
    exports io.consenso.partitions.internal.base to
            consensus.cli,
            io.consenso.micrometer,
            io.consenso.spring.boot,
            io.consenso.testkit;
    exports io.consenso.partitions.internal.route to
            consensus.cli;
    exports io.consenso.partitions.proto to
            consensus.cli;

    // Generated protobuf messages use reflection, for example in toString.
    opens io.consenso.partitions.proto to
            com.google.protobuf;
}

// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
/** Spreads a state over more nodes than hold each part of it. Start with {@link io.consenso.partitions.Partitions}. */
module io.consenso.partitions {
    requires transitive io.consenso.api;
    requires static org.jspecify;
    requires com.google.protobuf;
    requires org.slf4j;

    exports io.consenso.partitions;
}

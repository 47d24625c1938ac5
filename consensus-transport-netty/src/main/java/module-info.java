// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
/**
 * The Netty transport. One connection per pair of peers carries the frames of all groups. Sending never blocks the
 * caller. The transport may drop, delay, duplicate or reorder frames, and does not interpret them.
 */
module io.consenso.transport.netty {
    requires transitive io.consenso.api;
    requires static org.jspecify;
    requires com.google.protobuf;
    requires io.netty.buffer;
    requires io.netty.common;
    requires io.netty.handler;
    requires transitive io.netty.transport;
    requires static io.netty.transport.classes.epoll;
    requires static java.naming;
    requires org.slf4j;

    exports io.consenso.transport.netty;

    provides io.consenso.autopilot.WantedMembersProvider with
            io.consenso.transport.netty.internal.provider.DnsProvider;

    // Generated protobuf messages use reflection, for example in toString.
    opens io.consenso.transport.netty.proto to
            com.google.protobuf;
}

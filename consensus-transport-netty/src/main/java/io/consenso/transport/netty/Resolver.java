// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.transport.netty;

import io.consenso.transport.netty.internal.dns.SystemResolver;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.List;

/**
 * Resolves the address of a peer to the addresses to connect to. Set it with {@link NettyOptions.Builder#resolver}.
 *
 * <p>While a peer is not connected, the transport calls it several times per second. It may block, because each call
 * has a thread of its own, so it must be thread-safe. If it throws or hangs, the transport uses its last result.
 *
 * <p>By default, the transport looks a name up twice per second and tries all of its addresses. A working connection
 * stays open. The JDK caches a name for 30 s, so the transport itself reads {@code /etc/hosts} and asks the servers in
 * {@code /etc/resolv.conf}. It follows the search domains and {@code ndots} of that file, and the system property
 * {@code jdk.net.hosts.file}. On Windows, for other sources of names, or without the module {@code jdk.naming.dns}, it
 * depends on the JDK and its cache.
 */
@FunctionalInterface
public interface Resolver {
    /**
     * Reads the hosts file and asks the name servers of {@code /etc/resolv.conf}, and keeps a result for half a second.
     * So it sees a changed name although the JDK caches the old one. It also returns what the JDK knows about the name.
     * It changes no setting of the JVM.
     */
    Resolver SYSTEM = SystemResolver.create();

    /**
     * Returns at least one resolved address, with the preferred one first. The ports may differ from the given one.
     *
     * @param address the address of a peer; use {@link InetSocketAddress#getHostString}, because an IP address in it
     *     may be outdated
     */
    List<InetSocketAddress> resolve(InetSocketAddress address) throws UnknownHostException;
}

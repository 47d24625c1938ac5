// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.transport.netty;

import io.consenso.Addresses;
import io.consenso.ForeignText;
import io.consenso.PeerId;
import io.consenso.autopilot.WantedMembers;
import io.consenso.transport.netty.internal.dns.NameServers;
import io.consenso.transport.netty.internal.dns.SrvQuery;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Reads the wanted members from the SRV records of one name. Each record is a member, and the first label of its target,
 * in lower case, is the id. Priorities and weights are ignored. It asks the name servers of {@code /etc/resolv.conf},
 * without a cache. Thread-safe.
 *
 * <p>The records must name the intended members. Those of a headless service of Kubernetes, and those of a registry with
 * health checks, name only what runs, so the autopilot would remove each member that is down.
 */
public final class DnsMembers implements WantedMembers {
    private static final Duration TIMEOUT = Duration.ofSeconds(1);

    private final String name;
    private final NameServers servers;
    private final Duration timeout;

    /** @param timeout how long a name server may be silent */
    DnsMembers(String name, NameServers servers, Duration timeout) {
        if (!SrvQuery.isName(name)) {
            throw new IllegalArgumentException(
                    "a name in DNS, such as _kv._tcp.example.org, is needed: " + ForeignText.quoted(name));
        }
        this.name = name;
        this.servers = servers;
        this.timeout = timeout;
    }

    /**
     * Returns the members under a name such as {@code _kv._tcp.example.org}. Does not ask yet.
     *
     * @throws IllegalArgumentException if the text is no name
     */
    public static DnsMembers of(String name) {
        return new DnsMembers(name, NameServers.ofSystem(), TIMEOUT);
    }

    /** Fails unless it gets a complete answer with at least one record. */
    @Override
    public Map<PeerId, String> read() throws IOException {
        Path file = servers.file();
        List<List<String>> settings = servers.settings();
        List<InetAddress> addresses = NameServers.addresses(settings);
        if (addresses.isEmpty()) {
            throw new IOException(file + " names no name server");
        }
        for (String fullName : NameServers.fullNames(name, settings)) {
            // A later search domain could have the name for another group, so a failure ends the search.
            List<InetSocketAddress> targets = SrvQuery.isName(fullName) ? ask(addresses, fullName) : List.of();
            if (!targets.isEmpty()) {
                return members(targets);
            }
        }
        throw new IOException(name + " has no SRV record");
    }

    private List<InetSocketAddress> ask(List<InetAddress> addresses, String fullName) throws IOException {
        String failures = "";
        for (InetAddress address : addresses) {
            try {
                return new SrvQuery(fullName).ask(new InetSocketAddress(address, servers.port()), timeout);
            } catch (IOException e) {
                failures += "; " + address.getHostAddress() + ": " + ForeignText.reason(e);
            }
        }
        throw new IOException("cannot get the SRV records of " + fullName + failures);
    }

    private Map<PeerId, String> members(List<InetSocketAddress> targets) throws IOException {
        Map<PeerId, String> members = new TreeMap<>();
        for (InetSocketAddress target : targets) {
            String address = Addresses.format(target);
            try {
                PeerId id = PeerId.of(Addresses.parse(address).getHostString().split("\\.", 2)[0]);
                String other = members.put(id, address);
                if (other != null && !other.equals(address)) {
                    throw new IllegalArgumentException(other + " has the same first label");
                }
            } catch (IllegalArgumentException e) {
                throw new IOException(
                        "the SRV record " + ForeignText.quoted(address) + " of " + name + " is no member: "
                                + e.getMessage(),
                        e);
            }
        }
        return members;
    }
}

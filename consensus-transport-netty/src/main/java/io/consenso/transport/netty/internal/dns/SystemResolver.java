// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.transport.netty.internal.dns;

import io.consenso.transport.netty.Resolver;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import java.util.regex.Pattern;

/**
 * Resolves host names past the cache of the JDK, which keeps an address for 30 seconds and an unknown name for 10. Only
 * settings for the whole JVM could shorten these times.
 *
 * <p>The answer of the JDK follows that of the name servers, because the system may have other sources of names.
 *
 * <p>It does not use the resolver of Netty. That one needs two more jars, which a program that lists its jars lacks,
 * and which must have the version of the program's Netty. It also tries the next search domain after a server has
 * failed, and so may return another host.
 */
public final class SystemResolver implements Resolver {
    /** Limits the queries for a peer that is down. */
    public static final long KEEP_NANOS = Duration.ofMillis(500).toNanos();

    /** Excludes IP addresses. JNDI would read other characters as a URL or as a path. */
    private static final Pattern NAME = Pattern.compile("(?![0-9.]*$)[A-Za-z0-9_.-]{1,254}");

    private final Source hosts;
    private final Source nameServers;
    private final Source jdk;
    private final LongSupplier nanoClock;
    private final Map<String, Answer> recent = new ConcurrentHashMap<>();

    /** A source of addresses. May block. */
    interface Source {
        /** Returns no address if the name is unknown or the source has failed. */
        List<InetAddress> lookUp(String name);
    }

    private record Answer(long askedAtNanos, List<InetAddress> addresses) {}

    SystemResolver(Source hosts, Source nameServers, Source jdk, LongSupplier nanoClock) {
        this.hosts = hosts;
        this.nameServers = nameServers;
        this.jdk = jdk;
        this.nanoClock = nanoClock;
    }

    public static SystemResolver create() {
        // With this property, the JDK reads only that file and asks no name server.
        String only = System.getProperty("jdk.net.hosts.file");
        return new SystemResolver(
                new HostsFile(Path.of(only == null ? "/etc/hosts" : only)),
                only == null ? SystemResolver::askNameServers : _ -> List.of(),
                SystemResolver::askJdk,
                System::nanoTime);
    }

    private static List<InetAddress> askNameServers(String name) {
        try {
            return NameServers.ofSystem().lookUp(name);
        } catch (LinkageError _) {
            // The runtime lacks the module java.naming.
            return List.of();
        }
    }

    private static List<InetAddress> askJdk(String name) {
        try {
            return List.of(InetAddress.getAllByName(name));
        } catch (UnknownHostException _) {
            return List.of();
        }
    }

    @Override
    public List<InetSocketAddress> resolve(InetSocketAddress address) throws UnknownHostException {
        String name = address.getHostString();
        List<InetAddress> found = NAME.matcher(name).matches() ? recentOrNew(name) : jdk.lookUp(name);
        if (found.isEmpty()) {
            throw new UnknownHostException(name);
        }
        return found.stream()
                .map(each -> new InetSocketAddress(each, address.getPort()))
                .toList();
    }

    private List<InetAddress> recentOrNew(String name) {
        long now = nanoClock.getAsLong();
        recent.values().removeIf(answer -> now - answer.askedAtNanos() >= KEEP_NANOS);
        Answer answer = recent.get(name);
        if (answer == null) {
            answer = new Answer(now, lookUp(name));
            recent.put(name, answer);
        }
        return answer.addresses();
    }

    private List<InetAddress> lookUp(String name) {
        List<InetAddress> listed = hosts.lookUp(name);
        Set<InetAddress> all = new LinkedHashSet<>(inOrderOfJdk(listed.isEmpty() ? nameServers.lookUp(name) : listed));
        all.addAll(jdk.lookUp(name));
        return List.copyOf(all);
    }

    private static List<InetAddress> inOrderOfJdk(List<InetAddress> addresses) {
        boolean prefersIpv6 = Boolean.getBoolean("java.net.preferIPv6Addresses");
        return addresses.stream()
                .sorted(Comparator.comparing(each -> (each instanceof Inet6Address) != prefersIpv6))
                .toList();
    }
}

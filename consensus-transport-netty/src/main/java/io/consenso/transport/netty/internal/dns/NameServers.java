// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.transport.netty.internal.dns;

import io.consenso.Addresses;
import java.net.InetAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Asks the name servers of a file with the format of {@code /etc/resolv.conf}, which it reads each time. It follows the
 * settings {@code nameserver}, {@code search}, {@code domain} and {@code ndots}.
 */
public record NameServers(Path file, int port) implements SystemResolver.Source {
    static final int PORT = 53;

    private static final Pattern NDOTS = Pattern.compile("ndots:\\d{1,2}");
    private static final String NDOTS_PREFIX = "ndots:";

    public static NameServers ofSystem() {
        return new NameServers(Path.of("/etc/resolv.conf"), PORT);
    }

    @Override
    public List<InetAddress> lookUp(String name) {
        List<List<String>> settings = settings();
        String servers = servers(settings);
        return servers.isEmpty() ? List.of() : JndiLookup.lookUp(servers, name, fullNames(name, settings));
    }

    public List<List<String>> settings() {
        return HostsFile.lines(file, words -> words.size() > 1);
    }

    /** Returns the name servers. The host name of each is its address as the file has it. */
    public static List<InetAddress> addresses(List<List<String>> settings) {
        return settings.stream()
                .filter(words -> words.get(0).equals("nameserver"))
                .flatMap(words -> HostsFile.address(words.get(1), words.get(1)).stream())
                .toList();
    }

    String servers(List<List<String>> settings) {
        return addresses(settings).stream()
                .map(server -> "dns://" + Addresses.format(server.getHostName(), port))
                .collect(Collectors.joining(" "));
    }

    /** Returns the names to ask for, in order. A name with at least {@code ndots} dots is first tried as it is. */
    public static List<String> fullNames(String name, List<List<String>> settings) {
        if (name.endsWith(".")) {
            return List.of(name);
        }
        List<String> domains = List.of();
        int ndots = 1;
        for (List<String> words : settings) {
            if (words.getFirst().equals("search") || words.getFirst().equals("domain")) {
                domains = words.subList(1, words.size());
            } else if (words.getFirst().equals("options")) {
                ndots = words.stream()
                        .filter(NDOTS.asMatchPredicate())
                        .map(option -> Integer.parseInt(option.substring(NDOTS_PREFIX.length())))
                        .reduce(ndots, (_, later) -> later);
            }
        }
        List<String> names = new ArrayList<>();
        domains.stream().filter(domain -> !domain.equals(".")).forEach(domain -> names.add(name + "." + domain));
        long dots = name.chars().filter(each -> each == '.').count();
        names.add(dots >= ndots ? 0 : names.size(), name);
        return Collections.unmodifiableList(names);
    }
}

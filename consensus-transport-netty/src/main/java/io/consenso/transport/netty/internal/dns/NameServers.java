// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.transport.netty.internal.dns;

import io.consenso.Addresses;
import java.net.InetAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Hashtable;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import javax.naming.CompositeName;
import javax.naming.Context;
import javax.naming.InvalidNameException;
import javax.naming.NameNotFoundException;
import javax.naming.NamingException;
import javax.naming.directory.Attribute;
import javax.naming.directory.DirContext;
import javax.naming.directory.InitialDirContext;

/**
 * Asks the name servers of a file with the format of {@code /etc/resolv.conf}, which it reads each time. It follows the
 * settings {@code nameserver}, {@code search}, {@code domain} and {@code ndots}. It uses the DNS client of JNDI, which
 * has no cache and needs no further jar.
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
        if (servers.isEmpty()) {
            return List.of();
        }
        try {
            DirContext dns = open(servers);
            try {
                return search(dns, name, fullNames(name, settings));
            } finally {
                dns.close();
            }
        } catch (NamingException _) {
            // A later search domain could have the name for another host, so a failure ends the search.
            return List.of();
        }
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

    @SuppressWarnings("JdkObsolete") // JNDI takes only a Hashtable
    private static DirContext open(String servers) throws NamingException {
        Hashtable<String, String> settings = new Hashtable<>();
        settings.put(Context.INITIAL_CONTEXT_FACTORY, "com.sun.jndi.dns.DnsContextFactory");
        settings.put(Context.PROVIDER_URL, servers);
        // Each server has 300 ms, and then 600 ms.
        settings.put("com.sun.jndi.dns.timeout.initial", "300");
        settings.put("com.sun.jndi.dns.timeout.retries", "2");
        return new InitialDirContext(settings);
    }

    private static List<InetAddress> search(DirContext dns, String name, List<String> fullNames)
            throws NamingException {
        List<InetAddress> found = new ArrayList<>();
        for (int i = 0; i < fullNames.size() && found.isEmpty(); i++) {
            try {
                // One query for both types would have the type ANY, which many servers refuse.
                found.addAll(ask(dns, name, fullNames.get(i), "A"));
                found.addAll(ask(dns, name, fullNames.get(i), "AAAA"));
            } catch (NameNotFoundException | InvalidNameException _) {
                // The next domain may have the name.
            } catch (NamingException e) {
                // Some servers fail only for IPv6.
                if (found.isEmpty()) {
                    throw e;
                }
            }
        }
        return found;
    }

    @SuppressWarnings("BanJNDI") // the DNS provider returns records as text, and creates no objects from them
    private static List<InetAddress> ask(DirContext dns, String name, String fullName, String type)
            throws NamingException {
        Attribute records = dns.getAttributes(new CompositeName().add(fullName), new String[] {type})
                .get(type);
        List<InetAddress> found = new ArrayList<>();
        for (int i = 0; records != null && i < records.size(); i++) {
            HostsFile.address(name, String.valueOf(records.get(i))).ifPresent(found::add);
        }
        return found;
    }
}

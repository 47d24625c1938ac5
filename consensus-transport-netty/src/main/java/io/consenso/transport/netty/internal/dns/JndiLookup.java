// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.transport.netty.internal.dns;

import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Hashtable;
import java.util.List;
import javax.naming.CompositeName;
import javax.naming.Context;
import javax.naming.InvalidNameException;
import javax.naming.NameNotFoundException;
import javax.naming.NamingException;
import javax.naming.directory.Attribute;
import javax.naming.directory.DirContext;
import javax.naming.directory.InitialDirContext;

/**
 * Looks up a host with the DNS client of JNDI, which has no cache and needs no further jar. This is a class of its own, so that
 * {@link NameServers} can read its settings in a runtime without the module {@code java.naming}.
 */
final class JndiLookup {
    private JndiLookup() {}

    /** Returns the addresses of the first full name that has any. Returns none if a server fails. */
    static List<InetAddress> lookUp(String servers, String name, List<String> fullNames) {
        try {
            DirContext dns = open(servers);
            try {
                return search(dns, name, fullNames);
            } finally {
                dns.close();
            }
        } catch (NamingException _) {
            // A later search domain could have the name for another host, so a failure ends the search.
            return List.of();
        }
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

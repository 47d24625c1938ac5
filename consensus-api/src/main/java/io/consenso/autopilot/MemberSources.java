// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.autopilot;

import io.consenso.ForeignText;
import io.consenso.PathText;
import java.io.IOException;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.ServiceLoader;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Finds the source of wanted members that a text names. */
final class MemberSources {
    /** No list begins like this, because an id has no colon. */
    private static final Pattern NAMED = Pattern.compile("(?s)([A-Za-z][A-Za-z0-9-]*+):(.*)");

    private static final Map<String, OwnProvider> OWN = Map.of(
            "dns",
            new OwnProvider("consensus-transport-netty", "io.consenso.transport.netty.internal.provider.DnsProvider"),
            "statefulset",
            new OwnProvider("consensus-kubernetes", "io.consenso.kubernetes.internal.StatefulSetProvider"));

    /** A provider of the library. It is also found by its name, because a merged jar may have lost its service file. */
    private record OwnProvider(String artifact, String className) {
        WantedMembersProvider load(String scheme) {
            try {
                return Class.forName(className)
                        .asSubclass(WantedMembersProvider.class)
                        .getConstructor()
                        .newInstance();
            } catch (ReflectiveOperationException e) {
                throw new IllegalArgumentException("'" + scheme + ":' needs " + artifact + " on the class path", e);
            }
        }
    }

    private MemberSources() {}

    static WantedMembers parse(String source, OptionalInt port) throws IOException {
        Matcher named = NAMED.matcher(source.strip());
        if (!named.matches()) {
            if (!source.contains("=")) {
                throw unknown(source);
            }
            return WantedMembers.of(source);
        }
        String scheme = named.group(1).toLowerCase(Locale.ROOT);
        String name = named.group(2).strip();
        if (scheme.equals("file")) {
            return WantedMembers.file(PathText.parse(name));
        }
        return provider(scheme).orElseThrow(() -> unknown(source)).open(name, port);
    }

    /** The library may be in a shared class loader, and a provider in that of the application. */
    private static Optional<WantedMembersProvider> provider(String scheme) {
        return find(scheme, ServiceLoader.load(WantedMembersProvider.class, MemberSources.class.getClassLoader()))
                .or(() -> find(scheme, ServiceLoader.load(WantedMembersProvider.class)))
                .or(() -> Optional.ofNullable(OWN.get(scheme)).map(own -> own.load(scheme)));
    }

    private static Optional<WantedMembersProvider> find(String scheme, ServiceLoader<WantedMembersProvider> providers) {
        return providers.stream()
                .map(ServiceLoader.Provider::get)
                .filter(provider -> provider.scheme().equalsIgnoreCase(scheme))
                .findFirst();
    }

    private static IllegalArgumentException unknown(String source) {
        return new IllegalArgumentException(
                "the members must be a list of id=host:port, file:PATH, dns:NAME or statefulset:NAME, but are "
                        + ForeignText.quoted(source));
    }
}

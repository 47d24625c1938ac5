// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.kubernetes.internal;

import io.consenso.ForeignText;
import io.consenso.autopilot.WantedMembers;
import io.consenso.autopilot.WantedMembersProvider;
import io.consenso.kubernetes.StatefulSetMembers;
import java.io.IOException;
import java.util.OptionalInt;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads {@code statefulset:NAME} and {@code statefulset:NAME:PORT}. */
public final class StatefulSetProvider implements WantedMembersProvider {
    private static final Pattern WITH_PORT = Pattern.compile("([^:]*):\\s*([0-9]{1,9})");

    private final Source source;

    /** Creates the members of a StatefulSet. */
    interface Source {
        WantedMembers open(String name, int port) throws IOException;
    }

    /** Creates the provider for the StatefulSets beside this pod. */
    public StatefulSetProvider() {
        this(StatefulSetMembers::inPod);
    }

    StatefulSetProvider(Source source) {
        this.source = source;
    }

    @Override
    public String scheme() {
        return "statefulset";
    }

    @Override
    public WantedMembers open(String name, OptionalInt port) throws IOException {
        Matcher withPort = WITH_PORT.matcher(name);
        if (withPort.matches()) {
            return source.open(withPort.group(1).strip(), Integer.parseInt(withPort.group(2)));
        } else if (port.isEmpty()) {
            throw new IllegalArgumentException(
                    "a StatefulSet needs the port of its members, as in statefulset:NAME:7000, but is "
                            + ForeignText.quoted(name));
        }
        return source.open(name, port.getAsInt());
    }
}

// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.transport.netty.internal.provider;

import io.consenso.autopilot.WantedMembers;
import io.consenso.autopilot.WantedMembersProvider;
import io.consenso.transport.netty.DnsMembers;
import java.util.OptionalInt;

/** Reads {@code dns:NAME}. The records contain the ports. */
public final class DnsProvider implements WantedMembersProvider {
    @Override
    public String scheme() {
        return "dns";
    }

    @Override
    public WantedMembers open(String name, OptionalInt port) {
        return DnsMembers.of(name);
    }
}

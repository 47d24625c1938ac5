// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime;

import io.consenso.Internal;
import io.consenso.spi.Transport;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.WeakHashMap;

/**
 * Names the channels on which the autopilots of a group talk. The name of the usual one is also
 * valid for a group. Such a group takes it over, and the autopilot continues on the reserved one. Thread-safe.
 *
 * @hidden
 */
@Internal
@SuppressWarnings("InvalidBlockTag")
public final class AutopilotChannel {
    /** Carries the polls of all autopilots of a process. No group has this name, and it names no channel of a group. */
    public static final String OF_NODES = Transport.TO_CLIENT + Transport.FROM_CLIENT + "autopilot";

    private static final String USUAL = "autopilot/";

    /** No group has such a name, and a transport takes no such frame from a client. */
    private static final String RESERVED = Transport.TO_CLIENT + Transport.FROM_CLIENT + USUAL;

    /** The usual channels that groups have taken. Several nodes may borrow one transport. Guarded by the class. */
    private static final Map<Transport, Set<String>> TAKEN = new WeakHashMap<>();

    private final Transport transport;
    private final String usual;
    private final String reserved;

    public AutopilotChannel(Transport transport, String group) {
        this.transport = transport;
        usual = USUAL + group;
        reserved = RESERVED + group;
    }

    /** Frees the name of a group that starts, if an autopilot uses it or could use it later. */
    static void yieldTo(String group, Transport transport) {
        if (group.startsWith(USUAL)) {
            synchronized (AutopilotChannel.class) {
                if (TAKEN.computeIfAbsent(transport, _ -> new HashSet<>()).add(group)) {
                    transport.unsubscribe(group);
                }
            }
        }
    }

    public String name(boolean isReserved) {
        return isReserved ? reserved : usual;
    }

    /** Returns whether a group has taken the usual channel. That never ends. */
    public boolean isTaken() {
        synchronized (AutopilotChannel.class) {
            return TAKEN.getOrDefault(transport, Set.of()).contains(usual);
        }
    }

    public void subscribe(Transport.Receiver ofUsual, Transport.Receiver ofReserved) {
        synchronized (AutopilotChannel.class) {
            if (!isTaken()) {
                transport.subscribe(usual, ofUsual);
            }
        }
        transport.subscribe(reserved, ofReserved);
    }

    public void unsubscribe() {
        synchronized (AutopilotChannel.class) {
            if (!isTaken()) {
                transport.unsubscribe(usual);
            }
        }
        transport.unsubscribe(reserved);
    }
}

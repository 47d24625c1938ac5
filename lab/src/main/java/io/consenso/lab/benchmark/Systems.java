// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab.benchmark;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The systems that can be measured. */
final class Systems {
    private static final String PEERS = "io.consenso.peers.";
    private static final Map<String, String> CLASSES = new LinkedHashMap<>();

    static {
        CLASSES.put("consenso-raft", ConsensoSystem.class.getName());
        CLASSES.put("consenso-paxos", ConsensoSystem.class.getName());
        CLASSES.put("consenso-raft-tls", ConsensoSystem.class.getName());
        CLASSES.put("jgroups-raft", PEERS + "JGroupsRaftSystem");
        CLASSES.put("aeron-cluster", PEERS + "AeronClusterSystem");
        CLASSES.put("sofa-jraft", PEERS + "SofaJRaftSystem");
        CLASSES.put("microraft", PEERS + "MicroRaftSystem");
        CLASSES.put("ratis", PEERS + "RatisSystem");
        CLASSES.put("limit-disk", DiskLimit.class.getName());
        CLASSES.put("limit-echo", EchoLimit.class.getName());
    }

    private Systems() {}

    static List<String> names() {
        return List.copyOf(CLASSES.keySet());
    }

    /** Returns whether this is another library, whose classes are in the module {@code peers}. */
    static boolean isPeer(String name) {
        return className(name).startsWith(PEERS);
    }

    /** Returns whether reads can be compared. Apache Ratis asks no follower if nothing was written since the last read. */
    static boolean confirmsReads(String name) {
        return !name.equals("ratis");
    }

    /** Returns whether this is no consensus library, but a limit of the machine. */
    static boolean isLimit(String name) {
        return name.startsWith("limit-");
    }

    static BenchSystem create(String name) throws ReflectiveOperationException {
        return Class.forName(className(name))
                .asSubclass(BenchSystem.class)
                .getDeclaredConstructor()
                .newInstance();
    }

    private static String className(String name) {
        String found = CLASSES.get(name);
        if (found == null) {
            throw new IllegalArgumentException("no system '" + name + "'; systems are " + String.join(",", names()));
        }
        return found;
    }
}

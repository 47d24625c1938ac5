// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab.benchmark;

import io.consenso.examples.Protocol;
import java.io.IOException;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The systems that can be measured. The name of a system of Consenso may end in {@code @} and the name of a build. */
final class Systems {
    private static final String PEERS = "io.consenso.peers.";
    private static final String CONSENSO = "consenso-";
    private static final List<String> WITH_GROUPS = List.of("consenso-raft", "consenso-paxos", "sofa-jraft");
    private static final Map<String, String> CLASSES = new LinkedHashMap<>();

    static {
        CLASSES.put("consenso-raft", ConsensoSystem.Tuned.class.getName());
        CLASSES.put("consenso-paxos", ConsensoSystem.Tuned.class.getName());
        CLASSES.put("consenso-raft-plain", ConsensoSystem.class.getName());
        CLASSES.put("consenso-paxos-plain", ConsensoSystem.class.getName());
        CLASSES.put("consenso-raft-remote", ConsensoSystem.Remote.class.getName());
        CLASSES.put("consenso-paxos-remote", ConsensoSystem.Remote.class.getName());
        CLASSES.put("consenso-raft-tls", ConsensoSystem.Tuned.class.getName());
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

    /** Returns whether this is another library, whose classes are in {@code lab/peers}. */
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

    /** Returns the build that the name asks for, or empty for this build. */
    static Optional<String> buildOf(String name) {
        int at = name.indexOf('@');
        return at < 0 || !name.startsWith(CONSENSO) ? Optional.empty() : Optional.of(name.substring(at + 1));
    }

    static List<String> buildsOf(Collection<String> names) {
        return names.stream().flatMap(name -> buildOf(name).stream()).distinct().toList();
    }

    static String withoutBuild(String name) {
        return buildOf(name).isPresent() ? name.substring(0, name.indexOf('@')) : name;
    }

    static String inBuild(String name, String build) {
        return withoutBuild(name) + "@" + build;
    }

    /** Returns the engine of a system of Consenso. */
    static Protocol protocolOf(String name) {
        return withoutBuild(name).contains("-paxos") ? Protocol.PAXOS : Protocol.RAFT;
    }

    /** Throws {@link IllegalArgumentException} unless {@link #createGroups} knows the name. */
    static void requireGroups(String name) {
        if (!WITH_GROUPS.contains(withoutBuild(name))) {
            throw new IllegalArgumentException(
                    "no system '" + name + "'; systems are " + String.join(",", WITH_GROUPS));
        }
    }

    static GroupsSystem createGroups(String name) throws IOException, ReflectiveOperationException {
        return isPeer(name)
                ? Class.forName(PEERS + "SofaJRaftGroups")
                        .asSubclass(GroupsSystem.class)
                        .getDeclaredConstructor()
                        .newInstance()
                : new ConsensoGroups(protocolOf(name));
    }

    static BenchSystem create(String name) throws ReflectiveOperationException {
        return Class.forName(className(name))
                .asSubclass(BenchSystem.class)
                .getDeclaredConstructor()
                .newInstance();
    }

    private static String className(String name) {
        String found = CLASSES.get(withoutBuild(name));
        if (found == null) {
            throw new IllegalArgumentException("no system '" + name + "'; systems are " + String.join(",", names()));
        }
        return found;
    }
}

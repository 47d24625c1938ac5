// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.spring.boot;

import io.consenso.Addresses;
import io.consenso.ForeignText;
import io.consenso.PathText;
import io.consenso.PeerId;
import io.consenso.autopilot.WantedMembers;
import io.consenso.internal.advice.FixedList;
import io.consenso.kubernetes.StatefulSetMembers;
import io.consenso.transport.netty.NettyOptions;
import io.consenso.transport.netty.Resolver;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Who this member is, and how it finds the others.
 *
 * @param addresses all members; with the autopilot, only this one
 * @param wanted the source of the autopilot, if it is used
 */
record Peers(PeerId self, Map<PeerId, InetSocketAddress> addresses, Optional<WantedMembers> wanted) {
    private static final String MEMBERS = "consenso.members";
    private static final String SOURCE = "consenso.autopilot.members";
    private static final String ADDRESS = "consenso.autopilot.address";

    static Peers of(ConsensoProperties properties, Consumer<StartFailure> doubts) {
        Optional<String> id = PropertyText.text("consenso.id", properties.id());
        Optional<String> members = PropertyText.list(MEMBERS, properties.members());
        Optional<String> source =
                PropertyText.list(SOURCE, properties.autopilot().members());
        Optional<String> data = PropertyText.text("consenso.data", properties.data());
        requireComplete(id, members.or(() -> source), data);
        checkNewPath(data.orElseThrow(), doubts);
        PeerId self = StartFailure.checking("consenso.id", () -> PeerId.of(id.orElseThrow()));
        Optional<InetSocketAddress> address = StartFailure.checking(
                ADDRESS,
                () -> PropertyText.text(ADDRESS, properties.autopilot().address())
                        .map(Addresses::parse));
        if (members.isEmpty()) {
            checkNoFixedStart(properties, doubts);
            return withAutopilot(self, source.orElseThrow(), address);
        } else if (source.isPresent()
                || address.isPresent()
                || !properties.autopilot().founding()) {
            throw new StartFailure(
                    "Both " + MEMBERS + " and consenso.autopilot are set.",
                    "Use " + MEMBERS + " for members that never change, or only " + SOURCE + ".");
        } else if (namesSource(members.get())) {
            throw new StartFailure(MEMBERS + " takes only a list of id=host:port.", "Set " + SOURCE + " instead.");
        } else if (hasStandby(members.get())) {
            throw new StartFailure(MEMBERS + " cannot have stand-bys.", "Set " + SOURCE + " instead.");
        }
        Peers peers = new Peers(
                self, StartFailure.checking(MEMBERS, () -> Addresses.parsePeers(members.get())), Optional.empty());
        peers.requireMembers("consenso.id", List.of(self));
        return peers;
    }

    private static void requireComplete(Optional<String> id, Optional<String> members, Optional<String> data) {
        List<String> missing = Stream.of(
                        Map.entry("consenso.id", id), Map.entry(MEMBERS, members), Map.entry("consenso.data", data))
                .filter(property -> property.getValue().isEmpty())
                .map(Map.Entry::getKey)
                .toList();
        if (!missing.isEmpty()) {
            throw new StartFailure(
                    "The configuration of Consenso is incomplete. Missing or blank: " + String.join(", ", missing)
                            + ".",
                    "A member needs consenso.id, consenso.data, and " + MEMBERS + " or " + SOURCE
                            + ". A remote client needs consenso.client.addresses. For one replica in memory, set none of them.");
        }
    }

    /** A properties file has no comments at the end of a line. A directory that exists may hold data. */
    private static void checkNewPath(String data, Consumer<StartFailure> doubts) {
        if (Files.exists(StartFailure.checking("consenso.data", () -> PathText.parse(data)))) {
            return;
        }
        if (PropertyText.isQuoted(data)) {
            throw PropertyText.hasQuotes("consenso.data", data);
        } else if (data.matches("(?s).*\\s#.*")) {
            StartFailure failure = new StartFailure(
                    "consenso.data has a comment in its value " + ForeignText.quoted(data) + ".",
                    "Move the comment to a line of its own. If it is part of the name, create that directory.");
            if (DoubtfulSettings.hasRun(data.split("\\s+#", 2)[0])) {
                // The member would leave its data behind.
                throw failure;
            }
            doubts.accept(failure);
        }
    }

    private static void checkNoFixedStart(ConsensoProperties properties, Consumer<StartFailure> doubts) {
        String property = "consenso.form-without";
        if (!PropertyText.ids(property, properties.formWithout()).isEmpty()) {
            doubts.accept(new StartFailure(
                    property + " has no effect with " + SOURCE + ", with which a member finds out how it starts.",
                    "Remove " + property + "."));
        }
    }

    private static boolean namesSource(String text) {
        return text.matches("(?is)(file|dns|statefulset):.*");
    }

    private static boolean hasStandby(String list) {
        return list.lines()
                .flatMap(line -> Stream.of(line.split("#", -1)[0].split(",", -1)))
                .anyMatch(Addresses::isStandby);
    }

    private static boolean isList(String source) {
        return source.contains("=") && !source.matches("(?s)[\\w-]+:.*");
    }

    private static Peers withAutopilot(PeerId self, String source, Optional<InetSocketAddress> address) {
        try {
            Optional<WantedMembers> list =
                    Optional.of(source).filter(Peers::isList).map(WantedMembers::of);
            Map<PeerId, String> listed = list.isPresent() ? list.get().read() : Map.of();
            InetSocketAddress own = address.or(() -> Optional.ofNullable(listed.get(self))
                            .map(Addresses::withoutRole)
                            .map(Addresses::parse))
                    .orElseThrow(() -> new StartFailure(
                            SOURCE + " is not a list that contains '" + self
                                    + "', so the address of this member is unknown.",
                            "Correct consenso.id, or set " + ADDRESS
                                    + " to the host:port at which the others reach this member."));
            WantedMembers wanted = list.isPresent() ? list.get() : WantedMembers.parse(source, own.getPort());
            return new Peers(self, Map.of(self, own), Optional.of(wanted));
        } catch (IOException | IllegalArgumentException e) {
            throw StartFailure.invalid(SOURCE, e);
        }
    }

    /** Returns the ids. Throws if the members are fixed, and one is not among them. */
    List<PeerId> requireMembers(String property, List<PeerId> ids) {
        for (PeerId id : ids) {
            if (wanted.isEmpty() && !addresses.containsKey(id)) {
                throw new StartFailure(
                        property + " names '" + id + "', which is not among " + MEMBERS + " " + addresses.keySet()
                                + ".",
                        "Correct " + property + " or " + MEMBERS + ".");
            }
        }
        return ids;
    }

    /** Returns whether the source is a fixed list with a stand-by. */
    boolean listsStandby() {
        try {
            WantedMembers source = all();
            return source instanceof FixedList
                    && source.read().values().stream().anyMatch(Addresses::isStandby);
        } catch (IOException e) {
            throw StartFailure.invalid(SOURCE, e);
        }
    }

    /** Returns the source of the autopilot, or the fixed members. */
    WantedMembers all() {
        return wanted.orElseGet(() -> {
            Map<PeerId, String> fixed = addresses.entrySet().stream()
                    .collect(
                            Collectors.toUnmodifiableMap(Map.Entry::getKey, peer -> Addresses.format(peer.getValue())));
            return () -> fixed;
        });
    }

    NettyOptions.Builder network() {
        NettyOptions.Builder network = NettyOptions.builder(self, addresses);
        // DNS may give the former address of a pod for 30 s.
        pods().ifPresent(pods -> network.resolver(address -> {
            Optional<InetSocketAddress> pod = pods.locate(address);
            return pod.isPresent() ? List.of(pod.get()) : Resolver.SYSTEM.resolve(address);
        }));
        return network;
    }

    Optional<StatefulSetMembers> pods() {
        return wanted.filter(StatefulSetMembers.class::isInstance).map(StatefulSetMembers.class::cast);
    }
}

// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.partitions.internal.node;

import io.consenso.PeerId;
import io.consenso.internal.advice.WaitLog.Advice;
import io.consenso.partitions.internal.base.Channel;
import io.consenso.partitions.internal.base.Names;
import io.consenso.partitions.internal.base.Settings;
import io.consenso.partitions.internal.base.WantedList;
import io.consenso.partitions.internal.plan.Planner;
import io.consenso.partitions.proto.Assignment;
import io.consenso.partitions.proto.Duty;
import io.consenso.partitions.proto.Hello;
import io.consenso.partitions.proto.Holding;
import io.consenso.partitions.proto.NodeEntry;
import io.consenso.partitions.proto.NodeState;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Founds the directory, or continues it from a backup, on a node that follows none. Lane of the channel only.
 *
 * <p>The first wanted node proposes the founders. Each node stores one such promise, for good. The founders begin only when
 * all wanted nodes have just answered with the same promise, and none has heard of a directory. So two lists that share a
 * node cannot both found one.
 */
final class Bootstrap {
    private static final String START_OVER = "stop all nodes, delete their data and start them. That loses any backups"
            + " that were restored on them; no node that answers has other commands";

    private final Settings settings;
    private final String self;
    private final LocalStore store;
    private final Agent agent;
    private final Map<String, Hello> answers = new TreeMap<>();
    private boolean hasMetDirectory;
    private boolean hasBegun;

    Bootstrap(Settings settings, PeerId self, LocalStore store, Agent agent) {
        this.settings = settings;
        this.self = self.value();
        this.store = store;
        this.agent = agent;
    }

    /** Adds what this node knows. */
    Hello.Builder describe(Hello.Builder hello) {
        List<Holding> held = List.copyOf(agent.inventory().published().partitions());
        Predicate<Holding> isDirectory = holding -> holding.getPartition() == Names.DIRECTORY;
        Predicate<Holding> isBackup = holding -> holding.getStage() == Holding.Stage.RESTORED;
        Predicate<Holding> hasGroup =
                holding -> holding.getStage() == Holding.Stage.MEMBER || holding.getStage() == Holding.Stage.OUTSIDE;
        boolean hasUnusedGroup = store.hasUnusedGroup();
        Predicate<Holding> isUnknown = holding -> holding.getStage() == Holding.Stage.NOT_STARTED
                && store.record().hasDirectory();
        boolean holdsDirectory =
                held.stream().anyMatch(isDirectory.and(hasGroup.or(isBackup).or(isUnknown)));
        return hello.addAllPromised(store.record().getPromisedList())
                .setSetId(store.record().getSetId())
                .setHasUnusedGroup(hasUnusedGroup)
                .setKnowsDirectory(holdsDirectory
                        || store.record().hasDirectory()
                        || held.stream().anyMatch(hasGroup))
                .setHoldsDirectory(holdsDirectory)
                .setHasBackups(held.stream().anyMatch(isBackup))
                .setMayFound(settings.autopilots().mayFound() && !hasUnusedGroup);
    }

    void onHello(String from, Hello hello) {
        hasMetDirectory |= hello.getKnowsDirectory();
        if (hello.getAnswer()) {
            answers.merge(
                    from,
                    hello,
                    (known, arrived) -> arrived.getAskedAtNanos() - known.getAskedAtNanos() > 0 ? arrived : known);
        }
        if (hello.getPromisedCount() > 0
                && !hasMetDirectory
                && hello.getState().getLayout().equals(settings.layout())) {
            agent.promise(hello.getPromisedList());
        }
    }

    boolean hasMetDirectory() {
        return hasMetDirectory;
    }

    boolean missesAnswers(WantedList list) {
        return list.members().keySet().stream().anyMatch(node -> !node.equals(self) && !answers.containsKey(node));
    }

    /** Takes the next step. Returns what this node waits for. */
    Advice proceed(WantedList list, Hello own, Collection<Hello> unwanted, long nowNanos) {
        answers.values()
                .removeIf(answer -> nowNanos - answer.getAskedAtNanos() > settings.freshNanos()
                        || nowNanos - answer.getAskedAtNanos() < 0);
        SortedMap<String, Hello> all = new TreeMap<>(answers);
        all.put(self, own);
        if (isDirectoryRestored()) {
            return blocker(list, all).orElseGet(() -> restore(list, continuedSet(list, all, unwanted)));
        } else if (hasMetDirectory || own.getKnowsDirectory()) {
            return Advice.expected(
                    "the directory has no leader that this node can reach, so nothing moves. Start its nodes. If most of them"
                            + " are lost, recover or restore the group "
                            + settings.names().directory());
        }
        return blocker(list, all).orElseGet(() -> found(list, all));
    }

    private boolean isDirectoryRestored() {
        return agent.inventory().published().partitions().stream()
                .anyMatch(held -> held.getPartition() == Names.DIRECTORY && held.getStage() == Holding.Stage.RESTORED);
    }

    private Optional<Advice> blocker(WantedList list, Map<String, Hello> all) {
        Map<String, NodeState> states = new TreeMap<>();
        all.forEach((node, hello) -> states.put(node, hello.getState()));
        states.keySet().retainAll(list.members().keySet());
        List<String> silent = list.members().keySet().stream()
                .filter(node -> !all.containsKey(node))
                .toList();
        // Lists may differ for a while during a start, but settings may not.
        boolean isFault = list.failure().isPresent()
                || (list.isSettled() && states.values().stream().allMatch(state -> state.getList() == list.digest()));
        return list.disagreement(self, settings, states)
                .map(text -> isFault ? Advice.fault(text) : Advice.expected(text))
                .or(() -> silent.isEmpty()
                        ? Optional.empty()
                        : Optional.of(Advice.expected("waits for an answer from " + silent
                                + ", which may have data; start all wanted members")));
    }

    /**
     * Returns the id of the set that a restored directory continues: that of this node, or else of the wanted nodes. If
     * all of them are empty, they replace the nodes that ask them for a directory. 0 begins a new set.
     */
    private long continuedSet(WantedList list, Map<String, Hello> all, Collection<Hello> unwanted) {
        long id = store.record().getFounded()
                ? SetIds.of(store.record()).getId()
                : SetIds.prevailing(list.members().keySet().stream()
                        .flatMap(node -> Stream.ofNullable(all.get(node)))
                        .toList());
        return id != 0
                ? id
                : SetIds.prevailing(
                        unwanted.stream().filter(hello -> !hello.hasLeader()).toList());
    }

    private static List<String> nodesWhere(Map<String, Hello> hellos, Predicate<Hello> test) {
        return hellos.entrySet().stream()
                .filter(node -> test.test(node.getValue()))
                .map(Map.Entry::getKey)
                .toList();
    }

    private Advice restore(WantedList list, long setId) {
        List<String> others = nodesWhere(answers, hello -> hello.getHoldsDirectory() || hello.hasLeader());
        String address = list.members().get(self);
        if (address == null) {
            return Advice.fault("has a restored directory, but is not among the wanted members");
        } else if (!others.isEmpty()) {
            return Advice.fault(
                    "does not use its restored directory, because " + others + " have one; move the wrong one aside");
        }
        begin(List.of(Channel.entry(self, address)), false, setId);
        return Advice.expected("continues the directory from its backup");
    }

    private Advice found(WantedList list, Map<String, Hello> all) {
        Map<String, String> zones = new TreeMap<>();
        all.forEach((node, hello) -> zones.put(node, hello.getState().getZone()));
        zones.keySet().retainAll(list.members().keySet());
        Planner planner = new Planner(zones);
        Optional<String> blocker = planner.blocker(settings.copies());
        List<NodeEntry> promised = store.record().getPromisedList();
        if (blocker.isPresent()) {
            return Advice.fault(blocker.get());
        } else if (!all.values().stream().allMatch(Hello::getMayFound)
                && all.values().stream().noneMatch(Hello::getHasBackups)) {
            List<String> withGroup = nodesWhere(all, Hello::getHasUnusedGroup);
            return Advice.fault(
                    withGroup.isEmpty()
                            ? "may not found the partitions; start the nodes that have the data, restore a backup, or allow founding"
                            : withGroup + " have the data of the group '"
                                    + settings.names().set()
                                    + "', but partitions of that name would begin empty. Run that group again, give the partitions"
                                    + " another name, and copy the state with commands. If you no longer need the group, move it"
                                    + " aside with consenso remove-group");
        } else if (all.values().stream().allMatch(hello -> hello.getPromisedCount() == 0)) {
            if (list.members().firstKey().equals(self)) {
                agent.promise(planner.directory(List.of(), settings.copies()).stream()
                        .map(node -> Channel.entry(node, list.members().getOrDefault(node, "")))
                        .toList());
            }
            return Advice.expected(
                    "waits until " + list.members().firstKey() + " has chosen the founders of the directory");
        } else if (!all.values().stream()
                .allMatch(hello -> hello.getPromisedList().equals(promised))) {
            return Advice.expected("waits until all nodes agree on the founders of the directory")
                    .withLastResort("To begin again, " + START_OVER);
        }
        List<String> founders = promised.stream().map(NodeEntry::getId).toList();
        if (founders.contains(self)) {
            begin(promised, true, 0);
        }
        return Advice.expected("waits until " + founders + " have founded the directory")
                .withLastResort("If one of them is gone, " + START_OVER);
    }

    private void begin(List<NodeEntry> founders, boolean mayFound, long setId) {
        if (!hasBegun) {
            hasBegun = true;
            Duty.Builder duty = Duty.newBuilder()
                    .setPartition(Names.DIRECTORY)
                    .addAllWanted(founders.stream().map(NodeEntry::getId).toList())
                    .setMayFound(mayFound);
            agent.assign(
                    Optional.empty(),
                    setId,
                    Assignment.newBuilder()
                            .addDuties(duty)
                            .addAllNodes(founders)
                            .build());
        }
    }
}

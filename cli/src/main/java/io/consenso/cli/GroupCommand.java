// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.cli;

import io.consenso.ConsensusException;
import io.consenso.GroupIdentity;
import io.consenso.Membership;
import io.consenso.PeerId;
import io.consenso.Words;
import io.consenso.cli.internal.PartitionsBackup;
import io.consenso.cli.internal.RemotePartitions;
import io.consenso.cli.internal.Target;
import io.consenso.client.Admin;
import io.consenso.client.Client;
import io.consenso.runtime.Backup;
import io.consenso.transport.netty.NettyTransport;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.stream.Stream;
import org.jspecify.annotations.NullUnmarked;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** A command for a running group, or for all partitions of a name. */
@NullUnmarked // picocli fills the fields
abstract class GroupCommand extends RemoteCommand {
    /** How many partitions work on a command at a time. */
    static final int PARTITIONS_AT_ONCE = 8;

    @Option(
            names = "--group",
            paramLabel = "NAME",
            description = "The name of the group or of the partitions, if there are several.")
    private String group;

    record MemberRow(String id, String kind, String address) {}

    abstract int run(Admin admin) throws IOException, InterruptedException;

    @Override
    public Integer call() throws IOException, InterruptedException {
        try (NettyTransport transport = connect();
                Target target = Target.find(transport, group != null ? group : onlyName(transport), clientOptions())) {
            return target.partitions().isPresent()
                    ? runOnAll(target.partitions().orElseThrow())
                    : run(target.admin());
        }
    }

    private String onlyName(NettyTransport transport) {
        Set<String> groups = Client.groups(transport, clientOptions())
                .exceptionally(_ -> new TreeSet<>())
                .join();
        ReadingCommand.require(
                !groups.isEmpty(),
                "Missing required option: '--group=NAME'; and no node at these addresses lists its groups");
        return ReadingCommand.onlyName(groups);
    }

    /** Runs the command for all partitions. Those that change the members have nothing to do. */
    int runOnAll(RemotePartitions partitions) throws IOException {
        throw new IllegalStateException(
                "the partitions '" + partitions.name() + "' choose their members by themselves, and fill"
                        + " an empty disk again. To add or remove a node, change the wanted members");
    }

    record PartitionRow(String group, Object result, String failure) {}

    /** Runs the task on each partition, and prints the sentences that it returns. Fails if one of the tasks does. */
    int printOutcomes(RemotePartitions partitions, RemotePartitions.Task<String> task) {
        return printOutcomes(partitions, PARTITIONS_AT_ONCE, task);
    }

    int printOutcomes(RemotePartitions partitions, int atOnce, RemotePartitions.Task<String> task) {
        Findings done = new Findings();
        Findings failed = new Findings();
        List<RemotePartitions.Outcome<String>> outcomes = partitions.onEach(atOnce, task);
        for (RemotePartitions.Outcome<String> outcome : outcomes) {
            outcome.value().ifPresent(sentence -> done.add(outcome.number(), sentence));
            failed.addFailure(outcome);
        }
        print(Stream.concat(done.lines().stream(), failed.lines().stream()).toList(), rowsOf(outcomes));
        return failed.isEmpty() ? 0 : Consenso.FAILED;
    }

    static <T> List<PartitionRow> rowsOf(List<RemotePartitions.Outcome<T>> outcomes) {
        return outcomes.stream()
                .map(each -> new PartitionRow(
                        each.group(), each.value().orElse(null), each.failure().orElse(null)))
                .toList();
    }

    int printMembers(CompletableFuture<Membership> result) {
        Membership members = result.join();
        List<MemberRow> rows = members.members().keySet().stream()
                .map(id -> new MemberRow(
                        id.value(),
                        MemberText.kind(members, id),
                        members.member(id).address()))
                .toList();
        return printMembers(rows);
    }

    int printMembers(List<MemberRow> rows) {
        return print(
                table(rows.stream()
                        .map(row -> List.of(row.id(), row.kind(), row.address()))
                        .toList()),
                rows);
    }

    private static Membership membersWith(PeerId id, Admin admin) {
        Membership members = admin.members().join();
        if (!members.contains(id)) {
            throw new IllegalStateException(id + " is not a member of " + members);
        }
        return members;
    }

    @Command(name = "identity", description = "Prints the ids of the group and of its history.")
    static final class Identity extends GroupCommand {
        @Override
        int run(Admin admin) {
            Map<String, String> ids = ask(admin);
            return print(text(ids), ids);
        }

        @Override
        int runOnAll(RemotePartitions partitions) {
            List<RemotePartitions.Outcome<Map<String, String>>> all =
                    partitions.onEach(PARTITIONS_AT_ONCE, Identity::ask);
            print(
                    all.stream()
                            .map(each -> each.group() + ": "
                                    + each.value()
                                            .map(Identity::text)
                                            .or(each::failure)
                                            .orElseThrow())
                            .toList(),
                    rowsOf(all));
            return all.stream().allMatch(each -> each.value().isPresent()) ? 0 : Consenso.FAILED;
        }

        private static String text(Map<String, String> ids) {
            return "group " + ids.get("group") + ", history " + ids.get("history");
        }

        private static Map<String, String> ask(Admin admin) {
            GroupIdentity identity = admin.identity()
                    .join()
                    .orElseThrow(() -> new IllegalStateException("the leader has a build without ids; upgrade it"));
            String group = Long.toHexString(identity.groupId());
            String history = Long.toHexString(identity.historyId());
            return new TreeMap<>(Map.of("group", group, "history", history));
        }
    }

    @Command(name = "members", description = "Lists the members.")
    static final class Members extends GroupCommand {
        @Override
        int run(Admin admin) {
            return printMembers(admin.members());
        }

        @Override
        int runOnAll(RemotePartitions partitions) {
            if (partitions.wanted().isEmpty()) {
                throw new IllegalStateException("the node cannot read the wanted members; see its log");
            }
            return printMembers(partitions.wanted().entrySet().stream()
                    .map(node -> new MemberRow(node.getKey(), "wanted", node.getValue()))
                    .toList());
        }
    }

    @NullUnmarked // picocli fills the fields
    @Command(
            name = "add",
            description = "Adds a replica that was started with join, or changes the address of a member.")
    static final class Add extends GroupCommand {
        @Parameters(index = "0", paramLabel = "ID", description = "The replica.")
        private PeerId id;

        @Parameters(index = "1", paramLabel = "HOST:PORT", description = "Where it listens for its peers.")
        private String address;

        @Option(
                names = "--as",
                defaultValue = "voter",
                paramLabel = "KIND",
                description = "voter (default), learner or witness.")
        private String kind;

        @Override
        public Integer call() throws IOException, InterruptedException {
            address = MemberText.address(address);
            kind = Words.keyword("--as", kind, List.of("voter", "learner", "witness"));
            return super.call();
        }

        @Override
        int run(Admin admin) {
            Membership now = admin.members().join();
            Membership next = switch (kind) {
                case "learner" -> now.withLearner(id, address);
                case "witness" -> now.withWitness(id, address);
                default -> now.withVoter(id, address);
            };
            return printMembers(admin.changeMembership(next));
        }
    }

    @NullUnmarked // picocli fills the fields
    @Command(name = "promote", description = "Makes a learner a voter.")
    static final class Promote extends GroupCommand {
        @Parameters(index = "0", paramLabel = "ID", description = "The learner.")
        private PeerId id;

        @Override
        int run(Admin admin) {
            Membership now = membersWith(id, admin);
            return printMembers(
                    admin.changeMembership(now.withVoter(id, now.member(id).address())));
        }
    }

    @NullUnmarked // picocli fills the fields
    @Command(name = "remove", description = "Removes a member, which may be down.")
    static final class Remove extends GroupCommand {
        @Parameters(index = "0", paramLabel = "ID", description = "The member.")
        private PeerId id;

        @Option(names = "--force", description = "Begins although too few of the other voters answer.")
        private boolean isForced;

        @Override
        int run(Admin admin) {
            Membership next = membersWith(id, admin).without(id);
            return printMembers(isForced ? admin.forceMembership(next) : admin.changeMembership(next));
        }
    }

    @NullUnmarked // picocli fills the fields
    @Command(name = "replace-disk", description = "Takes back a member that runs with an empty or an old directory.")
    static final class ReplaceDisk extends GroupCommand {
        @Parameters(index = "0", paramLabel = "ID", description = "The member.")
        private PeerId id;

        @Override
        int run(Admin admin) {
            return printMembers(admin.replaceStorage(id));
        }
    }

    @NullUnmarked // picocli fills the fields
    @Command(name = "transfer", description = "Hands leadership over.")
    static final class Transfer extends GroupCommand {
        @Parameters(index = "0", paramLabel = "ID", description = "The voter that should lead.")
        private PeerId id;

        @Override
        int run(Admin admin) {
            admin.transferLeadership(id).join();
            return print(id + " leads", Map.of("leader", id.value()));
        }

        @Override
        int runOnAll(RemotePartitions partitions) {
            throw new IllegalStateException("the partitions '" + partitions.name()
                    + "' spread their leaders by themselves, and a node hands over when it closes");
        }
    }

    @NullUnmarked // picocli fills the fields
    @Command(name = "remove-consumer", description = "Deletes the position of a named consumer of the feed.")
    static final class RemoveConsumer extends GroupCommand {
        @Parameters(index = "0", paramLabel = "NAME", description = "A consumer that is retired, or has lost events.")
        private String consumer;

        @Override
        int run(Admin admin) {
            admin.removeConsumer(consumer).join();
            return print("the consumer " + consumer + " is removed", Map.of("removed", consumer));
        }

        /** Partitions without the consumer count as done, so that the command can be repeated. */
        @Override
        int runOnAll(RemotePartitions partitions) {
            return printOutcomes(partitions, admin -> {
                try {
                    admin.removeConsumer(consumer).join();
                    return "the consumer " + consumer + " is removed";
                } catch (CompletionException e) {
                    if (e.getCause() instanceof ConsensusException.ChangeRefused refusal && refusal.isNotFound()) {
                        return "no consumer " + consumer;
                    }
                    throw e;
                }
            });
        }
    }

    @NullUnmarked // picocli fills the fields
    @Command(name = "snapshot", description = "Takes a snapshot on a member, which shortens its log.")
    static final class Snapshot extends GroupCommand {
        @Parameters(index = "0", paramLabel = "ID", description = "The member.")
        private PeerId id;

        @Override
        int run(Admin admin) {
            long index = admin.checkpoint(id).join();
            return print(id + " has a snapshot up to entry " + index, Map.of("index", index));
        }

        @Override
        int runOnAll(RemotePartitions partitions) {
            if (!partitions.wanted().containsKey(id.value())) {
                throw new IllegalStateException(id + " is not among the wanted members "
                        + partitions.wanted().keySet());
            }
            return printOutcomes(partitions, admin -> {
                if (!admin.members().join().contains(id)) {
                    return "not on " + id;
                }
                admin.checkpoint(id).join();
                return id + " has a new snapshot";
            });
        }
    }

    @NullUnmarked // picocli fills the fields
    @Command(name = "backup", description = "Writes the state of the group, or of all partitions, to a file.")
    static final class TakeBackup extends GroupCommand {
        @Parameters(paramLabel = "FILE", description = "Is replaced only when the new backup is complete.")
        private Path file;

        @Override
        int run(Admin admin) throws IOException {
            Backup backup =
                    new BackupFile(file).replace(out -> admin.backup(out).join());
            return print(file + " has the state up to entry " + backup.index(), backup);
        }

        @Override
        int runOnAll(RemotePartitions partitions) throws IOException {
            PartitionsBackup backup = new PartitionsBackup(partitions.name(), partitions.count());
            new BackupFile(file).replace(out -> {
                backup.write(number -> partitions.admin(number).backup(out), out);
                return backup;
            });
            return print(file + " has all " + backup.count() + " partitions of " + backup.name(), backup);
        }
    }
}

// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.cli;

import io.consenso.GroupIdentity;
import io.consenso.Membership;
import io.consenso.PeerId;
import io.consenso.Words;
import io.consenso.client.Admin;
import io.consenso.client.Client;
import io.consenso.runtime.Backup;
import io.consenso.transport.netty.NettyTransport;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.NullUnmarked;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** A command for a running group. */
@NullUnmarked // picocli fills the fields
abstract class GroupCommand extends RemoteCommand {
    @Option(names = "--group", required = true, paramLabel = "NAME", description = "The name of the group.")
    private String group;

    record MemberRow(String id, String kind, String address) {}

    abstract int run(Admin admin) throws IOException, InterruptedException;

    @Override
    public Integer call() throws IOException, InterruptedException {
        try (NettyTransport transport = connect();
                Client client = Client.open(transport, group, clientOptions())) {
            return run(client.admin());
        }
    }

    int printMembers(CompletableFuture<Membership> result) {
        Membership members = result.join();
        List<MemberRow> rows = members.members().keySet().stream()
                .map(id -> new MemberRow(
                        id.value(),
                        MemberText.kind(members, id),
                        members.member(id).address()))
                .toList();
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
            GroupIdentity identity = admin.identity()
                    .join()
                    .orElseThrow(() -> new IllegalStateException("the leader has a build without ids; upgrade it"));
            String group = Long.toHexString(identity.groupId());
            String history = Long.toHexString(identity.historyId());
            return print(
                    "group " + group + ", history " + history,
                    new TreeMap<>(Map.of("group", group, "history", history)));
        }
    }

    @Command(name = "members", description = "Lists the members.")
    static final class Members extends GroupCommand {
        @Override
        int run(Admin admin) {
            return printMembers(admin.members());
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
    }

    @NullUnmarked // picocli fills the fields
    @Command(name = "backup", description = "Writes the state of the group to a file.")
    static final class TakeBackup extends GroupCommand {
        @Parameters(paramLabel = "FILE", description = "Is replaced only when the new backup is complete.")
        private Path file;

        @Override
        int run(Admin admin) throws IOException {
            Backup backup =
                    new BackupFile(file).replace(out -> admin.backup(out).join());
            return print(file + " has the state up to entry " + backup.index(), backup);
        }
    }
}

// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.compatibility;

import io.consenso.PeerId;
import io.consenso.examples.Protocol;
import io.consenso.paxos.proto.StoredPromise;
import io.consenso.raft.proto.StoredVote;
import io.consenso.runtime.proto.RuntimeState;
import io.consenso.spi.Log;
import io.consenso.spi.Storage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

/** Packs a sample, with a description of what the storage of each node contains. */
final class Archive {
    private Archive() {}

    static void pack(Draft draft, Path archive) throws Exception {
        Path root = draft.directory();
        // Opening a storage changes it.
        Path copy = root.resolveSibling(root.getFileName() + ".copy");
        run("find", root.toString(), "-type", "s", "-delete");
        run("cp", "-R", root.toString(), copy.toString());
        try (Stream<Path> nodes = Files.list(copy)) {
            for (Path node : nodes.filter(Files::isDirectory).sorted().toList()) {
                if (!node.endsWith("archive")) {
                    describe(draft, node);
                }
            }
        }
        // The text log of RocksDB has paths of the machine.
        run(
                "tar",
                "-C",
                root.toString(),
                "--exclude=LOG*",
                "--sort=name",
                "--owner=0",
                "--group=0",
                "--numeric-owner",
                "--mtime=@0",
                "--use-compress-program=xz --check=crc32",
                "-cf",
                archive.toString(),
                ".");
    }

    private static void run(String... command) throws Exception {
        if (new ProcessBuilder(command).inheritIO().start().waitFor() != 0) {
            throw new IOException(String.join(" ", command) + " failed");
        }
    }

    private static void describe(Draft draft, Path directory) throws IOException {
        String node = directory.getFileName().toString();
        try (Storage storage = Release.openStorage(directory, PeerId.of(node), draft.expected("cluster"))) {
            draft.expect("storage/" + node, Long.toHexString(storage.storageId()));
            // A node of partitions has only some of the groups.
            String groups = draft.find("groups/" + node).orElse(draft.expected("groups"));
            for (String group : groups.split(" ")) {
                Log log = storage.log(group);
                long snapshot = storage.snapshots(group)
                        .latest()
                        .map(stored -> stored.meta().index())
                        .orElse(0L);
                draft.expect(
                        "stored/" + node + "/" + group,
                        "snapshot " + snapshot + ", log " + log.firstIndex() + " to " + log.lastIndex() + ", "
                                + vote(draft.protocol(), log));
            }
        }
    }

    private static String vote(Protocol protocol, Log log) throws IOException {
        var state =
                RuntimeState.parseFrom(log.hardState().orElseThrow().toArray()).getEngine();
        if (protocol == Protocol.PAXOS) {
            return "promised " + StoredPromise.parseFrom(state).getPromised();
        }
        StoredVote vote = StoredVote.parseFrom(state);
        return "term " + vote.getTerm() + ", voted for '" + vote.getVotedFor() + "'";
    }
}

// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.PeerId;
import io.consenso.forwarding.ForwardingTransport;
import io.consenso.partitions.Placement;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Operates partitions with the command line alone, as the guides describe. */
@Tag("process")
class PartitionCommandsTest {
    private final Path directory;
    private final PartitionedNodes nodes;

    PartitionCommandsTest(@TempDir Path directory) throws IOException {
        this.directory = directory;
        nodes = new PartitionedNodes(directory);
    }

    @AfterEach
    void close() throws IOException {
        nodes.close();
    }

    private static String[] ids(List<PeerId> peers) {
        return peers.stream().map(PeerId::value).toArray(String[]::new);
    }

    @Test
    void oneBackupAndOneRestoreSurviveTheLossOfAllDisks() throws IOException {
        nodes.found("a", "b", "c");
        nodes.writeValues("a");
        assertThat(nodes.run(0, "backup DIR/all --timeout=1m @b"))
                .isEqualTo("DIR/all has all 4 partitions of orders\n");
        assertThat(nodes.run(0, "verify-backup DIR/all")).isEqualTo("orders: no damage; all 4 partitions\n");
        nodes.wipe("a", "b", "c");
        assertThat(nodes.run(0, "restore DIR/all --id b --data DIR/b"))
                .isEqualTo("Restored the partitions 0-3 of orders. Start all wanted nodes as always.\n");
        nodes.start("a", "b", "c");
        nodes.assertValues("c");
    }

    @Test
    @Tag("long")
    void backupsSucceedWhileAllCopiesMoveAndRestoreOnSeveralNodes() throws IOException {
        nodes.copies = 1;
        nodes.found("a", "b");
        nodes.writeValues("a");
        nodes.want("c", "d");
        nodes.start("c", "d");
        PartitionedNodes.until(() -> {
            nodes.run(0, "backup DIR/all --group orders @c");
            return nodes.on("a").replicas().isEmpty()
                    && nodes.on("b").replicas().isEmpty();
        });
        nodes.wipe("a", "b", "c", "d");
        assertThat(nodes.run(0, "restore DIR/all --id c --data DIR/c --only 0-1"))
                .contains("If 2-3 are lost, too");

        // The start comes too early.
        nodes.start("c", "d");
        assertThat(nodes.await(1, "status --group orders --timeout 1 @c", "2 of 4 partitions have a leader"))
                .contains("Partitions 2-3: no member answers");
        assertThat(nodes.run(1, "backup DIR/all --group orders --timeout 500ms @c"))
                .contains("cannot back up orders.2-of-4");
        nodes.stop("c", "d");
        assertThat(nodes.run(1, "restore DIR/all --id c --data DIR/c")).contains("Nothing has changed", "--only");
        nodes.run(0, "restore DIR/all --id d --data DIR/d --only 2,3");
        nodes.found("c", "d");
        nodes.assertValues("d");
    }

    @Test
    @Tag("long")
    void eachCommandWorksOrSaysWhatToDo() throws IOException {
        nodes.want("a", "b", "c", "d");
        nodes.start("a");
        nodes.await(1, "status --group orders @a", "not founded yet");
        Placement placement = nodes.found("a", "b", "c", "d");
        nodes.writeValues("a");
        assertThat(nodes.await(0, "status @a", "tolerates: 1"))
                .startsWith("Partitions orders\nID")
                .containsPattern("\nd +zone-d +" + nodes.address("d") + " +3 +1 +ready\n")
                .contains("4 of 4 partitions have a leader; wanted copies: 3.", "(leader)")
                .doesNotContain("Group");
        assertThat(nodes.run(0, "watch --count 1 --json @a"))
                .startsWith("[{\"group\":\"orders\",\"members\":[{\"id\":\"a\",\"zone\":\"zone-a\"");
        String elsewhere = placement.partitions().stream()
                .filter(partition -> !partition.holders().contains(PeerId.of("a")))
                .findFirst()
                .orElseThrow()
                .group();
        assertThat(nodes.run(0, "members @a --group " + elsewhere)).matches("b +voter.*\nc +voter.*\nd +voter.*\n");
        assertThat(nodes.run(2, "status @a --group orders.1-of-8")).contains("orders.0-of-4 to orders.3-of-4");
        assertThat(nodes.run(1, "status @a --group order --timeout 1")).contains("no member of group");
        assertThat(nodes.run(0, "members @a").lines()).hasSize(4);
        assertThat(nodes.run(0, "identity @a").lines()).hasSize(4).allMatch(line -> line.contains("-of-4: group "));
        assertThat(nodes.await(0, "check @a", "In 4 of 4")).hasLineCount(1);
        assertThat(nodes.run(0, "snapshot a @b")).contains("not on a", "a has a new snapshot");
        assertThat(nodes.run(0, "remove-consumer mail @b")).isEqualTo("Partitions 0-3: no consumer mail\n");
        assertThat(nodes.run(1, "remove d @a")).contains("change the wanted members");
        assertThat(nodes.run(1, "transfer d @a")).contains("spread their leaders");

        nodes.stop("d");
        assertThat(nodes.await(4, "status @a", "[d] do not report")).containsPattern("\nd .* no answer\n");
        assertThat(nodes.run(0, "verify --data DIR/d"))
                .contains("-of-4 (raft): no damage")
                .doesNotContain("orders.node");
        assertThat(nodes.run(2, "dump --data DIR/d --group orders")).contains("name a partition");
        assertThat(nodes.run(2, "recover --data DIR/d --peers d=" + nodes.address("d")))
                .contains("Recover only those");
        assertThat(nodes.run(2, "remove-group orders.node --data DIR/d --yes")).contains("is no group");
        Files.delete(directory.resolve("d/log/rocksdb/CURRENT"));
        assertThat(nodes.run(0, "repair --data DIR/d --yes"))
                .endsWith("the partitions fill it again.\n")
                .doesNotContain("orders.node", "join()");
        nodes.found("a", "b", "c", "d");
        nodes.assertValues("d");
    }

    @Test
    void statusShowsThePauseTheSizesAndAKey() throws IOException {
        String group = nodes.found("a", "b", "c").partitionOf("123456789").group();
        nodes.writeValues("a");
        nodes.run(0, "snapshot a --timeout=1m @a");

        assertThat(nodes.run(0, "pause-moves --timeout=1m @b")).startsWith("moves are paused");
        nodes.await(
                0,
                "status --key 123456789 @a",
                "Size of the state",
                "moves are paused",
                "Disk of c: ",
                "iB free",
                "if the application calls of(key)",
                "The key '123456789' belongs to " + group + ", on a");
        PartitionedNodes.until(() -> nodes.placement().nodes().getFirst().sizeBytes() > 0);
        assertThat(nodes.run(2, "resume-moves @a --group " + group)).contains("names one group");
        assertThat(nodes.run(2, "status --key k @a --group " + group)).contains("--key needs partitions");
        nodes.run(0, "resume-moves --timeout=1m @c");
        nodes.await(
                0,
                "status --json --key 123456789 @a",
                "\"movesPaused\":false",
                "\"freeBytes\":",
                "\"missingCopies\":0",
                "\"key\":\"123456789\",\"partition\":3");
    }

    @Test
    void onlyAnAdministratorOrANodePausesMoves() throws IOException {
        nodes.wrapper = transport -> new ForwardingTransport(transport) {
            @Override
            public boolean mayAdminister(PeerId client) {
                return false;
            }
        };
        nodes.found("a", "b", "c");

        for (String id : List.of("a", "b", "c")) {
            assertThat(nodes.run(1, "pause-moves --timeout=1m @" + id)).contains("no certificate of an administrator");
        }
        assertThat(nodes.placement().areMovesPaused()).isFalse();
        assertThat(nodes.on("a").pauseMoves().join().areMovesPaused()).isTrue();
        assertThat(nodes.on("b").resumeMoves().join().areMovesPaused()).isFalse();
    }

    @Test
    @Tag("long")
    void aLostDirectoryNeedsNoBackup() throws IOException {
        String[] all = {"a", "b", "c", "d"};
        String[] holders = ids(nodes.found(all).directory().holders());
        nodes.writeValues("a");
        nodes.stop(all);
        assertThat(nodes.run(1, "remove-group orders.directory --data DIR/" + holders[0]))
                .contains("Nothing has changed");
        for (String id : holders) {
            nodes.run(0, "remove-group orders.directory --yes --data DIR/" + id);
        }
        nodes.start(all);
        assertThat(nodes.await(4, "status @a", "4 of 4 partitions have a leader."))
                .contains("The directory has no leader", "restore orders.directory", nodes.address("d"));
        nodes.run(0, "backup DIR/all @d");

        nodes.stop("b");
        nodes.run(0, "restore --group orders.directory --id b --data DIR/b");
        nodes.found(all);
        nodes.assertValues("a");
    }

    @Test
    @Tag("long")
    void theLastCopyOfTheDirectoryIsRecovered() throws IOException {
        String[] all = {"a", "b", "c"};
        nodes.found(all);
        nodes.writeValues("a");
        nodes.stop(all);
        String peers = Stream.of(all).map(id -> id + "=" + nodes.address(id)).collect(Collectors.joining(","));
        assertThat(nodes.run(0, "recover --group orders.directory --data DIR/a --yes --peers " + peers))
                .contains("remove-group orders.directory");
        nodes.run(0, "remove-group orders.directory --yes --data DIR/b");
        nodes.run(0, "remove-group orders.directory --yes --data DIR/c");
        assertThat(nodes.found(all).directory().holders()).hasSize(3);
        nodes.assertValues("b");
    }

    @Test
    @Tag("long")
    void aLostPartitionReturnsOnANodeThatHasOthers() throws IOException {
        String[] all = {"a", "b", "c"};
        nodes.found(all);
        nodes.writeValues("a");
        nodes.run(0, "backup DIR/all @a");
        nodes.stop(all);
        for (String id : all) {
            nodes.run(0, "remove-group orders.2-of-4 --yes --data DIR/" + id);
        }
        nodes.start(all);
        nodes.await(1, "status --timeout 1 @a", "the partitions [2] have no data");
        nodes.stop("b");
        assertThat(nodes.run(1, "restore DIR/all --group orders.1-of-4 --id b --data DIR/b"))
                .contains("may be newer");
        nodes.run(0, "restore DIR/all --group orders.2-of-4 --id b --data DIR/b");
        nodes.found(all);
        nodes.assertValues("c");
    }

    @Test
    @Tag("long")
    void allPartitionsGoBackToTheirBackupOnNodesThatKeepTheirDirectories() throws IOException {
        String[] all = {"a", "b", "c"};
        nodes.found(all);
        nodes.writeValues("a");
        nodes.run(0, "backup DIR/all @a");
        nodes.writeValues("a");
        nodes.stop(all);
        for (String id : all) {
            nodes.run(0, "remove-group orders --yes --data DIR/" + id);
        }
        nodes.run(0, "restore DIR/all --id a --data DIR/a");
        nodes.found(all);
        nodes.assertValues("b");
    }

    /** The sample has the values of {@link PartitionedNodes#writeValues}. */
    @Test
    @Tag("long")
    void theSampleStarts() throws IOException {
        nodes.run(0, "restore " + PartitionsBackupTest.SAMPLE + " --id a --data DIR/a");
        nodes.found("a", "b", "c");
        nodes.assertValues("b");
    }
}

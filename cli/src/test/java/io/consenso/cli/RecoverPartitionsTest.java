// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Bytes;
import io.consenso.PeerId;
import io.consenso.autopilot.AutopilotOptions;
import io.consenso.partitions.Placement;
import io.consenso.paxos.Paxos;
import io.consenso.raft.Raft;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Follows "Recover partitions" of the incident page. */
@Tag("process")
@Tag("long")
class RecoverPartitionsTest {
    private final PartitionedNodes nodes;
    private final ExecutorService terminals = Executors.newCachedThreadPool();

    RecoverPartitionsTest(@TempDir Path directory) throws IOException {
        nodes = new PartitionedNodes(directory);
    }

    @AfterEach
    void close() throws IOException {
        terminals.shutdownNow();
        nodes.close();
    }

    private String commandOfThePage() throws IOException {
        return Files.readAllLines(Path.of("../docs/operate/incidents/lost-majority.md")).stream()
                .filter(line -> line.contains("consenso recover") && line.contains("--lost"))
                .findFirst()
                .orElseThrow()
                .strip()
                .replace("consenso ", "")
                .replace("one:7000", nodes.address("a"))
                .replace("two:7000", nodes.address("b"))
                .replace("three:7000", nodes.address("c"))
                .replace("four:7000", nodes.address("d"));
    }

    private static String on(String id, String command) {
        return command.replace("/var/lib/orders", "DIR/" + id);
    }

    private List<String> together(String onA, String onB) {
        CompletableFuture<String> other = CompletableFuture.supplyAsync(() -> nodes.run(on("b", onB)), terminals);
        return List.of(nodes.run(on("a", onA)), other.join());
    }

    private static List<Placement.Partition> groups(Placement placement) {
        return Stream.concat(Stream.of(placement.directory()), placement.partitions().stream())
                .toList();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void onlyTheGroupsWithoutAMajorityBeginANewHistory(boolean isPaxos) throws IOException {
        nodes.engine = isPaxos ? Paxos.engine() : Raft.engine();
        List<String> lost = groups(nodes.found("a", "b", "c", "d")).stream()
                .filter(group -> group.holders().containsAll(List.of(PeerId.of("c"), PeerId.of("d"))))
                .map(Placement.Partition::group)
                .toList();
        nodes.writeValues("a");
        catchUp("a", "b");
        String command = commandOfThePage();
        nodes.stop("a", "b", "c");
        assertThat(nodes.run(1, on("a", command + " --yes"))).contains("something answers at {d=");
        nodes.wipe("c", "d");

        assertThat(nodes.run(2, on("a", command + ",a"))).contains("--lost must name");
        assertThat(nodes.run(1, on("a", command + " --yes --wait 0"))).contains("[b] have not taken part");
        assertThat(together(command + " --wait 2", command + " --wait 2 --yes"))
                .allMatch(output -> output.contains("have not taken part"));
        List<String> plans = together(command, command);
        assertThat(plans.get(0))
                .isEqualTo(plans.get(1))
                .contains(lost)
                .contains("continues on a", "continues on b", "Nothing has changed");
        assertThat(together(command + " --yes", command + " --yes"))
                .allMatch(output -> output.contains("continues on") && output.contains("Done."));
        assertThat(together(command + " --yes", command + " --yes"))
                .allMatch(output -> output.startsWith("5 of 5 groups"));

        assertThat(groups(nodes.found("a", "b", "c", "d")))
                .filteredOn(group -> group.identity().orElseThrow().historyId() != 0)
                .extracting(Placement.Partition::group)
                .isEqualTo(lost);
        nodes.await(0, "status @a", "4 of 4");
        nodes.assertValues("c");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theMoreRecentOfTwoSurvivorsContinues(boolean isPaxos) throws IOException {
        nodes.engine = isPaxos ? Paxos.engine() : Raft.engine();
        nodes.copies = 5;
        nodes.interval = AutopilotOptions.defaults().interval();
        nodes.found("a", "b", "c", "d", "e");
        nodes.stop("b");
        nodes.writeValues("a");
        catchUp("a");
        nodes.wipe("c", "d", "e");
        nodes.stop("a");

        String command = commandOfThePage() + " --yes";
        assertThat(together(command, command)).allMatch(output -> output.contains("[e] hold copies, too"));
        command += " --lost e --peers e=" + nodes.address("e");
        assertThat(together(command, command).get(1))
                .contains(
                        "orders.directory continues on",
                        "orders.3-of-4 continues on a",
                        "copies on [b] are moved aside",
                        "are in DIR/b");

        nodes.copies = 3;
        nodes.want("a", "b", "c");
        nodes.start("a", "b");
        nodes.assertValues("b");
        nodes.await(4, "status @a", "Partitions 0-3: missing copies: 1");
        nodes.found("a", "b", "c");
        nodes.assertValues("c");
    }

    /** A command that only the lost nodes have would be lost. */
    private void catchUp(String... ids) {
        for (String id : ids) {
            nodes.on(id)
                    .replicas()
                    .values()
                    .forEach(copy -> copy.query(Bytes.EMPTY).join());
        }
    }
}

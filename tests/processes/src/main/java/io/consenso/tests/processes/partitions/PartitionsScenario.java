// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.processes.partitions;

import static io.consenso.tests.processes.cluster.Checks.print;

import io.consenso.examples.LocalProcess;
import io.consenso.examples.Protocol;
import io.consenso.partitions.Placement;
import io.consenso.tests.processes.cluster.ProcessCluster;
import io.consenso.tests.processes.cluster.Scenario;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.IntSummaryStatistics;
import java.util.List;
import java.util.function.ToIntFunction;

/**
 * Scales 64 partitions from three processes to six and back, under load. No command may fail or time out, and
 * the nodes must end with equal shares. Then a zone is killed, and all partitions must serve. Each key must be linearizable.
 * The waits are only printed; {@code PartitionMovesTest} bounds them in simulated time.
 */
public final class PartitionsScenario implements Scenario {
    private static final List<String> THREE = ProcessCluster.FOUNDERS;
    private static final List<String> SIX = List.of("a", "b", "c", "d", "e", "f");

    @Override
    public String name() {
        return "partitions: 3 to 6 to 3 nodes, then a lost zone";
    }

    @Override
    public void run(Path launcher, Protocol protocol, Path data) throws Exception {
        try (ZonedNodes nodes = new ZonedNodes(launcher, protocol, data);
                CountingLoad load = new CountingLoad(nodes)) {
            List<CountingLoad.Tally> steps = new ArrayList<>();
            steps.add(found(nodes, load));
            steps.addAll(growAndShrink(nodes, load));

            // Commands that are on their way to this node fail.
            nodes.process("c").kill();
            endStep("a zone is killed", load);
            steps.add(endStep("without that zone", load));

            stopAndAudit(load);
            steps.forEach(PartitionsScenario::requireNoFailure);
        }
    }

    /** Starts three nodes, and then the load. */
    static CountingLoad.Tally found(ZonedNodes nodes, CountingLoad load) throws IOException, InterruptedException {
        nodes.want(THREE);
        requireBalanced(nodes.awaitRest(THREE));
        load.start(nodes.clientPort("a"));
        return endStep("3 nodes", load);
    }

    static List<CountingLoad.Tally> growAndShrink(ZonedNodes nodes, CountingLoad load)
            throws IOException, InterruptedException {
        nodes.want(SIX);
        requireBalanced(nodes.awaitRest(SIX));
        CountingLoad.Tally grown = endStep("3 to 6 nodes", load);

        // As in Kubernetes, the signal comes together with the new list.
        List<LocalProcess> leaving = nodes.processes().subList(THREE.size(), SIX.size());
        nodes.want(THREE);
        leaving.forEach(LocalProcess::terminate);
        requireBalanced(nodes.awaitRest(THREE));
        nodes.await("the end of the drained nodes", () -> leaving.stream().noneMatch(LocalProcess::isRunning));
        return List.of(grown, endStep("6 to 3 nodes", load));
    }

    static void stopAndAudit(CountingLoad load) {
        load.stop();
        load.audit().requireLinearizable();
        print("  linearizable: %s", load.audit().summary());
    }

    static CountingLoad.Tally endStep(String name, CountingLoad load) throws InterruptedException {
        CountingLoad.Tally tally = load.endStep();
        print(
                "  %s: %d answers, %d failures, longest wait %d ms",
                name, tally.answered(), tally.failures().size(), tally.longest().toMillis());
        return tally;
    }

    static void requireNoFailure(CountingLoad.Tally step) {
        if (!step.failures().isEmpty()) {
            throw new AssertionError("a command has failed: " + step);
        }
    }

    private static void requireBalanced(Placement placement) {
        if (spread(placement, Placement.Member::copies) > 1 || spread(placement, Placement.Member::leaders) > 1) {
            throw new AssertionError("the shares differ by more than one: " + placement.nodes());
        }
    }

    private static int spread(Placement placement, ToIntFunction<Placement.Member> share) {
        IntSummaryStatistics shares = placement.nodes().stream().mapToInt(share).summaryStatistics();
        return shares.getMax() - shares.getMin();
    }
}

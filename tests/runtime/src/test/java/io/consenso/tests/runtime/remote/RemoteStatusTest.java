// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.remote;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.PeerId;
import io.consenso.client.Admin;
import io.consenso.client.Client;
import io.consenso.client.MemberStatus;
import io.consenso.runtime.ReplicaOptions;
import io.consenso.testkit.machine.RegisterMachine;
import io.consenso.testkit.simulation.SimulatedNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Tests what a client learns about the groups of a node, and about a process that cannot serve. */
class RemoteStatusTest extends RemoteTest {
    private CompletableFuture<SortedSet<String>> groups() {
        SimulatedNode process = node(REMOTE);
        if (process.incarnations() == 0) {
            process.start();
        }
        run(1);
        return process.call(() -> Client.groups(process.transport(), limits, process.host()));
    }

    @Test
    void aNodeListsTheGroupsThatServeClientsOverSeveralPages() {
        prepare(1, 1);
        List<String> served = new ArrayList<>(List.of(GROUP));
        for (int i = 100; i < 205; i++) {
            served.add("g" + i);
            cluster.furtherGroup("g" + i, engine(), _ -> new RegisterMachine()).options(options.build());
        }
        cluster.furtherGroup("hidden", engine(), _ -> new RegisterMachine()).options(ReplicaOptions.defaults());
        PeerId self = cluster.start().awaitLeader(SOON);

        assertThat(replica(self).node().groups()).hasSize(served.size() + 1).containsKey("hidden");
        assertThat(cluster.await(groups(), SOON)).containsExactlyElementsOf(served);

        node(self).run(replica(self)::close);
        run(100);
        assertThat(cluster.await(groups(), SOON)).containsExactlyElementsOf(served.subList(1, served.size()));
    }

    @Test
    void aNodeThatServesNoClientsListsNothing() {
        options.servesClients(false);
        start(1);

        assertThat(failureOf(groups())).hasMessageContaining("no node lists its groups");
    }

    @Test
    void aReadyMemberSaysWhatCommandsWaitFor() {
        PeerId leader = start(3);
        propose(leader, "first");
        others(leader).forEach(peer -> node(peer).disk().stall(SOON));
        var _ = send(leader, "second");
        run(1_200);

        assertThat(administer(admin -> admin.details(leader, SOON)).advice())
                .contains("commands wait for the acknowledgement of a quorum");
    }

    @Test
    void anEmptyProcessSaysWhatItWaitsFor() {
        prepare(1, 1);
        PeerId empty = cluster.peer(1);
        cluster.joining(List.of(empty)).start();
        run(100);
        replica(empty).advise(Optional.of("waits for an answer from [b]"));

        MemberStatus status = administer(Admin::status);

        assertThat(status.health().problem()).contains("not a member of the group; waits for an answer from [b]");
        assertThat(administer(admin -> admin.details(empty, SOON)).advice()).contains("waits for an answer from [b]");
    }
}

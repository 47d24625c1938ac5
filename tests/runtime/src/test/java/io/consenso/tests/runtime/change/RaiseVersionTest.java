// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.change;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.consenso.ConsensusException;
import io.consenso.PeerId;
import io.consenso.Version;
import io.consenso.forwarding.ForwardingTransport;
import io.consenso.runtime.ReplicaOptions;
import io.consenso.tests.runtime.change.Account.Build;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** With {@code autoRaiseVersion(false)}, the operator decides when the way back ends. */
class RaiseVersionTest extends BuildsTest {
    private static final int LIBRARY = ReplicaOptions.defaults().libraryVersion();

    private Version raise(PeerId at) {
        return cluster.await(node(at).call(() -> replica(at).admin().raiseVersion()), SOON);
    }

    private void assertVersion(int application) {
        run(3_000);
        assertThat(cluster.peersWithData())
                .extracting(peer -> cluster.status(peer).version())
                .containsOnly(new Version(LIBRARY, application));
    }

    @Test
    void theVersionWaitsSoThatTheFormerBuildStillStarts() {
        begin(3);
        options.autoRaiseVersion(false);
        cluster.peers().forEach(peer -> upgrade(peer, Build.FIRST, 2));
        add(cluster.peer(1), 100);
        assertVersion(1);

        options.autoRaiseVersion(true);
        cluster.peers().forEach(peer -> upgrade(peer, Build.FIRST, 1));
        assertAllServe(101);
    }

    @Test
    @Tag("slow")
    void oneFollowerHoldsASleepingGroupUntilTheCall() {

        beginWithWitness();
        options.autoRaiseVersion(false);
        upgrade(cluster.peer(1), Build.FIRST, 2);
        options.autoRaiseVersion(true);
        upgrade(cluster.peer(2), Build.FIRST, 2);
        lead(cluster.peer(2));
        run(600_000);
        assertVersion(1);

        assertThat(raise(cluster.peer(1))).isEqualTo(new Version(LIBRARY, 2));
        assertVersion(2);
        assertThat(raise(cluster.peer(2))).isEqualTo(new Version(LIBRARY, 2));
    }

    @Test
    void aRefusalNamesTheMembersAndHasNoLaterEffect() {
        options.autoRaiseVersion(false);
        begin(3);
        assertVersion(1);
        others(cluster.peer(1)).forEach(peer -> upgrade(peer, Build.FIRST, 2));
        lead(cluster.peer(1));
        run(500);
        simulation.network().isolate(cluster.peer(3));
        run(100);

        assertThatThrownBy(() -> raise(cluster.peer(2)))
                .isInstanceOf(ConsensusException.ChangeRefused.class)
                .hasMessageContainingAll("n1 only supports version 1", "n3 does not answer")
                .hasMessageNotContaining("n2");

        simulation.network().heal();
        upgrade(cluster.peer(1), Build.FIRST, 2);
        assertVersion(1);
    }

    @Test
    void onlyAnAdministratorRaisesTheVersion() {
        options.servesClients(true).autoRaiseVersion(false);
        begin(3);
        cluster.transport((_, inner) -> new ForwardingTransport(inner) {
            @Override
            public boolean mayAdminister(PeerId peer) {
                return false;
            }
        });
        cluster.peers().forEach(peer -> upgrade(peer, Build.FIRST, 2));
        var admin = openClient().admin();

        assertThatThrownBy(() -> cluster.await(node(REMOTE).call(admin::raiseVersion), SOON))
                .hasMessageContaining("certificate of an administrator");
        assertVersion(1);
    }

    @Test
    void aNewDiskDoesNotReplayTheOutcomesOfABuildThatWasTakenBack() {
        options.autoRaiseVersion(false);
        PeerId first = begin(3);
        cluster.peers().forEach(this::checkpoint);
        cluster.peers().forEach(peer -> upgrade(peer, Build.ADDS_36, 2));
        long balance = add(first, 100);
        run(1_000);
        cluster.peers().forEach(this::checkpoint);
        cluster.peers().forEach(peer -> upgrade(peer, Build.FIRST, 1));

        cluster.replaceDisk(first);
        run(10_000);
        assertAllServe(balance);
    }

    @Test
    void aFaultyMajorityDoesNotOutvoteTheOldBuild() {
        options.servesClients(true);
        PeerId old = begin(3);
        options.autoRaiseVersion(false);
        others(old).forEach(peer -> upgrade(peer, Build.ADDS_36, 2));
        lead(old);
        add(old, 100);
        run(10_000);
        assertThat(health(old).isLive()).isTrue();
        assertThat(others(old)).noneMatch(peer -> health(peer).isReady());

        restart(others(old), Build.FIRST, 1);
        assertAllServe(101);
        cluster.peers().forEach(peer -> upgrade(peer, Build.FIRST, 2));
        var admin = openClient().admin();
        cluster.await(node(REMOTE).call(admin::raiseVersion), SOON);
        cluster.replaceDisk(old);
        run(10_000);
        assertAllServe(101);
        assertVersion(2);
    }
}

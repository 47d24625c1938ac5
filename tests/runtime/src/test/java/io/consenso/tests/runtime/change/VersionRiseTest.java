// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.change;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Bytes;
import io.consenso.PeerId;
import io.consenso.engine.Engine;
import io.consenso.engine.EngineFactory;
import io.consenso.runtime.internal.wire.EntryCodec;
import io.consenso.spi.MalformedFrameException;
import io.consenso.testkit.engine.ForwardingEngine;
import io.consenso.tests.runtime.change.Account.Build;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A new version of the application begins the digest anew. That hides no difference, and ends no way back. */
class VersionRiseTest extends BuildsTest {
    private boolean losesIdleSeals;

    @Test
    void agreementAfterTheRiseDoesNotExcuseAnEarlierDifference() {
        PeerId leader = begin(3);
        add(leader, 100);
        cluster.peers().forEach(peer -> upgrade(peer, Build.FIRST, 2));
        assertAllServe(101);
        assertThat(versions()).containsOnly(2);

        restart(List.of(leader), Build.ADDS_36, 2);
        run(10_000);
        assertThat(cluster.halted()).containsOnlyKeys(leader);
        restart(List.of(leader), Build.FIRST, 2);
        assertAllServe(101);
    }

    @Test
    void theVersionWaitsUntilTheLastMemberHasReplayedItsLog() {
        PeerId last = begin(3);
        add(last, 100);
        run(200);
        for (PeerId peer : others(last)) {
            checkpoint(peer);
            upgrade(peer, Build.ADDS_36, 2);
        }
        lead(others(last).getFirst());
        restart(List.of(last), Build.ADDS_36, 2);
        run(10_000);
        assertThat(cluster.halted()).containsOnlyKeys(last);

        restart(cluster.peers(), Build.FIRST, 1);
        assertAllServe(101);
    }

    @Test
    void anAcceptedOutcomeIsSealedBeforeTheRise() {
        add(begin(3), 100);
        run(200);
        options.haltOnDivergence(false);
        restart(cluster.peers(), Build.ADDS_36, 2);
        assertAllServe(37);
        assertThat(versions()).containsOnly(2);

        options.haltOnDivergence(true);
        restart(cluster.peers(), Build.ADDS_36, 2);
        assertAllServe(37);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anOutcomeWhoseSealIsLostBeforeTheRiseIsStillSealed(boolean isAlsoLostAfterIt) {
        PeerId leader = begin(3);
        PeerId last = others(leader).getFirst();
        others(last).forEach(peer -> upgrade(peer, Build.FIRST, 2));
        lead(leader);
        losesIdleSeals = true;
        add(leader, 100);
        run(200);
        upgrade(last, Build.FIRST, 2);
        runUntil(() -> cluster.status(leader).version().application() == 2);
        run(isAlsoLostAfterIt ? 200 : 0);
        add(leader, 1);
        add(leader, 1);
        losesIdleSeals = false;
        run(200);

        restart(cluster.peers(), Build.WRITES_OTHER_ROW, 2);
        run(10_000);
        assertThat(cluster.halted()).hasSize(3);
    }

    @Override
    public EngineFactory<?> engine() {
        return losing(super.engine());
    }

    /** To the runtime, an entry with only a seal that the engine drops is like one that it refuses. */
    private <M> EngineFactory<M> losing(EngineFactory<M> factory) {
        return ForwardingEngine.around(factory, (_, engine) -> new ForwardingEngine<M>(engine) {
            @Override
            public void propose(List<Engine.Proposal> proposals) {
                if (!losesIdleSeals || !isOnlySeal(proposals.getFirst().payload())) {
                    super.propose(proposals);
                }
            }
        });
    }

    private static boolean isOnlySeal(Bytes payload) {
        try {
            EntryCodec.Batch batch = EntryCodec.decode(payload);
            return batch.blocks().isEmpty() && !batch.seal().isEmpty();
        } catch (MalformedFrameException e) {
            throw new AssertionError(e);
        }
    }

    private List<Integer> versions() {
        return cluster.peers().stream()
                .map(peer -> cluster.status(peer).version().application())
                .toList();
    }
}

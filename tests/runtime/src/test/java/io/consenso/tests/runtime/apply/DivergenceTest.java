// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.apply;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Divergence;
import io.consenso.PeerId;
import io.consenso.client.Client;
import io.consenso.client.StateDigest;
import io.consenso.runtime.ReplicaListener;
import io.consenso.runtime.internal.wire.Envelope;
import io.consenso.testkit.simulation.FrameFilter;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DivergenceTest extends NotesTest {
    private final Map<PeerId, List<Divergence>> told = new HashMap<>();

    private String replySuffix = "";

    @Override
    public Notes machine(PeerId peer) {
        Notes notes = new Notes();
        notes.replySuffix = replySuffix;
        return notes;
    }

    private PeerId startListening(int size) {
        prepare(size, 1);
        cluster.listener(peer -> new ReplicaListener() {
                    @Override
                    public void onDivergence(Divergence divergence) {
                        told.computeIfAbsent(peer, _ -> new ArrayList<>()).add(divergence);
                    }
                })
                .start();
        PeerId leader = cluster.awaitLeader(SOON);
        note(leader, 0, 20);
        run(1_500);
        return leader;
    }

    /** Lets the next reply of this member differ. Returns the entry of that reply. */
    private long corrupt(PeerId odd, PeerId leader) {
        cluster.machine(odd).notes.removeFirst();
        execute(leader, "size");
        long index = cluster.status(leader).appliedIndex();
        note(odd.equals(leader) ? others(odd).getFirst() : leader, 20, 60);
        run(3_000);
        return index;
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theOddReplicaIsNamedWithItsFirstWrongEntryAndHalts(boolean isLeader) {
        PeerId leader = startListening(3);
        PeerId odd = isLeader ? leader : others(leader).getFirst();
        Divergence expected = new Divergence(odd, corrupt(odd, leader), true, true, false);
        assertThat(cluster.halted()).containsOnlyKeys(odd);
        assertThat(cluster.halted().get(odd)).hasMessageContaining(expected.toString());
        for (PeerId peer : cluster.peers()) {
            assertThat(told.get(peer)).as("%s", peer).containsExactly(expected);
        }
        PeerId other = others(odd).getFirst();
        Client client = client();
        assertThat(cluster.await(node(REMOTE).call(() -> client.admin().divergences(other)), SOON))
                .containsExactly(expected);
    }

    @Test
    void aRebuiltReplicaIsNoLongerNamed() {
        PeerId leader = startListening(3);
        PeerId odd = others(leader).getFirst();
        corrupt(odd, leader);
        cluster.loseDisk(odd);
        run(1_000);
        cluster.await(cluster.replaceStorage(leader, odd), SOON);
        for (int second = 0; second < 12; second++) {
            execute(leader, "size");
            run(1_000);
        }
        for (PeerId peer : cluster.peers()) {
            assertThat(cluster.status(peer).fault()).isEmpty();
            assertThat(replica(peer).divergences()).isEmpty();
        }
    }

    @Test
    void aRestartFromAWrongSnapshotDoesNotHideTheDifference() {
        options.haltOnDivergence(false);
        PeerId leader = startListening(3);
        PeerId odd = others(leader).getFirst();
        corrupt(odd, leader);
        assertThat(cluster.halted()).isEmpty();
        checkpoint(odd);
        cluster.crash(odd);
        cluster.restart(odd);
        run(4_000);
        assertThat(replica(odd).divergences())
                .singleElement()
                .matches(found -> found.replica().equals(odd) && found.isOutvoted());
    }

    @Test
    void withoutAMajorityNobodyHalts() {
        PeerId leader = startListening(3);
        PeerId odd = others(leader).get(0);
        cluster.crash(others(leader).get(1));
        long index = corrupt(odd, leader);
        assertThat(cluster.halted()).isEmpty();
        assertThat(replica(leader).divergences()).containsExactly(new Divergence(odd, index, true, false, false));

        cluster.restart(others(leader).get(1));
        runUntil(() -> cluster.isHalted(odd));
        run(3_000);
        assertThat(cluster.halted()).containsOnlyKeys(odd);
    }

    private List<StateDigest> check() {
        Client client = client();
        long index = cluster.await(node(REMOTE).call(() -> client.admin().check()), SOON);
        run(2_000);
        return cluster.peers().stream()
                .map(peer ->
                        cluster.await(node(REMOTE).call(() -> client.admin().checked(peer, index)), SOON))
                .toList();
    }

    @Test
    void aCheckFindsADifferenceThatNoReplyShows() {
        PeerId leader = startListening(3);
        List<StateDigest> equal = check();
        assertThat(equal)
                .containsOnly(equal.getFirst())
                .allMatch(digest -> digest.value().isPresent());
        PeerId odd = others(leader).getFirst();
        cluster.machine(odd).notes.set(0, "other@1");
        note(leader, 20, 25);
        run(2_000);
        assertThat(told).isEmpty();

        assertThat(new HashSet<>(check()))
                .hasSize(2)
                .allMatch(digest -> digest.value().isPresent());
        assertThat(cluster.halted()).containsOnlyKeys(odd);
        assertThat(replica(leader).divergences())
                .singleElement()
                .matches(found -> found.replica().equals(odd) && found.isOfState());
    }

    @Test
    void anErrorOfTheSnapshotFailsOnlyTheCheck() {
        PeerId leader = startListening(3);
        cluster.peers()
                .forEach(peer -> cluster.machine(peer).onSnapshot = () -> {
                    throw new OutOfMemoryError("expected by the test");
                });

        assertThat(check()).allMatch(digest -> digest.problem().isPresent());
        assertThat(cluster.halted()).isEmpty();
        note(leader, 20, 21);
    }

    @Test
    void aMemberWhoseSnapshotIsAtTheEntryOfACheckSaysSo() {
        PeerId leader = startListening(3);
        PeerId follower = others(leader).getFirst();
        check();
        long index = checkpoint(follower).index();
        cluster.crash(follower);
        cluster.restart(follower);
        run(2_000);

        Client client = client();
        assertThat(cluster.await(node(REMOTE).call(() -> client.admin().checked(follower, index)), SOON)
                        .problem())
                .isPresent();
    }

    @Test
    void aCancelledCheckHasNoDigestAlthoughTheStateIgnoresErrors() {
        options.trailingEntries(0);
        PeerId leader = startListening(3);
        PeerId slow = others(leader).getFirst();
        for (PeerId peer : cluster.peers()) {
            cluster.machine(peer).viewWriter = Optional.of(out -> {
                node(peer).takes(Duration.ofSeconds(peer.equals(slow) ? 10 : 0));
                new PrintStream(out, false, StandardCharsets.UTF_8).writeBytes(new byte[10_000]);
            });
        }
        check();
        simulation.network().isolate(slow);
        note(leader, 20, 22);
        others(slow).forEach(this::checkpoint);
        simulation.network().heal();
        run(15_000);

        assertThat(cluster.machine(slow).restores).isEqualTo(1);
        assertThat(told).isEmpty();
    }

    @Test
    void aWitnessCausesNoSearch() {
        prepare(3, 1);
        cluster.witnesses(cluster.peer(3)).start();
        cluster.awaitLeader(SOON);
        List<PeerId> reporters = new ArrayList<>();
        simulation.network().filter((from, _, _, frame) -> {
            if (Envelope.Kind.DIGESTS.isOf(frame)) {
                reporters.add(from);
            }
            return FrameFilter.Verdict.DELIVER;
        });
        for (int second = 0; second < 4; second++) {
            note(cluster.peer(1), 0, 3);
            run(1_000);
        }

        assertThat(reporters).isEmpty();
    }

    @Test
    void aHigherVersionOfTheApplicationEndsTheDifferenceThatItsNewRepliesHaveCaused() {
        options.haltOnDivergence(false);
        startListening(3);
        cluster.options(options.version(2).build());
        replySuffix = " notes";
        for (PeerId peer : cluster.peers()) {
            checkpoint(peer);
            cluster.crash(peer);
            cluster.restart(peer);
            run(3_000);
            note(peer, 0, 3);
        }
        for (int second = 0; second < 12; second++) {
            note(cluster.peer(1), 0, 1);
            run(1_000);
        }

        assertThat(told).isNotEmpty();
        assertThat(cluster.peers())
                .allSatisfy(peer -> assertThat(replica(peer).divergences()).isEmpty());
    }
}

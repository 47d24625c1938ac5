// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab.pictures;

import io.consenso.Bytes;
import io.consenso.PeerId;
import io.consenso.paxos.Paxos;
import io.consenso.paxos.PaxosOptions;
import io.consenso.testkit.simulation.SimulatedNetwork;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** The pictures of docs/algorithms/paxos-in-pictures.md. */
final class PaxosPictures {
    private static final DrawnEngine PAXOS = new DrawnEngine(Paxos.engine(), PaxosPictures::ballot);
    private static final DrawnEngine SMALL_ALPHA =
            new DrawnEngine(Paxos.engine(PaxosOptions.builder().slotsMax(2).build()), PaxosPictures::ballot);
    private static final String[] HIDDEN = {
        "Clock",
        "Heartbeat",
        "HeartbeatReply",
        "Hello",
        "HelloConfirmed",
        "ReadIndexRequest",
        "ReadIndexReply",
        "ReadIndexRefused"
    };

    private PaxosPictures() {}

    static List<Picture> all() {
        return List.of(phase1(), phase2(), request(), majority(), refused(), duel(), takeOver(), transfer(), members());
    }

    /** Returns the round and the member of a ballot, in the engine's own format. */
    private static String ballot(long ballot) {
        return (ballot >>> 24) + "." + (ballot >>> 14 & 1023);
    }

    private static Picture phase1() {
        return Scene.play(PAXOS, 3, scene -> {
            scene.cluster().start();
            scene.untilSent("Poll").begin();
            scene.expect(scene.awaitLeader().equals(scene.peer(2)));
            return scene.pass(Duration.ofMillis(5)).draw("paxos-phase-1", "Paxos: phase 1", HIDDEN);
        });
    }

    private static Picture phase2() {
        return Scene.play(PAXOS, 3, scene -> {
            scene.ledBy(2).begin().serve("client", scene.peer(2), 1).awaitConverged();
            return scene.draw("paxos-phase-2", "Paxos: phase 2", HIDDEN);
        });
    }

    private static Picture request() {
        return Scene.play(PAXOS, 3, scene -> {
            scene.ledBy(2).begin().serve("client", scene.peer(1), 1).awaitConverged();
            return scene.draw("paxos-phase-0", "Paxos: phase 0", HIDDEN);
        });
    }

    private static Picture majority() {
        return Scene.play(PAXOS, 5, scene -> {
            scene.ledBy(2).begin().pass(Duration.ofMillis(1));
            scene.cluster().crash(scene.peer(4));
            scene.cluster().crash(scene.peer(5));
            scene.pass(Duration.ofMillis(1)).serve("client", scene.peer(2), 1).pass(Duration.ofMillis(4));
            return scene.draw("paxos-three-of-five", "Paxos: three of five", HIDDEN);
        });
    }

    private static Picture refused() {
        return Scene.play(PAXOS, 3, scene -> {
            PeerId refused = scene.peer(1);
            SimulatedNetwork network = scene.simulation().network();
            scene.ledBy(1);
            network.isolate(refused);
            // Peers that notice a closed connection elect a new leader sooner.
            network.reset(refused, scene.peer(2));
            network.reset(refused, scene.peer(3));
            scene.until(() -> scene.leads(2) || scene.leads(3)).expect(scene.leads(2) && scene.leads(1));
            scene.pass(Duration.ofMillis(20)).begin();
            network.heal();
            scene.serve("client", refused, 1).pass(Duration.ofMillis(4));
            return scene.draw("paxos-refused", "Paxos: a refused proposal", HIDDEN);
        });
    }

    private static Picture duel() {
        return Scene.play(PAXOS, 3, scene -> {
            scene.cluster().start();
            // Forming the group needs all links.
            scene.pass(Duration.ofMillis(50)).simulation().network().cut(scene.peer(1), scene.peer(3));
            scene.cluster().crash(scene.peer(2));
            scene.pass(Duration.ofMillis(2_500)).cluster().restart(scene.peer(2));
            scene.untilSent("Prepare").begin(Duration.ofMillis(7));
            scene.expect(scene.cluster().status(scene.peer(1)).epoch() == 0);
            CompletableFuture<Bytes> answer = scene.ask("client", scene.peer(2), 1);
            scene.pass(Duration.ofMillis(10)).expect(scene.sent("Nack") > 0 && scene.sent("Promise") > 1);
            scene.await(answer).expect(scene.sent("Nack") > 1);
            scene.expect(scene.cluster().leader().equals(Optional.of(scene.peer(1))));
            scene.untilSent("LearnReply").pass(Duration.ofMillis(2));
            return scene.draw("paxos-duel", "Paxos: a duel", HIDDEN);
        });
    }

    private static Picture takeOver() {
        return Scene.play(PAXOS, 3, scene -> {
            PeerId first = scene.peer(1);
            SimulatedNetwork network = scene.simulation().network();
            scene.ledBy(1).begin();
            network.cutOneWay(first, scene.peer(3));
            CompletableFuture<Bytes> answered = scene.ask("client 1", first, 1);
            scene.pass(Duration.ofNanos(1_500_000));
            network.cutOneWay(first, scene.peer(2));
            scene.askInVain("client 2", first, 2).pass(Duration.ofNanos(700_000));
            network.healOneWay(first, scene.peer(2));
            scene.askInVain("client 3", first, 3)
                    .pass(Duration.ofNanos(1_900_000))
                    .expect(answered.isDone() && scene.sent("Chosen") == 0);
            network.heal();
            scene.cluster().crash(first);
            scene.expect(scene.awaitLeader().equals(scene.peer(3)));
            scene.until(() -> scene.sent("Chosen") > 0).pass(Duration.ofMillis(2));
            return scene.draw("paxos-take-over", "Paxos: a take-over with holes", HIDDEN);
        });
    }

    private static Picture transfer() {
        return Scene.play(PAXOS, 3, scene -> {
            scene.ledBy(1).begin();
            CompletableFuture<Void> moved = scene.cluster().transferLeadership(scene.peer(1), scene.peer(2));
            scene.pass(Duration.ofNanos(500_000)).serve("client", scene.peer(1), 1);
            scene.expect(moved.isDone() && scene.leads(2)).awaitConverged().pass(Duration.ofMillis(1));
            return scene.draw("paxos-transfer", "Paxos: the leader hands over", HIDDEN);
        });
    }

    private static Picture members() {
        return Scene.play(SMALL_ALPHA, 4, scene -> {
            scene.ledByWithNewReplica(1).begin().replace(1, 3, 4).pass(Duration.ofMillis(3));
            return scene.draw("paxos-members", "Paxos: n4 replaces n3", HIDDEN);
        });
    }
}

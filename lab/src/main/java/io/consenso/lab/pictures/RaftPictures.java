// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab.pictures;

import io.consenso.Bytes;
import io.consenso.PeerId;
import io.consenso.raft.Raft;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** The pictures of docs/algorithms/raft-in-pictures.md. */
final class RaftPictures {
    private static final DrawnEngine RAFT = new DrawnEngine(Raft.engine(), Long::toString);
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

    private RaftPictures() {}

    static List<Picture> all() {
        return List.of(election(), replication(), request(), majority(), failOver(), deposed(), transfer(), members());
    }

    private static Picture election() {
        return Scene.play(RAFT, 3, scene -> {
            scene.cluster().start();
            scene.untilSent("RequestPreVote").begin();
            scene.expect(scene.awaitLeader().equals(scene.peer(2)));
            scene.until(() -> scene.cluster().peers().stream()
                    .allMatch(peer -> scene.cluster().status(peer).commitIndex() == 1));
            return scene.draw("raft-election", "Raft: an election", HIDDEN);
        });
    }

    private static Picture replication() {
        return Scene.play(RAFT, 3, scene -> {
            scene.ledBy(2).begin().serve("client", scene.peer(2), 1).awaitConverged();
            return scene.draw("raft-replication", "Raft: a command", HIDDEN);
        });
    }

    private static Picture request() {
        return Scene.play(RAFT, 3, scene -> {
            scene.ledBy(2).begin().serve("client", scene.peer(1), 1).awaitConverged();
            return scene.draw("raft-request", "Raft: a command that a follower forwards", HIDDEN);
        });
    }

    private static Picture majority() {
        return Scene.play(RAFT, 3, scene -> {
            scene.ledBy(2).begin();
            scene.simulation().network().isolate(scene.peer(3));
            scene.serve("client", scene.peer(2), 1).pass(Duration.ofMillis(20));
            scene.simulation().network().heal();
            scene.awaitConverged().pass(Duration.ofMillis(2));
            return scene.draw("raft-commit", "Raft: a majority is enough", HIDDEN);
        });
    }

    private static Picture failOver() {
        return Scene.play(RAFT, 3, scene -> {
            scene.ledBy(1).begin().pass(Duration.ofMillis(1));
            scene.cluster().crash(scene.peer(1));
            PeerId leader = scene.awaitLeader();
            scene.expect(leader.equals(scene.peer(3)) && scene.sent("RequestPreVote") == 2);
            scene.serve("client", leader, 1).pass(Duration.ofMillis(2));
            return scene.draw("raft-fail-over", "Raft: the leader crashes", HIDDEN);
        });
    }

    private static Picture deposed() {
        return Scene.play(RAFT, 3, scene -> {
            PeerId deposed = scene.peer(1);
            PeerId next = scene.peer(3);
            scene.ledBy(1).begin();
            scene.simulation().network().isolate(deposed);
            CompletableFuture<Bytes> late = scene.ask("client 1", deposed, 1);
            scene.until(() -> scene.cluster()
                    .leader()
                    .filter(peer -> !peer.equals(deposed))
                    .isPresent());
            scene.expect(scene.awaitLeader().equals(next));
            scene.serve("client 2", next, 2).pass(Duration.ofMillis(20));
            scene.simulation().network().heal();
            scene.await(late).awaitConverged().pass(Duration.ofMillis(1));
            return scene.draw("raft-deposed-leader", "Raft: a deposed leader", HIDDEN);
        });
    }

    private static Picture transfer() {
        return Scene.play(RAFT, 3, scene -> {
            scene.ledBy(1).begin();
            CompletableFuture<Void> moved = scene.cluster().transferLeadership(scene.peer(1), scene.peer(2));
            scene.pass(Duration.ofNanos(500_000)).serve("client", scene.peer(1), 1);
            scene.expect(moved.isDone() && scene.leads(2)).awaitConverged().pass(Duration.ofMillis(1));
            return scene.draw("raft-transfer", "Raft: the leader hands over", HIDDEN);
        });
    }

    private static Picture members() {
        return Scene.play(RAFT, 4, scene -> {
            scene.ledByWithNewReplica(1).begin().replace(1, 3, 4).pass(Duration.ofMillis(3));
            return scene.draw("raft-members", "Raft: n4 replaces n3", HIDDEN);
        });
    }
}

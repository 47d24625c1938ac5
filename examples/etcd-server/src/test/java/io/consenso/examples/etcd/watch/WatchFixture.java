// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.etcd.watch;

import static io.consenso.examples.etcd.trial.Calls.range;

import com.google.protobuf.Message;
import io.consenso.PeerId;
import io.consenso.examples.Protocol;
import io.consenso.examples.etcd.trial.SimulatedEtcd;
import io.consenso.examples.etcd.trial.WatchClient;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;

/**
 * Simulated members for a test of watches. No timer wakes them, so a lost wake-up fails the test. The client compares each
 * response with a model, as in the trial.
 */
abstract class WatchFixture {
    /** The stream is full after each response. */
    static final int ONE_RESPONSE = 1;

    /** The default of gRPC. */
    static final int WINDOW = 32 << 10;

    static final Duration A_WHILE = Duration.ofMillis(200);

    SimulatedEtcd etcd;
    PeerId leader;
    PeerId follower;

    /** Starts members that keep no log behind a snapshot. */
    void start(int size) {
        etcd = new SimulatedEtcd(Protocol.RAFT, 1, size).start(options -> options.trailingEntries(0));
        leader = etcd.cluster.awaitLeader(Duration.ofSeconds(10));
        follower = etcd.cluster.peer(leader.equals(etcd.cluster.peer(1)) ? size : 1);
        etcd.cluster.peers().forEach(peer -> etcd.call(peer, range("a", 0)));
    }

    @AfterEach
    void close() {
        etcd.close();
    }

    /** Returns the revision after the request. */
    long call(Message request) {
        return etcd.call(leader, request);
    }

    WatchClient client(PeerId member, int windowBytes) {
        return new WatchClient(etcd, "client", windowBytes).connect(member);
    }

    void idle() {
        etcd.pass(A_WHILE);
    }

    static String kibibytes(int count) {
        return "x".repeat(count << 10);
    }
}

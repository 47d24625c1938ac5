// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.files;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Bytes;
import io.consenso.Codec;
import io.consenso.CommandContext;
import io.consenso.ConsensusException.Rejected;
import io.consenso.PeerId;
import io.consenso.Schema;
import io.consenso.storage.rocksdb.state.RocksStateMachine;
import io.consenso.storage.rocksdb.state.Table;
import io.consenso.storage.rocksdb.state.Tables;
import io.consenso.tests.runtime.fixture.ClusterTest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests idempotency keys in a group. */
class KeyedGroupTest extends ClusterTest<KeyedGroupTest.Till> {
    private static final Table<String, Long> BALANCE = Table.of("balance", String.class, Codec.LONG);

    private final List<Till> created = new ArrayList<>();

    /** These members have a build that remembers no overdraft. */
    private final Set<PeerId> forgetful = new HashSet<>();

    /** A command is a key and an amount. Each one also pays a bonus of 1,000 after a second. */
    final class Till extends RocksStateMachine<String, Bytes, Long, Bytes> {
        private final PeerId peer;

        Till(PeerId peer) {
            super(Schema.of(Codec.UTF8, Codec.LONG), BALANCE);
            this.peer = peer;
        }

        @Override
        protected Optional<String> idempotencyKey(String command, int version) {
            return Optional.of(command.split(" ", -1)[0]);
        }

        @Override
        protected Duration idempotencyKeyRetention(int version) {
            return Duration.ofMinutes(10);
        }

        @Override
        protected Long apply(String command, Tables tables, CommandContext<String, Bytes> context) {
            long balance = tables.get(BALANCE, "").orElse(0L) + Long.parseLong(command.split(" ", -1)[1]);
            if (balance < 0) {
                throw new Rejected(forgetful.contains(peer) ? "TOO_EARLY" : "OVERDRAFT", "says " + peer);
            } else if (!command.startsWith("bonus")) {
                context.schedule("after " + context.command().index(), context.timeMillis() + 1_000, "bonus 1000");
            }
            tables.put(BALANCE, "", balance);
            return balance;
        }
    }

    KeyedGroupTest() {
        options.trailingEntries(0);
    }

    @Override
    public Till machine(PeerId peer) {
        var till = new Till(peer);
        created.add(till);
        return till;
    }

    @Override
    public void forget() {}

    @AfterEach
    void closeMachines() {
        created.forEach(Till::close);
    }

    private String outcome(PeerId peer, String command) {
        return cluster.await(
                send(peer, command)
                        .handle((reply, failure) -> failure instanceof Rejected rejected
                                ? rejected.code().orElseThrow()
                                : String.valueOf(reply.toLong())),
                SOON);
    }

    @Test
    void everyMemberGivesTheFirstOutcomeAfterAFetchAndARestart() {
        PeerId leader = start(3, 1);
        PeerId behind = others(leader).getFirst();
        node(behind).kill();
        assertThat(outcome(leader, "declined -5")).isEqualTo("OVERDRAFT");
        assertThat(outcome(leader, "paid 7")).isEqualTo("7");
        others(behind).forEach(this::checkpoint);
        cluster.restart(behind);
        cluster.awaitConverged(SOON);
        node(leader).kill();
        cluster.restart(leader);
        cluster.awaitLeader(SOON);

        for (PeerId peer : cluster.peers()) {
            assertThat(outcome(peer, "declined -5")).isEqualTo("OVERDRAFT");
            assertThat(outcome(peer, "paid 7")).isEqualTo("7");
            assertThat(outcome(peer, "paid 8")).isEqualTo("IDEMPOTENCY_KEY_REUSED");
        }
        run(Duration.ofMinutes(10).toMillis());
        assertThat(outcome(behind, "declined -5")).as("with one bonus").isEqualTo("1002");
        run(1_000);
        assertThat(cluster.halted()).isEmpty();
    }

    @Test
    void aMemberThatHasNotRememberedARejectionIsFoundAtThatCommand() {
        PeerId leader = start(3, 1);
        PeerId odd = others(leader).getFirst();
        forgetful.add(odd);

        assertThat(outcome(leader, "declined -5")).isEqualTo("OVERDRAFT");
        run(1_000);

        assertThat(cluster.halted()).containsOnlyKeys(odd);
        assertThat(cluster.status(odd).fault().orElseThrow()).hasMessageContaining("declined -5");
    }
}

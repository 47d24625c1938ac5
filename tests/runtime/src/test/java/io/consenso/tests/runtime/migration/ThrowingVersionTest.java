// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.migration;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Bytes;
import io.consenso.Codec;
import io.consenso.CommandContext;
import io.consenso.PeerId;
import io.consenso.Schema;
import io.consenso.Version;
import io.consenso.storage.rocksdb.state.RocksStateMachine;
import io.consenso.storage.rocksdb.state.Table;
import io.consenso.storage.rocksdb.state.Tables;
import io.consenso.tests.runtime.fixture.ClusterTest;
import java.util.ArrayList;
import java.util.List;
import java.util.NoSuchElementException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests when an exception of {@code versionRaised} halts a replica, and when it is only logged. */
class ThrowingVersionTest extends ClusterTest<ThrowingVersionTest.Orders> {
    private static final Table<String, String> ROWS = Table.of("rows", Codec.UTF8, Codec.UTF8);

    private final List<Orders> created = new ArrayList<>();

    /** Replies with the version of its tables, and with what the failed conversion has left. */
    static final class Orders extends RocksStateMachine<String, Bytes, String, Bytes> {
        Orders() {
            super(Schema.of(Codec.UTF8, Codec.UTF8), ROWS);
        }

        @Override
        protected void versionRaised(int raised, Tables tables) {
            tables.put(ROWS, "converted", "half");
            throw new NoSuchElementException("no order");
        }

        @Override
        protected String apply(String command, Tables tables, CommandContext<String, Bytes> context) {
            tables.put(ROWS, "last", command);
            return tables.version() + " " + tables.get(ROWS, "converted").orElse("undone");
        }
    }

    @Override
    public Orders machine(PeerId peer) {
        Orders orders = new Orders();
        created.add(orders);
        return orders;
    }

    @Override
    public void forget() {}

    @AfterEach
    void closeMachines() {
        created.forEach(Orders::close);
    }

    private String order(PeerId peer) {
        return cluster.await(send(peer, "order"), SOON).toUtf8();
    }

    private void restartAll() {
        cluster.options(options.build());
        cluster.peers().forEach(cluster::crash);
        cluster.peers().forEach(cluster::restart);
        run(5_000);
    }

    private void assertAllServe(Version version) {
        assertThat(cluster.halted()).isEmpty();
        for (PeerId peer : cluster.peers()) {
            assertThat(cluster.status(peer).version()).isEqualTo(version);
            assertThat(order(peer)).isEqualTo("2 undone");
            assertThat(cluster.replica(peer).orElseThrow().divergences()).isEmpty();
        }
    }

    @Test
    void aNewGroupGoesOn() {
        options.version(2);
        start(3, 1);
        run(1_000);
        Version newest = new Version(options.build().libraryVersion(), 2);
        assertAllServe(newest);
        restartAll();
        assertAllServe(newest);
    }

    @Test
    void aStateFromASnapshotIsNotEmpty() {
        PeerId only = start(1, 1);
        order(only);
        checkpoint(only);
        options.version(2);
        restartAll();

        assertThat(cluster.halted().get(only)).hasMessageContaining("version 2 does not take effect");
    }
}

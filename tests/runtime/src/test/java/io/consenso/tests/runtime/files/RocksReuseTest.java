// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.files;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.consenso.Bytes;
import io.consenso.Codec;
import io.consenso.CommandContext;
import io.consenso.PeerId;
import io.consenso.Schema;
import io.consenso.runtime.Node;
import io.consenso.runtime.Replica;
import io.consenso.storage.rocksdb.state.RocksStateMachine;
import io.consenso.storage.rocksdb.state.Table;
import io.consenso.storage.rocksdb.state.Tables;
import io.consenso.tests.runtime.fixture.ClusterTest;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests an application that passes one {@link RocksStateMachine} to more than one replica. */
class RocksReuseTest extends ClusterTest<RocksReuseTest.Text> {
    private final Text text = new Text();

    /** Appends each command and each new version to one row, and replies with that row. */
    static final class Text extends RocksStateMachine<String, Bytes, String, Bytes> {
        private static final Table<String, String> ROW = Table.of("row", Codec.UTF8, Codec.UTF8);

        Text() {
            super(Schema.of(Codec.UTF8, Codec.UTF8), ROW);
        }

        @Override
        protected String apply(String part, Tables tables, CommandContext<String, Bytes> context) {
            context.emit(Bytes.EMPTY);
            return append(part, tables);
        }

        @Override
        protected void versionRaised(int raised, Tables tables) {
            append(String.valueOf(raised), tables);
        }

        private static String append(String part, Tables tables) {
            String longer = tables.get(ROW, "").orElse("") + part;
            tables.put(ROW, "", longer);
            return longer;
        }

        @Override
        public int directoriesFrom() {
            return 2;
        }
    }

    @Override
    public Text machine(PeerId peer) {
        return text;
    }

    @Override
    public void forget() {}

    @AfterEach
    void closeMachine() {
        text.close();
    }

    private String append(PeerId peer, String part) {
        return cluster.await(send(peer, part), SOON).toUtf8();
    }

    private void restart(PeerId peer) {
        node(peer).run(cluster.replica(peer).orElseThrow()::close);
        run(1_000);
        node(peer).kill();
        cluster.restart(peer);
        cluster.awaitLeader(SOON);
    }

    @Test
    void aLaterReplicaDoesNotInheritTheVersion() {
        PeerId only = start(1, 1);
        append(only, "a");
        checkpoint(only);
        cluster.options(options.version(2).build());
        restart(only);
        runUntil(() -> cluster.status(only).version().application() == 2);
        assertThat(append(only, "b")).isEqualTo("a2b");

        restart(only);

        assertThat(append(only, "c")).isEqualTo("a2bc");
    }

    @Test
    void aSecondReplicaIsRefusedAndTheFirstOneKeepsItsState() {
        PeerId only = start(1, 1);
        append(only, "a");
        Node shared = cluster.replica(only).orElseThrow().node();
        Replica.Builder second = shared.replica("second").engine(engine()).stateMachine(text);
        second.voters(cluster.peers());

        var refusal = node(only).call(() -> completedFuture(catchThrowable(second::start)));
        run(1_000);

        assertThat(append(only, "b")).isEqualTo("ab");
        assertThat(refusal.join()).hasMessageContaining("another replica");
    }
}

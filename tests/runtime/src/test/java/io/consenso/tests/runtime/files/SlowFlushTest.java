// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.files;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Bytes;
import io.consenso.Codec;
import io.consenso.CommandContext;
import io.consenso.PeerId;
import io.consenso.Schema;
import io.consenso.StateMachine;
import io.consenso.storage.rocksdb.state.RocksStateMachine;
import io.consenso.storage.rocksdb.state.Table;
import io.consenso.storage.rocksdb.state.Tables;
import io.consenso.testkit.simulation.ForwardingHost;
import io.consenso.tests.runtime.fixture.ClusterTest;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.rocksdb.AbstractEventListener;
import org.rocksdb.DBOptions;
import org.rocksdb.FlushJobInfo;
import org.rocksdb.RocksDB;

/** A capture waits for the flush that has prepared it, and commands wait for the capture. So it should not begin too early. */
@Tag("process")
class SlowFlushTest extends ClusterTest<StateMachine> {
    private static final Table<String, Bytes> ROWS = Table.of("rows", Codec.UTF8, Codec.BYTES);

    /** Flushes hang until this is complete. It is false if that was not the work of the test. */
    private final CompletableFuture<Boolean> release = new CompletableFuture<>();

    private final class SlowFlushes extends RocksStateMachine<String, Bytes, String, Bytes> {
        SlowFlushes() {
            super(Schema.of(Codec.UTF8, Codec.UTF8), ROWS);
        }

        @Override
        protected String apply(String key, Tables tables, CommandContext<String, Bytes> context) {
            tables.put(ROWS, key, Bytes.wrap(new byte[key.equals("large") ? 5 << 20 : 1]));
            return key;
        }

        @Override
        protected void tuneDatabase(DBOptions options) {
            options.setListeners(List.of(
                    new AbstractEventListener(AbstractEventListener.EnabledEventCallback.ON_FLUSH_BEGIN) {
                        @Override
                        public void onFlushBegin(RocksDB db, FlushJobInfo job) {
                            var _ = release.completeOnTimeout(false, 5, TimeUnit.SECONDS)
                                    .join();
                        }
                    }));
        }
    }

    @Override
    public StateMachine machine(PeerId peer) {
        return new SlowFlushes();
    }

    @Override
    public void forget() {}

    /** On the host of the simulator itself, a replica never asks the real disk. */
    @Override
    public void prepare(int size, long seed) {
        super.prepare(size, seed);
        cluster.host((_, host) -> new ForwardingHost(host) {});
    }

    @Test
    void commandsGoOnWhileTheFlushRuns() {
        PeerId only = start(1, 1);
        cluster.await(send(only, "large"), SOON);

        var snapshot = cluster.checkpoint(only);
        run(1_000);
        cluster.await(send(only, "small"), SOON);

        assertThat(snapshot).isNotDone();
        assertThat(release.complete(true)).isTrue();
        cluster.await(snapshot, SOON);
    }

    @Test
    void aFlushThatHangsDelaysTheCaptureOnlyForAWhile() {
        PeerId only = start(1, 1);
        cluster.await(send(only, "large"), SOON);

        var snapshot = cluster.checkpoint(only);
        run(2_000);

        assertThat(release).isCompletedWithValue(false);
        cluster.await(snapshot, SOON);
    }
}

// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.effects;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Bytes;
import io.consenso.Codec;
import io.consenso.Command;
import io.consenso.CommandContext;
import io.consenso.EventPosition;
import io.consenso.PeerId;
import io.consenso.StateMachine;
import io.consenso.forwarding.ForwardingState;
import io.consenso.storage.rocksdb.state.RocksStateMachine;
import io.consenso.storage.rocksdb.state.Table;
import io.consenso.storage.rocksdb.state.Tables;
import java.util.function.Function;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Fires timers that cannot be decoded, where no manifest can stop the build. */
@Tag("slow")
class ParkedTimersTest extends RemindersTest {
    private static final Codec<String> CORRECT = refusing("no such text");
    private static final Codec<String> FAULTY = refusing("emit");

    private static Codec<String> refusing(String prefix) {
        return Codec.of(text -> Bytes.ofUtf8(text).toArray(), bytes -> {
            String text = Bytes.wrap(bytes).toUtf8();
            if (text.startsWith(prefix)) {
                throw new IllegalArgumentException("unknown text");
            }
            return text;
        });
    }

    private static final class RowReader extends RocksStateMachine<String, Bytes, String, String> {
        private final Table<Long, String> rows;

        RowReader(Table<Long, String> rows) {
            super(Reminders.SCHEMA, rows);
            this.rows = rows;
        }

        @Override
        protected String apply(String command, Tables tables, CommandContext<String, String> context) {
            if (command.equals("read")) {
                context.emit(tables.get(rows, 1L).orElseThrow().substring("emit ".length()));
            } else if (command.equals("throw")) {
                throw new IllegalStateException("as asked");
            } else {
                tables.put(rows, 1L, "emit 0");
                context.scheduleLease("read", 10_000, "read");
                context.scheduleLease("throw", 11_000, "throw");
            }
            return "";
        }
    }

    private void deploy(Function<PeerId, StateMachine> build) {
        cluster.peers().forEach(this::checkpoint);
        machines = build;
        cluster.options(options.build());
        cluster.peers().forEach(peer -> node(peer).kill());
        cluster.peers().forEach(cluster::restart);
        run(30_000);
    }

    private void correctAndReplaceADisk(PeerId peer, int count, Function<PeerId, StateMachine> build) {
        assertThat(timers(peer, "")).hasSize(count);
        options.version(2).haltOnDivergence(false);
        deploy(build);
        cluster.options(options.haltOnDivergence(true).build());
        cluster.replaceDisk(peer);
        run(30_000);
        assertThat(subscribe(peer, EventPosition.FIRST).texts).isEqualTo(numbers(0, count));
        assertThat(timers(peer, "")).isEmpty();
        assertThat(check().stream().map(digest -> digest.value()).distinct()).hasSize(1);
    }

    @Test
    void aTimerThatMeetsAnUndecodableRowIsKept() {
        machines = _ -> new RowReader(Table.of("rows", Codec.LONG, FAULTY));
        PeerId peer = start(3);
        execute(peer, "write");
        run(30_000);
        correctAndReplaceADisk(peer, 1, _ -> new RowReader(Table.of("rows", Codec.LONG, CORRECT)));
    }

    @Test
    void aRestoredGroupResumesTheTimerAfterAMigration() {
        machines = _ -> new RowReader(Table.of("rows", Codec.LONG, FAULTY));
        execute(start(1), "write");
        run(30_000);
        byte[] backup = backup();
        options.version(2);
        machines = _ -> new RowReader(Table.of("rows", Codec.LONG, CORRECT)
                .convertedIn(2, CORRECT, (_, old) -> old + "!", (_, row) -> row.replace("!", "")));
        PeerId peer = restore(backup, 2);
        run(10_000);
        assertThat(subscribe(peer, EventPosition.FIRST).texts).containsExactly("0!");
    }

    @Test
    void timersOfAMachineWithoutAnAdmissionCodecAreKept() {
        machines = _ -> new Reminders.InHeap(CORRECT);
        PeerId peer = start(3);
        execute(peer, "plan a 2 20000 0");
        run(1_000);
        deploy(_ -> new ForwardingState(new Reminders.InHeap(FAULTY)) {
            @Override
            public Bytes apply(Command command) {
                return Bytes.ofUtf8(super.apply(command).toUtf8().strip());
            }
        });
        correctAndReplaceADisk(peer, 2, _ -> new Reminders.InHeap(CORRECT));
    }

    @Test
    void aTimerThatFailsAgainStopsNothingAndCanBeCancelled() {
        machines = _ -> new Reminders.InHeap(FAULTY);
        PeerId peer = start(1);
        execute(peer, "plan a 1 100 0");
        run(1_000);
        options.version(2);
        deploy(machines);
        assertThat(execute(peer, "cancel a0")).isEqualTo("true");
    }
}

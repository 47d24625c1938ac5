// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.files;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.consenso.Bytes;
import io.consenso.Codec;
import io.consenso.CommandContext;
import io.consenso.PeerId;
import io.consenso.ReadMode;
import io.consenso.Schema;
import io.consenso.runtime.Backup;
import io.consenso.spi.Storage;
import io.consenso.storage.rocksdb.state.RocksStateMachine;
import io.consenso.storage.rocksdb.state.Table;
import io.consenso.storage.rocksdb.state.TableIndex;
import io.consenso.storage.rocksdb.state.TableLoader;
import io.consenso.storage.rocksdb.state.TableView;
import io.consenso.storage.rocksdb.state.Tables;
import io.consenso.tests.runtime.fixture.ClusterTest;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the first load of a group. */
class ImportedStateTest extends ClusterTest<ImportedStateTest.Words> {
    private static final Table<String, String> WORDS = Table.of("words", String.class, Codec.UTF8);
    private static final TableIndex<Integer, String, String> BY_LENGTH =
            WORDS.index("by-length", int.class, String::length);

    private final List<Words> created = new ArrayList<>();

    static final class Words extends RocksStateMachine<String, String, String, Bytes> {
        Words() {
            super(Schema.of(Codec.UTF8, Codec.UTF8).withQueries(Codec.UTF8), List.of(WORDS), List.of(BY_LENGTH));
        }

        @Override
        protected String apply(String word, Tables tables, CommandContext<String, Bytes> context) {
            tables.put(WORDS, word, word);
            return "";
        }

        @Override
        protected String answer(String query, TableView view) {
            return view.scan(BY_LENGTH.all()).map(Map.Entry::getValue).collect(Collectors.joining(" "));
        }

        @Override
        protected void readSnapshot(InputStream in, TableLoader tables) throws IOException {
            new String(in.readAllBytes(), UTF_8).lines().forEach(word -> tables.put(WORDS, word, word));
        }
    }

    ImportedStateTest() {
        options.trailingEntries(0);
    }

    @Override
    public Words machine(PeerId peer) {
        var words = new Words();
        created.add(words);
        return words;
    }

    @Override
    public void forget() {}

    @AfterEach
    void closeMachines() {
        created.forEach(Words::close);
    }

    private static void load(String lines, Storage storage, PeerId self) {
        try {
            Backup.importState(new ByteArrayInputStream(lines.getBytes(UTF_8)), storage, GROUP, self);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The second member fetches the stream, and the third a directory. */
    @Test
    @Tag("slow")
    void importedRowsAndTheirIndexReachThreeMembers() {
        prepare(3, 1);
        PeerId first = cluster.peer(1);
        cluster.storage((node, storage) -> {
            if (node.peer().equals(first)) {
                load("aaa\nb", storage, first);
                assertThatThrownBy(() -> load("other", storage, first)).hasMessageContaining("has data of group");
            }
            return storage;
        });
        List<PeerId> added = List.of(cluster.peer(2), cluster.peer(3));
        cluster.voters(_ -> List.of(first)).joining(added).start();
        runUntil(() -> cluster.leader().isPresent());
        cluster.await(send(first, "cc"), SOON);
        for (PeerId peer : added) {
            cluster.await(cluster.changeMembership(first, members -> members.withVoter(peer, "")), SOON);
            checkpoint(first);
        }

        for (PeerId peer : List.of(first, added.get(0), added.get(1))) {
            Bytes reply = cluster.await(cluster.query(peer, Bytes.EMPTY, ReadMode.LINEARIZABLE), SOON);
            assertThat(reply.toUtf8()).isEqualTo("b cc aaa");
            assertThat(cluster.replica(peer).orElseThrow().divergences()).isEmpty();
        }
    }
}

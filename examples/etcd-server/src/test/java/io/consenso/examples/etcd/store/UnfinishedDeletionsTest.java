// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.etcd.store;

import static io.consenso.examples.etcd.store.Commands.compact;
import static io.consenso.examples.etcd.store.Commands.delete;
import static io.consenso.examples.etcd.store.Commands.grant;
import static io.consenso.examples.etcd.store.Commands.keys;
import static io.consenso.examples.etcd.store.Commands.put;
import static io.consenso.examples.etcd.store.Commands.putMany;
import static io.consenso.examples.etcd.store.Commands.requireNoLeak;
import static io.consenso.examples.etcd.store.Commands.revoke;
import static io.consenso.examples.etcd.store.Commands.text;
import static io.consenso.examples.etcd.store.Commands.transaction;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.consenso.ConsensusException;
import io.etcd.jetcd.api.DeleteRangeRequest;
import io.etcd.jetcd.api.LeaseTimeToLiveRequest;
import io.etcd.jetcd.api.PutRequest;
import io.etcd.jetcd.api.ResponseOp;
import io.etcd.jetcd.api.TxnRequest;
import io.etcd.jetcd.api.TxnResponse;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Compares the store with a {@link Model} while deletions are unfinished. The test decides when they advance.
 * Ballast in front of a few keys uses up what one command may mark.
 */
class UnfinishedDeletionsTest {
    private static final int BALLAST = 1_000;
    private static final int PUT = 0;
    private static final int DELETE = 15;
    private static final ByteString FIRST_OF_FEW = text("a");

    private final Set<String> seen = new TreeSet<>();

    @Test
    @Tag("process")
    void theStoreEqualsAModel(@TempDir Path directory) throws IOException {
        run(directory, Long.getLong("consenso.seed", 1), 3, 25);
        assertThat(seen).contains("put", "delete", "chore");
    }

    @Test
    @Tag("long")
    void theStoreEqualsAModelWithManySeeds(@TempDir Path directory) throws IOException {
        long first = Long.getLong("consenso.seed", 1);
        for (long seed = first; seed < first + Long.getLong("consenso.seeds", 30); seed++) {
            run(directory.resolve("seed" + seed), seed, 6, 30);
        }
        assertThat(seen).contains("put", "delete", "revoke", "grant", "compact", "restart", "restore");
    }

    private void run(Path directory, long seed, int rounds, int steps) throws IOException {
        try (BareStore store = new BareStore(directory)) {
            Run run = new Run(store, new SplittableRandom(seed));
            for (int round = 0; round < rounds; round++) {
                run.deleteMany(round % 2 == 0);
                if (round == 0) {
                    run.restart();
                    // With some seeds, the timer finishes each deletion before these are drawn.
                    run.step(PUT);
                    run.step(DELETE);
                }
                for (int step = 0; step < steps; step++) {
                    run.step();
                }
            }
            run.finish();
        } catch (AssertionError e) {
            throw new AssertionError(e.getMessage() + "\n  replay with -Dconsenso.seed=" + seed, e);
        }
    }

    private final class Run {
        private final BareStore store;
        private final RandomGenerator random;
        private final Model model = new Model();

        Run(BareStore store, RandomGenerator random) {
            this.store = store;
            this.random = random;
        }

        void deleteMany(boolean byLease) {
            long lease = 1L + random.nextInt(2);
            if (!model.leases.contains(lease)) {
                apply(grant(lease));
            }
            apply(putMany("/", BALLAST, lease));
            apply(valid(() -> List.of(put(key(), "last", lease), somePut(), somePut(), somePut())));
            apply(
                    byLease
                            ? revoke(lease)
                            : valid(() -> List.of(
                                    delete(text("/"), FIRST_OF_FEW),
                                    someDelete(),
                                    somePut(),
                                    someDelete(),
                                    delete(key(), KeyRange.OPEN))));
            compareKeys();
            KeyRange untouched = byLease ? new KeyRange(text("z"), KeyRange.OPEN) : new KeyRange(text("!"), text("/"));
            store.inspect(view ->
                    assertThat(new History(view).end(untouched, model.revision)).isEqualTo(model.revision + 1));
        }

        void restart() throws IOException {
            store.restart();
            assertThat(isUnfinished()).isTrue();
        }

        void step() throws IOException {
            step(random.nextInt(40));
        }

        void step(int kind) throws IOException {
            boolean wasUnfinished = isUnfinished();
            String done = act(kind);
            if (wasUnfinished) {
                seen.add(done);
            }
            compareKeys();
        }

        private String act(int kind) throws IOException {
            long lease = 1L + random.nextInt(2);
            if (kind < DELETE) {
                apply(transaction(List.of(somePut())));
                return "put";
            } else if (kind < 21) {
                apply(valid(() -> kind < 18 ? List.of(someDelete()) : List.of(somePut(), someDelete(), somePut())));
                return "delete";
            } else if (kind < 30) {
                boolean exists = model.leases.contains(lease);
                apply(exists ? revoke(lease) : grant(lease));
                return exists ? "revoke" : "grant";
            } else if (kind < 33 && model.compacted < model.revision) {
                apply(compact(random.nextLong(model.compacted, model.revision) + 1));
                return "compact";
            } else if (kind == 33) {
                store.restart();
                return "restart";
            } else if (kind == 34 && random.nextBoolean()) {
                store.machine().restore(new ByteArrayInputStream(store.snapshot()));
                return "restore";
            }
            store.fireTimer();
            compareHistory();
            return "chore";
        }

        /** The changes of the compacted revision keep their previous versions, so the last one creates a key. */
        void finish() {
            store.finishChores();
            assertThat(isUnfinished()).isFalse();
            compareHistory();
            apply(transaction(List.of(put(text("new"), "", 0))));
            apply(compact(model.revision));
            store.finishChores();
            compareKeys();
            compareHistory();
            store.inspect(view -> requireNoLeak(view, model.leases.size()));
        }

        private ByteString key() {
            return text(Character.toString('a' + random.nextInt(6)));
        }

        private PutRequest somePut() {
            long lease = random.nextInt(3);
            return put(key(), "v" + random.nextInt(1000), model.leases.contains(lease) ? lease : 0);
        }

        private DeleteRangeRequest someDelete() {
            return delete(key(), List.of(ByteString.EMPTY, KeyRange.OPEN, key()).get(random.nextInt(3)));
        }

        private void apply(Message command) {
            List<Long> deleted = model.apply(command);
            if (store.apply(command) instanceof TxnResponse response) {
                assertThat(response.getResponsesList().stream()
                                .filter(ResponseOp::hasResponseDeleteRange)
                                .map(each -> each.getResponseDeleteRange().getDeleted()))
                        .containsExactlyElementsOf(deleted);
            }
        }

        private void compareKeys() {
            store.inspect(view -> {
                Reads reads = new Reads(view, _ -> {});
                assertThat(reads.header().getRevision()).isEqualTo(model.revision);
                for (long at : List.of(
                        model.compacted, random.nextLong(model.compacted, model.revision + 1), model.revision)) {
                    assertThat(keys(view, FIRST_OF_FEW, at))
                            .as("the keys at %d", at)
                            .isEqualTo(model.keys(FIRST_OF_FEW, at));
                }
                long lease = 1L + random.nextInt(2);
                var request = LeaseTimeToLiveRequest.newBuilder()
                        .setID(lease)
                        .setKeys(true)
                        .build();
                assertThat(reads.timeToLive(request, 0).getKeysList())
                        .as("the keys of the lease %d", lease)
                        .isEqualTo(model.keysOf(lease));
            });
        }

        private void compareHistory() {
            compareHistory(new KeyRange(text("/"), KeyRange.OPEN));
            DeleteRangeRequest few = someDelete();
            compareHistory(new KeyRange(few.getKey(), few.getRangeEnd()));
        }

        private void compareHistory(KeyRange range) {
            store.inspect(view -> {
                History history = new History(view);
                long end = history.end(range, model.compacted);
                assertThat(history.between(Place.startOf(model.compacted), end)
                                .filter(entry ->
                                        range.covers(entry.event().getKv().getKey()))
                                .map(history::eventWithPrevious)
                                .toList())
                        .isEqualTo(model.history(end).stream()
                                .filter(event -> range.covers(event.getKv().getKey()))
                                .toList());
            });
        }

        private boolean isUnfinished() {
            return store.read(Commands::hasUnfinishedDeletion);
        }

        /** Draws until the transaction neither puts a key twice nor puts one that it deletes. */
        private TxnRequest valid(Supplier<List<? extends Message>> operations) {
            TxnRequest request = transaction(operations.get());
            try {
                Requests.requireValid(request);
                return request;
            } catch (ConsensusException.Rejected _) {
                return valid(operations);
            }
        }
    }
}

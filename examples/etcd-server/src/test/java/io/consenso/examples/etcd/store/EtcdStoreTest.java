// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.etcd.store;

import static io.consenso.examples.etcd.store.Commands.FIRST_KEY;
import static io.consenso.examples.etcd.store.Commands.compact;
import static io.consenso.examples.etcd.store.Commands.delete;
import static io.consenso.examples.etcd.store.Commands.grant;
import static io.consenso.examples.etcd.store.Commands.hasUnfinishedDeletion;
import static io.consenso.examples.etcd.store.Commands.keys;
import static io.consenso.examples.etcd.store.Commands.put;
import static io.consenso.examples.etcd.store.Commands.putMany;
import static io.consenso.examples.etcd.store.Commands.requireNoLeak;
import static io.consenso.examples.etcd.store.Commands.revoke;
import static io.consenso.examples.etcd.store.Commands.text;
import static io.consenso.examples.etcd.store.Commands.transaction;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.consenso.examples.etcd.proto.Chore;
import io.consenso.examples.etcd.proto.LeaseList;
import io.consenso.storage.rocksdb.state.TableReader;
import io.etcd.jetcd.api.KeyValue;
import io.etcd.jetcd.api.LeaseKeepAliveRequest;
import io.etcd.jetcd.api.LeaseRevokeRequest;
import io.etcd.jetcd.api.PutRequest;
import io.etcd.jetcd.api.PutResponse;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.TxnResponse;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class EtcdStoreTest {
    private static final ByteString A = text("a");
    private static final ByteString B = text("b");

    @Test
    void aLargeDeleteHidesAllItsKeysBeforeItHasMarkedThem(@TempDir Path directory) throws IOException {
        try (BareStore store = new BareStore(directory)) {
            store.apply(putMany("k", 1_050, 0));

            store.apply(delete(FIRST_KEY, KeyRange.OPEN));

            assertThat(store.read(Commands::hasUnfinishedDeletion)).isTrue();
            store.inspect(view -> {
                assertThat(keys(view, FIRST_KEY, 0)).isEmpty();
                assertThat(keys(view, FIRST_KEY, 2)).hasSize(1_050);
            });
        }
    }

    /** Each read looks at all unfinished deletions, and each takes a log entry for which watchers wait. */
    @Test
    void manySmallDeletesLeaveFewUnfinishedDeletions(@TempDir Path directory) throws IOException {
        try (BareStore store = new BareStore(directory)) {
            store.apply(putMany("/", 1_000, 0));
            store.apply(putMany("k", 400, 0));
            List<Message> deletes = new ArrayList<>(List.of(delete(text("/"), text("0"))));
            IntStream.range(0, 100).forEach(i -> deletes.add(delete(text("k" + i), ByteString.EMPTY)));
            deletes.add(delete(text("k"), text("k4")));

            store.apply(transaction(deletes));

            store.inspect(view -> {
                assertThat(view.scan(Layout.DELETIONS.all()).count()).isLessThan(40);
                assertThat(keys(view, FIRST_KEY, 0)).isEmpty();
            });
            store.finishChores();
            store.inspect(view -> assertThat(
                            new History(view).between(Place.startOf(4), 5).count())
                    .isEqualTo(1_400));
        }
    }

    /** All commands have the same log time here, as those of a fast client can. */
    @Test
    void leasesAreListedInTheOrderInWhichTheyEnd(@TempDir Path directory) throws IOException {
        try (BareStore store = new BareStore(directory)) {
            Stream.of(
                            grant(2),
                            grant(4),
                            grant(1),
                            grant(3).toBuilder().setTTL(10).build())
                    .forEach(store::apply);
            store.apply(LeaseKeepAliveRequest.newBuilder().setID(2).build());

            store.inspect(view -> assertThat(new Reads(view, _ -> {}).leases().getLeasesList())
                    .extracting(LeaseList.Item::getId)
                    .containsExactly(3L, 4L, 1L, 2L));
        }
    }

    @Test
    void afterARestoreTheRevisionJumpsAndThePastIsRemoved(@TempDir Path directory) throws IOException {
        try (BareStore store = new BareStore(directory)) {
            Stream.of(put(A, "1", 0), put(A, "2", 0), put(B, "3", 0), delete(B, ByteString.EMPTY))
                    .forEach(store::apply);

            store.machine().historyBegan(BareStore.TIME_MILLIS);
            store.finishChores();

            long jumped = BareStore.TIME_MILLIS * 1000;
            store.inspect(view -> {
                assertThat(new History(view).revision()).isEqualTo(jumped);
                assertThat(new History(view).compacted()).isEqualTo(jumped);
                assertThat(keys(view, FIRST_KEY, jumped))
                        .extracting(KeyValue::getModRevision)
                        .containsExactly(3L);
                assertRefused(() -> keys(view, FIRST_KEY, 5), EtcdError.COMPACTED);
                requireNoLeak(view, 0);
            });
            // A second restore under a clock that is behind still moves on.
            store.machine().historyBegan(0);
            assertThat(((PutResponse) store.apply(put(A, "4", 0))).getHeader().getRevision())
                    .isEqualTo(jumped + 2);
        }
    }

    @Test
    void eachPastVersionIsFoundWithFewReads(@TempDir Path directory) throws IOException {
        try (BareStore store = new BareStore(directory)) {
            int last = 120;
            for (int revision = 2; revision <= last; revision++) {
                store.apply(revision % 50 == 0 ? delete(A, ByteString.EMPTY) : put(A, "v" + revision, 0));
            }
            for (int compacted : List.of(1, 40, 51, 70)) {
                store.apply(compact(compacted));
                store.finishChores();
                store.inspect(view -> IntStream.rangeClosed(compacted, last).forEach(revision -> {
                    AtomicInteger reads = new AtomicInteger();
                    assertThat(keys(counting(view, reads), FIRST_KEY, revision))
                            .extracting(key -> key.getValue().toStringUtf8())
                            .isEqualTo(revision == 1 || revision % 50 == 0 ? List.of() : List.of("v" + revision));
                    assertThat(reads).hasValueLessThanOrEqualTo(Layout.PAST_STRIDE + 5);
                }));
            }
        }
    }

    private static TableReader counting(TableReader view, AtomicInteger reads) {
        return (TableReader) Proxy.newProxyInstance(
                TableReader.class.getClassLoader(), new Class<?>[] {TableReader.class}, (_, method, arguments) -> {
                    reads.incrementAndGet();
                    return method.invoke(view, arguments);
                });
    }

    @Test
    @Tag("process")
    void theSameLogGivesTheSameBytesAlsoAcrossARestart(@TempDir Path directory) throws IOException {
        List<Message> log = List.of(
                grant(0),
                grant(1),
                putMany("k", 1_200, 1),
                revoke(1),
                grant(1),
                put(text("k999"), "w", 1),
                compact(4),
                Chore.getDefaultInstance(),
                Chore.getDefaultInstance());
        try (BareStore one = new BareStore(directory.resolve("one"));
                BareStore other = new BareStore(directory.resolve("other"))) {
            for (Message command : log) {
                assertThat(other.apply(command)).isEqualTo(one.apply(command));
                assertThat(Arrays.equals(other.snapshot(), one.snapshot()))
                        .as("equal snapshots")
                        .isTrue();
                if (command instanceof LeaseRevokeRequest) {
                    other.inspect(
                            view -> assertThat(hasUnfinishedDeletion(view)).isTrue());
                    other.restart();
                }
            }
        }
    }

    /** Zeros take twice their length in the key of a row. */
    @Test
    @Tag("long")
    void deletesOfHugeKeysStayWithinTheLimitOfACommand(@TempDir Path directory) throws IOException {
        ByteString zeros = ByteString.copyFrom(new byte[Requests.BYTES_MAX - 100]);
        try (BareStore store = new BareStore(directory)) {
            store.apply(grant(1));
            List<Message> deletes = new ArrayList<>();
            for (int i = 10; i < 34; i++) {
                // The first key leaves one byte of what a command may mark, so that it takes a further one.
                int length = i == 10 ? (2 << 20) - zeros.size() - 5 : zeros.size();
                store.apply(put(text("" + i).concat(zeros.substring(0, length)), "", 1));
                deletes.add(delete(text("" + i), text(i + "~")));
            }

            TxnResponse response = (TxnResponse) store.apply(transaction(deletes));

            assertThat(response.getResponsesList())
                    .allMatch(each -> each.getResponseDeleteRange().getDeleted() == 1);
            store.apply(revoke(1));
            store.apply(compact(
                    ((PutResponse) store.apply(put(A, "", 0))).getHeader().getRevision()));
            store.finishChores();
            store.inspect(view -> {
                assertThat(keys(view, FIRST_KEY, 0).size()).isEqualTo(1);
                requireNoLeak(view, 0);
            });
        }
    }

    @Test
    @Tag("process")
    void aTransactionThatWouldCopyTooManyValuesIsTooLarge(@TempDir Path directory) throws IOException {
        try (BareStore store = new BareStore(directory)) {
            List<PutRequest> copies = new ArrayList<>();
            for (int i = 0; i < 33; i++) {
                store.apply(put(text("" + i), "v".repeat(1 << 20), 0));
                copies.add(put(text("" + i), "", 0).toBuilder()
                        .setIgnoreValue(true)
                        .build());
            }

            assertRefused(() -> store.apply(transaction(copies)), EtcdError.REQUEST_TOO_LARGE);

            store.inspect(view -> assertThat(new History(view).revision()).isEqualTo(34));
        }
    }

    /** The comparison with etcd leaves these out, because they can crash it. */
    @Test
    void anUnknownSortAndAPutOfWhatItsTransactionHasDeletedAreRefused(@TempDir Path directory) throws IOException {
        Message sort = RangeRequest.newBuilder().setKey(A).setSortTargetValue(9).build();
        assertRefused(() -> Requests.requireValid(sort), EtcdError.INVALID_SORT);
        try (BareStore store = new BareStore(directory)) {
            store.apply(put(A, "1", 0));
            Message keep = put(A, "", 0).toBuilder().setIgnoreValue(true).build();

            assertRefused(
                    () -> store.apply(transaction(List.of(delete(A, KeyRange.OPEN), keep))), EtcdError.KEY_NOT_FOUND);

            store.inspect(view -> assertThat(keys(view, FIRST_KEY, 0)).hasSize(1));
        }
    }

    @Test
    void theReplyOfTheDeepestTransactionCanBeRead(@TempDir Path directory) throws IOException {
        Message nested = RangeRequest.newBuilder().setKey(A).build();
        for (int depth = 0; depth < 48; depth++) {
            nested = transaction(List.of(nested));
        }
        Message tooDeep = transaction(List.of(nested));
        Requests.requireValid(nested);
        assertRefused(() -> Requests.requireValid(tooDeep), EtcdError.TOO_MANY_OPERATIONS);
        try (BareStore store = new BareStore(directory)) {
            store.apply(put(A, "found", 0));
            assertThat(store.apply(nested).toString()).contains("found");
        }
    }

    private static void assertRefused(Runnable request, EtcdError error) {
        assertThatThrownBy(request::run)
                .satisfies(thrown -> assertThat(EtcdError.of(thrown)).contains(error));
    }
}

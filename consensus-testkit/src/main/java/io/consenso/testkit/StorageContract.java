// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.consenso.Bytes;
import io.consenso.LogPosition;
import io.consenso.Membership;
import io.consenso.PeerId;
import io.consenso.SnapshotMeta;
import io.consenso.spi.Entry;
import io.consenso.spi.Log;
import io.consenso.spi.SnapshotStore;
import io.consenso.spi.Storage;
import io.consenso.spi.Storage.GroupBatch;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/**
 * Tests that a {@link Storage} fulfils its contract: identity, independent groups, atomic writes. Extend this class and
 * return a {@link Home} for each storage; JUnit runs the tests. Extend {@link LogContract} and {@link
 * SnapshotStoreContract}, too.
 *
 * <pre>{@code
 * class MyStorageContractTest extends StorageContract {
 *     @TempDir Path directory;
 *     private int homes;
 *
 *     @Override protected Home newHome() {
 *         Path home = directory.resolve("storage" + homes++);
 *         return () -> MyStorage.open(home);
 *     }
 * }
 * }</pre>
 */
public abstract class StorageContract extends StorageFixture {
    /** For subclasses. */
    protected StorageContract() {}

    /** A place for one storage, on disk or in memory. */
    @FunctionalInterface
    public interface Home {
        /** Opens the storage: an empty one at the first call, later the same one with its content. */
        Storage open() throws IOException;
    }

    private void nowAndAfterReopen(Consumer<Storage> check) throws IOException {
        check.accept(storage());
        check.accept(reopen());
    }

    @Test
    void keepsItsStorageIdAcrossReopening() throws IOException {
        long id = storage().storageId();
        assertThat(reopen().storageId()).isEqualTo(id);
        assertThat(reopen().storageId()).isEqualTo(id);
    }

    @Test
    void differsFromAnyOtherStorageInItsId() throws IOException {
        try (Storage other = newHome().open()) {
            assertThat(storage().storageId()).isNotEqualTo(other.storageId());
        }
    }

    @Test
    void givesTheSameObjectForTheSameGroup() throws IOException {
        assertThat(storage().log("g"))
                .isSameAs(storage().log("g"))
                .isNotSameAs(storage().log("h"));
        assertThat(storage().snapshots("g"))
                .isSameAs(storage().snapshots("g"))
                .isNotSameAs(storage().snapshots("h"));
    }

    @Test
    void isClosedTwiceWithoutHarm() throws IOException {
        storage().close();
        storage().close();
    }

    @Test
    void writesSeveralGroupsAtOnce() throws IOException {
        storage()
                .write(List.of(
                        new GroupBatch("g", put(entry(1, 1, "g1"), entry(2, 1, "g2"))),
                        new GroupBatch("h", put(entry(1, 7, "h1")))));
        assertThat(reopen().log("g").entries(1, 10, 1000)).containsExactly(entry(1, 1, "g1"), entry(2, 1, "g2"));
        assertThat(storage().log("h").entries(1, 10, 1000)).containsExactly(entry(1, 7, "h1"));
    }

    @Test
    void appliesSeveralBatchesOfOneGroupInTheirOrder() throws IOException {
        storage()
                .write(List.of(
                        new GroupBatch("g", put(entry(1, 1, "a"), entry(2, 1, "b"), entry(3, 1, "c"))),
                        new GroupBatch("h", put(entry(1, 1, "other"))),
                        new GroupBatch("g", truncateAndPut(2, entry(2, 2, "B"))),
                        new GroupBatch("g", hardState("one")),
                        new GroupBatch("g", hardState("two"))));
        nowAndAfterReopen(s -> {
            assertThat(s.log("g").entries(1, 10, 1000)).containsExactly(entry(1, 1, "a"), entry(2, 2, "B"));
            assertThat(s.log("g").hardState()).contains(Bytes.ofUtf8("two"));
        });
    }

    @Test
    void keepsGroupsApart() throws IOException {
        storage().write(List.of(new GroupBatch("g", put(entry(1, 1, "g1"), entry(2, 1, "g2")))));
        storage().write(List.of(new GroupBatch("h", put(entry(1, 5, "h1"), entry(2, 5, "h2"), entry(3, 5, "h3")))));
        storage().write(List.of(new GroupBatch("g", truncateAndPut(1))));
        storage().write(List.of(new GroupBatch("i", hardState("i"))));
        storage().write(List.of(new GroupBatch("h", compact(1, 5))));
        nowAndAfterReopen(s -> {
            assertThat(s.log("g").lastIndex()).isZero();
            assertThat(s.log("g").floor()).isEqualTo(LogPosition.ZERO);
            assertThat(s.log("g").hardState()).isEmpty();
            assertThat(s.log("h").firstIndex()).isEqualTo(2);
            assertThat(s.log("h").entries(1, 10, 1000)).containsExactly(entry(2, 5, "h2"), entry(3, 5, "h3"));
            assertThat(s.log("i").hardState()).contains(Bytes.ofUtf8("i"));
            assertThat(s.log("i").lastIndex()).isZero();
        });
    }

    @Test
    void takesGroupNamesOfAnyCharacters() throws IOException {
        List<String> names =
                List.of("a", "A", "a/b", "../a", ".", " ", "\u00fc\u4e2d\ud83d\ude00", "a\u0000b", "x".repeat(128));
        for (String name : names) {
            storage().write(List.of(new GroupBatch(name, put(entry(1, 1, name)))));
        }
        reopen();
        for (String name : names) {
            assertThat(storage().log(name).entries(1, 2, 1000)).as(name).containsExactly(entry(1, 1, name));
            assertThat(storage().snapshots(name).latest()).as(name).isEmpty();
        }
    }

    @Test
    void keepsAGroupsLogAndItsSnapshotsApart() throws IOException {
        storage().write(List.of(new GroupBatch("g", put(entry(1, 1, "a"), entry(2, 1, "b")))));
        SnapshotMeta meta = new SnapshotMeta(2, 1, Membership.of(Set.of(PeerId.of("a"))));
        try (SnapshotStore.Writing writing = storage().snapshots("g").create(meta)) {
            Bytes.ofUtf8("content").writeTo(writing.out());
            writing.commit();
        }
        storage().write(List.of(new GroupBatch("g", truncateAndPut(2, entry(2, 2, "B")))));
        nowAndAfterReopen(s -> {
            assertThat(s.log("g").floor()).isEqualTo(LogPosition.ZERO);
            assertThat(s.log("g").entries(1, 10, 1000)).containsExactly(entry(1, 1, "a"), entry(2, 2, "B"));
            assertThat(s.snapshots("g").latest())
                    .map(SnapshotStore.Stored::meta)
                    .contains(meta);
        });
    }

    /**
     * Peers would take what is written under the name later for the work of the replica that knows what was deleted.
     */
    @Test
    void removesAGroupForGoodAndLeavesTheOthers() throws IOException {
        for (String group : List.of("g", "h")) {
            storage()
                    .write(List.of(
                            new GroupBatch(group, put(entry(1, 1, group))), new GroupBatch(group, hardState("x"))));
            SnapshotMeta meta = new SnapshotMeta(1, 1, Membership.of(Set.of(PeerId.of("a"))));
            try (SnapshotStore.Writing writing = storage().snapshots(group).create(meta)) {
                Bytes.ofUtf8("content").writeTo(writing.out());
                writing.commit();
            }
        }
        storage().removeGroup("g");
        storage().removeGroup("g");
        storage().removeGroup("never there");
        nowAndAfterReopen(s -> {
            assertThatThrownBy(() -> s.log("g")).isInstanceOf(IllegalStateException.class);
            assertThatThrownBy(() -> s.snapshots("g")).isInstanceOf(IllegalStateException.class);
            assertThatThrownBy(() -> s.write(List.of(new GroupBatch("g", put(entry(2, 1, "g"))))))
                    .isInstanceOf(IllegalStateException.class);
            assertThat(s.log("h").entries(1, 10, 1000)).containsExactly(entry(1, 1, "h"));
            assertThat(s.snapshots("h").latest()).isPresent();
            assertThat(s.log("never there").lastIndex()).isZero();
        });
        storage().write(List.of(new GroupBatch("new", put(entry(1, 1, "new")))));
        nowAndAfterReopen(s -> assertThat(s.log("new").entries(1, 10, 1000)).containsExactly(entry(1, 1, "new")));
    }

    /** A storage that keeps the default of {@link Storage#reuseGroup} skips this test. */
    @Test
    void createsARemovedGroupAgainWithOnlyItsNewHardState() throws IOException {
        storage().write(List.of(new GroupBatch("g", put(entry(1, 1, "old"))), new GroupBatch("g", hardState("old"))));
        storage().reuseGroup("g", () -> Bytes.ofUtf8("ignored"));
        storage().reuseGroup("never there", () -> Bytes.ofUtf8("ignored"));
        assertThat(storage().log("g").hardState()).contains(Bytes.ofUtf8("old"));
        assertThat(storage().log("never there").hardState()).isEmpty();
        assumeTrue(reusesGroups());
        for (String state : List.of("second", "third")) {
            storage().removeGroup("g");
            storage().reuseGroup("g", () -> Bytes.ofUtf8(state));
            nowAndAfterReopen(s -> {
                assertThat(s.log("g").hardState()).contains(Bytes.ofUtf8(state));
                assertThat(s.log("g").lastIndex()).isZero();
                assertThat(s.snapshots("g").latest()).isEmpty();
            });
            storage().write(List.of(new GroupBatch("g", put(entry(1, 2, state)))));
            nowAndAfterReopen(s -> assertThat(s.log("g").entries(1, 10, 1000)).containsExactly(entry(1, 2, state)));
        }
    }

    /** A storage that keeps the default of {@link Storage#groups} skips this test. */
    @Test
    void listsTheGroupsThatItHas() throws IOException {
        assumeTrue(listsGroups());
        assertThat(storage().groups()).isEmpty();
        storage().write(List.of(new GroupBatch("h", hardState("h")), new GroupBatch("g", put(entry(1, 1, "g")))));
        nowAndAfterReopen(s -> assertThat(s.groups()).containsExactly("g", "h"));
        assumeTrue(reusesGroups());
        storage().removeGroup("g");
        nowAndAfterReopen(s -> assertThat(s.groups()).containsExactly("h"));
        storage().reuseGroup("g", () -> Bytes.ofUtf8("again"));
        nowAndAfterReopen(s -> assertThat(s.groups()).containsExactly("g", "h"));
    }

    private boolean listsGroups() throws IOException {
        try {
            return storage().groups() != null;
        } catch (UnsupportedOperationException _) {
            return false;
        }
    }

    private boolean reusesGroups() throws IOException {
        return Arrays.stream(storage().getClass().getMethods())
                .anyMatch(method -> method.getName().equals("reuseGroup") && !method.isDefault());
    }

    @Test
    void compactsWithoutAnythingThatMustBeDurable() throws IOException {
        storage().write(List.of(new GroupBatch("g", put(entry(1, 1, "a"), entry(2, 1, "b")))));
        storage().write(List.of(new GroupBatch("g", compact(1, 1)), new GroupBatch("g", Log.Batch.EMPTY)));
        assertThat(storage().log("g").floor()).isEqualTo(new LogPosition(1, 1));
        assertThat(storage().log("g").entries(1, 10, 1000)).containsExactly(entry(2, 1, "b"));
    }

    @Test
    void acceptsEmptyWrites() throws IOException {
        storage().write(List.of());
        storage().write(List.of(new GroupBatch("g", Log.Batch.EMPTY)));
        assertThat(storage().log("g").lastIndex()).isZero();
    }

    private static Entry entry(long index, long epoch, String payload) {
        return new Entry(index, epoch, Entry.Kind.COMMANDS, Bytes.ofUtf8(payload));
    }

    private static Log.Batch put(Entry... entries) {
        return new Log.Batch(Optional.empty(), OptionalLong.empty(), List.of(entries), Optional.empty());
    }

    private static Log.Batch truncateAndPut(long from, Entry... entries) {
        return new Log.Batch(Optional.empty(), OptionalLong.of(from), List.of(entries), Optional.empty());
    }

    private static Log.Batch hardState(String text) {
        return new Log.Batch(Optional.of(Bytes.ofUtf8(text)), OptionalLong.empty(), List.of(), Optional.empty());
    }

    private static Log.Batch compact(long index, long epoch) {
        return new Log.Batch(
                Optional.empty(), OptionalLong.empty(), List.of(), Optional.of(new LogPosition(index, epoch)));
    }
}

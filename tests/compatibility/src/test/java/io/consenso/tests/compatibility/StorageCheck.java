// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.compatibility;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.consenso.Bytes;
import io.consenso.PeerId;
import io.consenso.Status;
import io.consenso.examples.Protocol;
import io.consenso.paxos.proto.StoredPromise;
import io.consenso.raft.proto.StoredVote;
import io.consenso.runtime.Replica;
import io.consenso.runtime.StoredGroup;
import io.consenso.runtime.proto.RuntimeState;
import io.consenso.spi.Log;
import io.consenso.spi.SnapshotStore;
import io.consenso.spi.Storage;
import io.consenso.storage.rocksdb.RocksOptions;
import io.consenso.storage.rocksdb.RocksStorage;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.List;

/**
 * Compares a storage with what the released build read from it. The values of a group cannot show a loss on one node,
 * because the others repair it.
 */
final class StorageCheck {
    /** A small journal is created quickly. */
    private static final long JOURNAL_BYTES = 256 << 10;

    private StorageCheck() {}

    static RocksStorage open(Path sample, Expected expected, String node) throws IOException {
        RocksOptions options = RocksOptions.builder()
                .cluster(expected.text("cluster"))
                .journalBytesMax(JOURNAL_BYTES)
                .build();
        return RocksStorage.open(sample.resolve(node), PeerId.of(node), options);
    }

    static InputStream openSnapshot(Storage storage, String group) throws IOException {
        SnapshotStore snapshots = storage.snapshots(group);
        return snapshots.open(snapshots.latest().orElseThrow());
    }

    /** Checks the directory of each node. */
    static void checkAll(Path sample, Expected expected) throws IOException {
        for (String node : expected.below("storage/").keySet()) {
            try (RocksStorage storage = open(sample, expected, node)) {
                check(storage, expected, node);
            }
        }
    }

    /** Checks the id of the storage, and the snapshot, the log and the vote of each group. */
    static void check(Storage storage, Expected expected, String node) throws IOException {
        assertThat(Long.toHexString(storage.storageId()))
                .as("the storage id of %s", node)
                .isEqualTo(expected.text("storage/" + node));
        List<String> ownGroups = expected.words("groups/" + node);
        for (String group : ownGroups.isEmpty() ? expected.words("groups") : ownGroups) {
            new StoredGroup(storage, group).verify();
            Log log = storage.log(group);
            long snapshot = storage.snapshots(group)
                    .latest()
                    .map(stored -> stored.meta().index())
                    .orElse(0L);
            assertThat("snapshot " + snapshot + ", log " + log.firstIndex() + " to " + log.lastIndex() + ", "
                            + vote(expected.protocol(), log))
                    .as("what %s stores of group %s", node, group)
                    .isEqualTo(expected.text("stored/" + node + "/" + group));
        }
        expected.find("removed group/" + node)
                .ifPresent(group -> assertThatThrownBy(() -> storage.log(group), "%s has a removed group", node)
                        .isInstanceOf(IllegalStateException.class));
    }

    /** Checks that a started replica that has heard from no other one still has its vote. */
    static void checkVote(Log log, Expected expected, String node, String group) throws IOException {
        assertThat(expected.text("stored/" + node + "/" + group))
                .as("the vote of %s in group %s after its start", node, group)
                .endsWith(", " + vote(expected.protocol(), log));
    }

    /** Checks that the engine does not begin below the stored epoch. The epoch is 0 until the engine runs. */
    static void checkEpoch(Replica replica, Expected expected, String node, String group) throws Exception {
        String stored = expected.text("stored/" + node + "/" + group).replaceAll(".*(term|promised) (\\d+).*", "$2");
        Waiting.until(node + " has an epoch in group " + group, () -> {
            Status status = replica.status();
            assertThat(status.fault())
                    .as("the fault of %s in group %s", node, group)
                    .isEmpty();
            return status.epoch() > 0;
        });
        assertThat(replica.status().epoch())
                .as("the epoch of %s in group %s", node, group)
                .isGreaterThanOrEqualTo(Long.parseLong(stored));
    }

    private static String vote(Protocol protocol, Log log) throws IOException {
        ByteString state = RuntimeState.parseFrom(
                        log.hardState().orElse(Bytes.EMPTY).toArray())
                .getEngine();
        if (protocol == Protocol.PAXOS) {
            return "promised " + StoredPromise.parseFrom(state).getPromised();
        }
        StoredVote vote = StoredVote.parseFrom(state);
        return "term " + vote.getTerm() + ", voted for '" + vote.getVotedFor() + "'";
    }
}

// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
import io.consenso.*;
import io.consenso.spi.*;
import io.consenso.storage.rocksdb.*;
import java.nio.file.Path;
import java.util.*;

/**
 * Writes the content of sample.zip to the directory in its argument. Run it with the jars of 0.1, and leave
 * RocksDB's files LOG*, OPTIONS* and IDENTITY out of the archive. FormatOneSample describes the result.
 */
class WriteSample {
    public static void main(String[] args) throws Exception {
        Path directory = Path.of(args[0]);
        try (RocksStorage storage = RocksStorage.open(directory, PeerId.of("a"))) {
            for (long index = 1; index <= 2400; index++) {
                append(storage, "long", index, 1);
            }
            snapshot(storage, "long", 1100);
            write(storage, "long", null, 0, List.of(), new LogPosition(1050, 1));
            write(storage, "long", "first vote", 0, List.of(), null);
        }
        // This opening moves everything to a table file. What follows is only in the write-ahead log.
        RocksStorage storage = RocksStorage.open(directory, PeerId.of("a"));
        write(storage, "long", null, 0, List.of(), new LogPosition(1100, 1));
        write(storage, "long", "second vote", 2390, List.of(entry(2390, 2)), null);

        storage.log("empty");

        for (long index : new long[] {9, 1, 2, 5}) {
            append(storage, "gaps", index, 7);
        }
        write(storage, "gaps", "promise", 0, List.of(new Entry(3, 8, Entry.Kind.NOOP, Bytes.EMPTY)), null);
        var fetch = storage.snapshots("gaps").fetch(new SnapshotStore.Stored(meta(50), 1000, 1));
        fetch.out().write(new byte[100]);
        fetch.close();

        String two = "two/sn\u00e4pshots";
        for (long index = 1; index <= 6; index++) {
            append(storage, two, index, 1);
        }
        // A snapshot that a peer has read stays beside the next one.
        storage.snapshots(two).read(snapshot(storage, two, 2), 0, 1);
        snapshot(storage, two, 4);
        write(storage, two, "vote", 0, List.of(), new LogPosition(2, 1));
        Runtime.getRuntime().halt(0);
    }

    static Entry entry(long index, long epoch) {
        return new Entry(index, epoch, Entry.Kind.COMMANDS, Bytes.ofUtf8(index + "/" + epoch + ".".repeat(1000)));
    }

    static void append(Storage storage, String group, long index, long epoch) throws Exception {
        write(storage, group, null, 0, List.of(entry(index, epoch)), null);
    }

    static void write(Storage storage, String group, String vote, long cut, List<Entry> entries, LogPosition floor)
            throws Exception {
        storage.write(List.of(new Storage.GroupBatch(group, new Log.Batch(
                Optional.ofNullable(vote).map(Bytes::ofUtf8),
                cut == 0 ? OptionalLong.empty() : OptionalLong.of(cut),
                entries,
                Optional.ofNullable(floor)))));
    }

    static SnapshotMeta meta(long index) {
        return new SnapshotMeta(index, 1, Membership.of(List.of(PeerId.of("a"), PeerId.of("b"), PeerId.of("c"))));
    }

    static SnapshotStore.Stored snapshot(Storage storage, String group, long index) throws Exception {
        try (SnapshotStore.Writing writing = storage.snapshots(group).create(meta(index))) {
            Bytes.ofUtf8(("state " + index + ";").repeat(10_000)).writeTo(writing.out());
            return writing.commit();
        }
    }
}

// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
import io.consenso.*;
import io.consenso.spi.*;
import io.consenso.storage.rocksdb.*;
import java.nio.file.*;
import java.util.*;
import java.util.stream.*;
import java.util.zip.*;

/**
 * Writes the archive in its argument, as a process does whose locale has other digits. Run it with the jars of a released
 * build, and with LC_ALL=C.UTF-8 -Dfile.encoding=ISO-8859-1 -Duser.timezone=Asia/Kathmandu.
 *
 * <p>Each group has 9 entries, a floor of 7, a snapshot at 8, and one at 5 whose deletion a power failure has undone.
 */
class WriteSample {
    /** The name of a group, and the locales of its two snapshots. */
    static final String[][] GROUPS = {
        {"arabic \u0639", "ar-EG", "ar-EG"},
        {"thai \u0e44", "th-TH-u-nu-thai", "th-TH-u-nu-thai"},
        {"TITLE \u0130\u0131", "tr-TR", "tr-TR"},
        {"thai, then arabic", "th-TH-u-nu-thai", "ar-EG"},
        {"arabic, then english", "ar-EG", "en-US"}
    };

    public static void main(String[] args) throws Exception {
        Path directory = Files.createTempDirectory("sample");
        Map<Path, byte[]> older = new HashMap<>();
        for (int round = 1; round <= 2; round++) {
            for (String[] group : GROUPS) {
                Locale.setDefault(Locale.forLanguageTag(group[round]));
                try (RocksStorage storage = RocksStorage.open(directory, PeerId.of("I"))) {
                    write(storage, group[0], round == 1 ? 5 : 8);
                }
            }
            for (Path file : round == 1 ? files(directory.resolve("snapshots")) : List.<Path>of()) {
                older.put(file, Files.readAllBytes(file));
            }
        }
        for (var file : older.entrySet()) {
            Files.write(file.getKey(), file.getValue());
        }
        try (ZipOutputStream zip = new ZipOutputStream(Files.newOutputStream(Path.of(args[0])))) {
            for (Path file : files(directory)) {
                if (!file.getFileName().toString().matches("LO.*|OPTIONS.*|IDENTITY")) {
                    zip.putNextEntry(new ZipEntry(directory.relativize(file).toString()));
                    Files.copy(file, zip);
                }
                Files.delete(file);
            }
        }
    }

    static List<Path> files(Path directory) throws Exception {
        try (Stream<Path> files = Files.walk(directory)) {
            return files.filter(Files::isRegularFile).sorted().toList();
        }
    }

    static void write(Storage storage, String group, long snapshot) throws Exception {
        List<Entry> entries = LongStream.rangeClosed(storage.log(group).lastIndex() + 1, snapshot + 1)
                .mapToObj(index -> new Entry(index, 1, Entry.Kind.COMMANDS, Bytes.ofUtf8(group + index)))
                .toList();
        SnapshotMeta meta = new SnapshotMeta(snapshot, 1, Membership.of(List.of(PeerId.of("I"))));
        try (SnapshotStore.Writing writing = storage.snapshots(group).create(meta)) {
            Bytes.ofUtf8(group + snapshot).writeTo(writing.out());
            writing.commit();
        }
        Optional<LogPosition> floor = snapshot == 8 ? Optional.of(new LogPosition(7, 1)) : Optional.empty();
        storage.write(List.of(new Storage.GroupBatch(
                group, new Log.Batch(Optional.of(Bytes.ofUtf8(group)), OptionalLong.empty(), entries, floor))));
    }
}
